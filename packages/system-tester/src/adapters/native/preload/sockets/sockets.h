// The TCP sockets of a ready role's server. They exist only in memory, and their descriptors are placeholders.
#pragma once

#include <sys/epoll.h>

#include "../preload.h"

typedef struct Socket Socket;
// False until the server listens, which it does once, when it starts.
bool has_listened(void);
// NULL if the descriptor is a real one.
Socket *socket_of(int fd);
ssize_t socket_read(Socket *socket, void *buffer, size_t length);
ssize_t socket_write(Socket *socket, const void *data, size_t length);
// Applies the events that the harness has sent.
void sockets_receive(void);
// Like `epoll_wait` without a timeout, for the sockets and the real descriptors together.
int sockets_poll(int epoll_fd, struct epoll_event *events, int max_events);
// Whether this epoll instance waits for the input of a socket.
bool sockets_await_input(int epoll_fd);
// Whether `accept` would return a connection.
bool sockets_have_caller(void);
// Leaves the accepted connection to a child process, and returns its number. Returns 0 if there is none.
int sockets_hand_over(void);

// Each kind of server defines these.
// The words with which the library stops a server that opens a socket of its own.
extern const char opened_socket[];
// Returns false if the word is no order, but an event of a socket.
bool obey_order(const char *order, char *arguments);
