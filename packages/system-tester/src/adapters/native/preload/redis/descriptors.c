// Reading, writing and polling descriptors. Besides its sockets, the server has pipes by which its threads wake it.
#include <limits.h>
#include <stdlib.h>
#include <sys/uio.h>
#include <unistd.h>

#include "redis.h"

bool has_polled;

REPLACES ssize_t read(int fd, void *buffer, size_t length) {
  Socket *socket = socket_of(fd);
  return socket ? socket_read(socket, buffer, length) : REAL(read)(fd, buffer, length);
}

REPLACES ssize_t write(int fd, const void *data, size_t length) {
  Socket *socket = socket_of(fd);
  if (socket) return socket_write(socket, data, length);
  // The server's signal handlers log without stdio.
  if (fd == STDOUT_FILENO) return (ssize_t)fwrite(data, 1, length, stdout);
  wake(&descriptors_changed, INT_MAX);
  return REAL(write)(fd, data, length);
}

REPLACES ssize_t writev(int fd, const struct iovec *parts, int count) {
  Buffer whole = {0};
  for (int i = 0; i < count; i++) buffer_append(&whole, parts[i].iov_base, parts[i].iov_len);
  ssize_t written = write(fd, whole.bytes, whole.length);
  free(whole.bytes);
  return written;
}

REPLACES int epoll_wait(int fd, struct epoll_event *events, int max_events, int timeout_ms) {
  has_polled = true;
  for (int64_t deadline = deadline_after(timeout_ms);;) {
    sockets_receive();
    save_if_due();
    int ready = sockets_poll(fd, events, max_events);
    if (ready > 0 || deadline < monotonic_micros) return ready;
    // Events may arrive together with the timeout.
    if (!wait_for(&descriptors_changed, deadline)) deadline = monotonic_micros - 1;
  }
}
