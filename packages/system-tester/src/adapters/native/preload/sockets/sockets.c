// The server's TCP sockets. The kernel's own would have buffers whose size depends on the machine, and an address to
// which other programs could connect. The calls to the harness are those of SocketCall, and the events from the
// harness are those that socket-events.ts writes. A server reads its input as soon as it can, so there is no call
// `unread`.
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "sockets.h"

// These are the figures of send-buffer.ts and receive-buffer.ts, which the peer keeps to.
enum { WINDOW_BYTES = 262144, WINDOW_STEP_BYTES = 65536 };
enum { NO_DESCRIPTOR = -1 };

// The options of TCP that decide when a silent peer counts as dead.
typedef struct {
  int is_on, idle_seconds, interval_seconds, probes, user_timeout_ms;
} KeepAlive;

static const KeepAlive linux_keep_alive = {.idle_seconds = 7200, .interval_seconds = 75, .probes = 9};

struct Socket {
  // A connection has no descriptor until the server accepts it.
  int fd, id;
  struct sockaddr_in local, peer;
  // The epoll instance that watches it, and what for.
  int epoll_fd;
  struct epoll_event interest;
  KeepAlive keep_alive;
  Buffer input;
  size_t room_bytes, bytes_since_window;
  bool has_peer_ended, is_handed_over;
  int error;
  Socket *next;
};

// In the order of their latest events, which is the order in which epoll reports them.
static Socket *sockets;
static Socket *listener;
static FILE *calls;

bool has_listened(void) { return calls != NULL; }

static Socket *first_with(int fd) {
  Socket *one = sockets;
  while (one && one->fd != fd) one = one->next;
  return one;
}

Socket *socket_of(int fd) { return fd == NO_DESCRIPTOR ? NULL : first_with(fd); }

static Socket **link_to(const Socket *socket) {
  Socket **link = &sockets;
  while (*link != socket) link = &(*link)->next;
  return link;
}

static Socket *add_socket(int fd, int id) {
  Socket *socket = malloc(sizeof *socket);
  if (!socket) abort();
  *socket = (Socket){.fd = fd, .id = id, .keep_alive = linux_keep_alive, .room_bytes = WINDOW_BYTES};
  return *link_to(NULL) = socket;
}

static int fail(int error) {
  errno = error;
  return -1;
}

static void begin_call(const char *type, const Socket *socket) {
  fprintf(calls, "{\"type\":\"%s\",\"socket\":%d", type, socket->id);
}

static void end_call(void) {
  fputs("}\n", calls);
  fflush(calls);
}

static char *next_word(char **words) { return strsep(words, " "); }

static void read_address(struct sockaddr_in *address, char **words) {
  address->sin_family = AF_INET;
  inet_pton(AF_INET, next_word(words), &address->sin_addr);
  address->sin_port = htons((uint16_t)atoi(next_word(words)));
}

static void receive_event(char *words) {
  const char *type = next_word(&words);
  if (obey_order(type, words)) return;
  int id = atoi(next_word(&words));
  Socket *socket = strcmp(type, "accept") == 0 ? add_socket(NO_DESCRIPTOR, id) : sockets;
  while (socket && socket->id != id) socket = socket->next;
  // The server may have closed the socket while the event was on its way.
  if (!socket) return;
  *link_to(socket) = socket->next;
  socket->next = NULL;
  *link_to(NULL) = socket;
  if (strcmp(type, "accept") == 0) {
    read_address(&socket->local, &words);
    read_address(&socket->peer, &words);
  } else if (strcmp(type, "data") == 0) buffer_append(&socket->input, words, decode_base64(words));
  else if (strcmp(type, "window") == 0) socket->room_bytes += (size_t)atoi(words);
  else if (strcmp(type, "end") == 0) socket->has_peer_ended = true;
  else socket->error = strcmp(words, "ETIMEDOUT") == 0 ? ETIMEDOUT : ECONNRESET;
}

void sockets_receive(void) {
  if (link_input.length == 0) return;
  link_input.bytes[link_input.length - 1] = 0;
  for (char *events = link_input.bytes; events;) receive_event(strsep(&events, ";\n"));
  link_input.length = 0;
}

