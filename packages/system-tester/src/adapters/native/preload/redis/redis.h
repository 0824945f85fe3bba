// The part of the library that only redis-server and valkey-server need.
#pragma once

#include "../preload.h"

// Completes the words with which the library stops the server.
#define IS_REFUSED ", which Redis may not do in a test"

// sockets.c: the server's TCP sockets. They exist only in memory, and their descriptors are placeholders.
typedef struct Socket Socket;
// False until the server listens, which it does once, when it starts.
bool has_listened(void);
// NULL if the descriptor is a real one.
Socket *socket_of(int fd);
ssize_t socket_read(Socket *socket, void *buffer, size_t length);
ssize_t socket_write(Socket *socket, const void *data, size_t length);
void socket_close(Socket *socket);
// Applies the events that the harness has sent.
void sockets_receive(void);
struct epoll_event;
void socket_watch(Socket *socket, const struct epoll_event *interest);
int sockets_poll(struct epoll_event *events, int max_events);

// descriptors.c. False until the server has finished its start, and enters its event loop.
extern bool has_polled;

// persistence.c. Returns false if the word is none of the orders of running-persistence.ts.
bool obey_order(const char *order, char *arguments);
// Returns false if the server has no save points, and so has another reason to fork.
bool save_instead_of_fork(void);
void save_if_due(void);

// files.c. A stream that leads to the harness, as the node's standard output or standard error.
FILE *open_link_stream(int fd);