ssize_t socket_read(Socket *socket, void *buffer, size_t length) {
  if (socket->input.length == 0) return socket->has_peer_ended ? 0 : fail(socket->error ? socket->error : EAGAIN);
  length = buffer_take(&socket->input, buffer, length);
  for (socket->bytes_since_window += length; socket->bytes_since_window >= WINDOW_STEP_BYTES;) {
    socket->bytes_since_window -= WINDOW_STEP_BYTES;
    begin_call("window", socket);
    fprintf(calls, ",\"bytes\":%d", WINDOW_STEP_BYTES);
    end_call();
  }
  return (ssize_t)length;
}

ssize_t socket_write(Socket *socket, const void *data, size_t length) {
  if (socket->error) return fail(socket->error);
  if (length == 0) return 0;
  if (socket->room_bytes == 0) return fail(EAGAIN);
  if (length > socket->room_bytes) length = socket->room_bytes;
  socket->room_bytes -= length;
  begin_call("write", socket);
  fputs(",\"data\":\"", calls);
  write_base64(calls, data, length);
  fputc('"', calls);
  end_call();
  return (ssize_t)length;
}

static void socket_close(Socket *socket) {
  if (socket == listener) listener = NULL;
  else if (has_listened() && !socket->error && !socket->is_handed_over) {
    // A reset tells the peer that some of its data was never read.
    begin_call(socket->input.length > 0 ? "reset" : "close", socket);
    end_call();
  }
  *link_to(socket) = socket->next;
  free(socket->input.bytes);
  free(socket);
}

REPLACES int close(int fd) {
  Socket *socket = socket_of(fd);
  if (socket) socket_close(socket);
  for (Socket *one = sockets; one; one = one->next)
    if (one->epoll_fd == fd) one->interest.events = 0;
  return REAL(close)(fd);
}

int sockets_hand_over(void) {
  for (Socket *one = sockets; one; one = one->next) {
    if (one == listener || one->fd == NO_DESCRIPTOR || one->is_handed_over) continue;
    one->is_handed_over = true;
    return one->id;
  }
  return 0;
}

REPLACES int epoll_ctl(int epoll_fd, int operation, int fd, struct epoll_event *event) {
  Socket *socket = socket_of(fd);
  if (!socket) return REAL(epoll_ctl)(epoll_fd, operation, fd, event);
  socket->epoll_fd = epoll_fd;
  socket->interest = operation == EPOLL_CTL_DEL ? (struct epoll_event){0} : *event;
  return 0;
}

bool sockets_have_caller(void) { return first_with(NO_DESCRIPTOR) != NULL; }

bool sockets_await_input(int epoll_fd) {
  for (Socket *one = sockets; one; one = one->next)
    if (one->epoll_fd == epoll_fd && one->interest.events & EPOLLIN) return true;
  return false;
}

static uint32_t readiness_of(const Socket *socket) {
  if (socket == listener) return sockets_have_caller() ? EPOLLIN : 0;
  bool has_ended = socket->has_peer_ended || socket->error;
  bool is_readable = socket->input.length > 0 || has_ended;
  bool is_writable = socket->room_bytes > 0 || socket->error;
  return (is_readable ? EPOLLIN : 0) | (is_writable ? EPOLLOUT : 0) | (has_ended ? EPOLLRDHUP : 0);
}

int sockets_poll(int epoll_fd, struct epoll_event *events, int max_events) {
  int count = 0;
  for (Socket *one = sockets; one && count < max_events; one = one->next) {
    uint32_t ready = one->epoll_fd == epoll_fd ? readiness_of(one) & one->interest.events : 0;
    if (ready) events[count++] = (struct epoll_event){ready, one->interest.data};
  }
  int others = count < max_events ? REAL(epoll_wait)(epoll_fd, events + count, max_events - count, 0) : 0;
  return others > 0 ? count + others : count;
}

static int new_placeholder(void) { return eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK); }

REPLACES int socket(int domain, int type, int protocol) {
  (void)type, (void)protocol;
  if (has_listened() || domain != AF_INET) link_escape(opened_socket);
  return add_socket(new_placeholder(), 0)->fd;
}

REPLACES int bind(int fd, __CONST_SOCKADDR_ARG address, socklen_t length) {
  (void)length;
  listener = socket_of(fd);
  if (!listener) return fail(EBADF);
  listener->local = *address.__sockaddr_in__;
  return 0;
}

REPLACES int listen(int fd, int backlog) {
  (void)fd, (void)backlog;
  calls = open_link_stream(STDOUT_FILENO);
  fprintf(calls, "{\"type\":\"listen\",\"port\":%d", ntohs(listener->local.sin_port));
  end_call();
  return 0;
}

static int copy_address(const struct sockaddr_in *from, struct sockaddr *to, socklen_t *length) {
  memcpy(to, from, *length < sizeof *from ? *length : sizeof *from);
  *length = sizeof *from;
  return 0;
}

REPLACES int accept4(int fd, __SOCKADDR_ARG address, socklen_t *restrict length, int flags) {
  (void)fd, (void)flags;
  Socket *socket = first_with(NO_DESCRIPTOR);
  if (!socket) return fail(EAGAIN);
  copy_address(&socket->peer, address.__sockaddr__, length);
  return socket->fd = new_placeholder();
}

REPLACES int accept(int fd, __SOCKADDR_ARG address, socklen_t *restrict length) {
  return accept4(fd, address, length, 0);
}

REPLACES int getsockname(int fd, __SOCKADDR_ARG address, socklen_t *restrict length) {
  Socket *socket = socket_of(fd);
  return socket ? copy_address(&socket->local, address.__sockaddr__, length) : fail(ENOTSOCK);
}

REPLACES int getpeername(int fd, __SOCKADDR_ARG address, socklen_t *restrict length) {
  Socket *socket = socket_of(fd);
  return socket ? copy_address(&socket->peer, address.__sockaddr__, length) : fail(ENOTSOCK);
}

// NULL for an option that has no effect on a virtual socket.
static int *option_of(KeepAlive *options, int level, int option) {
  if (level != IPPROTO_TCP) return level == SOL_SOCKET && option == SO_KEEPALIVE ? &options->is_on : NULL;
  if (option == TCP_KEEPIDLE) return &options->idle_seconds;
  if (option == TCP_KEEPINTVL) return &options->interval_seconds;
  if (option == TCP_KEEPCNT) return &options->probes;
  return option == TCP_USER_TIMEOUT ? &options->user_timeout_ms : NULL;
}

REPLACES int getsockopt(int fd, int level, int option, void *restrict value, socklen_t *restrict length) {
  Socket *socket = socket_of(fd);
  if (!socket) return fail(ENOTSOCK);
  const int *known = option_of(&socket->keep_alive, level, option);
  *(int *)value = known ? *known : 0;
  *length = sizeof(int);
  return 0;
}

REPLACES int setsockopt(int fd, int level, int option, const void *value, socklen_t length) {
  (void)length;
  Socket *socket = socket_of(fd);
  if (!socket) return fail(ENOTSOCK);
  KeepAlive *options = &socket->keep_alive;
  int *known = option_of(options, level, option);
  if (!known) return 0;
  *known = *(const int *)value;
  if (!options->is_on || !has_listened()) return 0;
  begin_call("keep-alive", socket);
  fprintf(calls, ",\"idleMicros\":%lld,\"intervalMicros\":%lld,\"probes\":%d,\"userTimeoutMicros\":%lld",
          options->idle_seconds * 1000000LL, options->interval_seconds * 1000000LL, options->probes,
          options->user_timeout_ms * 1000LL);
  end_call();
  return 0;
}

REPLACES int shutdown(int fd, int how) {
  Socket *socket = socket_of(fd);
  if (!socket) return fail(ENOTSOCK);
  if (how == SHUT_RD) return 0;
  begin_call("end", socket);
  end_call();
  return 0;
}
