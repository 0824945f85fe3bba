// Reading, writing and polling descriptors. The standard streams lead to the harness.
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/uio.h>
#include <unistd.h>

#include "rust.h"

const bool clock_reads_are_polls = true;

REPLACES ssize_t read(int fd, void *buffer, size_t length) {
  if (fd != STDIN_FILENO || !is_scheduled()) {
    if (!is_random_device(fd)) return REAL(read)(fd, buffer, length);
    random_fill(buffer, length);
    return (ssize_t)length;
  }
  if (!link_has_input() && fcntl(fd, F_GETFL) & O_NONBLOCK) {
    charge_polling(1);
    errno = EAGAIN;
    return -1;
  }
  while (!link_has_input()) wait_for(&descriptors_changed, NEVER);
  return (ssize_t)buffer_take(&link_input, buffer, length);
}

REPLACES ssize_t write(int fd, const void *data, size_t length) {
  if (!is_scheduled()) return REAL(write)(fd, data, length);
  if (fd == STDOUT_FILENO || fd == STDERR_FILENO) {
    link_write_stream(fd, data, length);
    return (ssize_t)length;
  }
  ssize_t written = REAL(write)(fd, data, length);
  report_write(fd, data, written, -1);
  // tokio wakes the thread that polls by writing to an eventfd.
  wake(&descriptors_changed, INT_MAX);
  return written;
}

REPLACES ssize_t writev(int fd, const struct iovec *parts, int count) {
  ssize_t total = 0;
  for (int i = 0; i < count; i++) {
    ssize_t written = write(fd, parts[i].iov_base, parts[i].iov_len);
    if (written < 0) return total > 0 ? total : written;
    total += written;
    if ((size_t)written < parts[i].iov_len) break;
  }
  return total;
}

REPLACES int epoll_wait(int fd, struct epoll_event *events, int max_events, int timeout_ms) {
  for (int64_t deadline = deadline_after(timeout_ms);;) {
    int ready = REAL(epoll_wait)(fd, events, max_events, 0);
    if (ready != 0 || !is_scheduled() || !wait_for(&descriptors_changed, deadline)) return ready;
  }
}

REPLACES int epoll_ctl(int epoll_fd, int operation, int fd, struct epoll_event *event) {
  if (fd == STDIN_FILENO) link_escape("polled its standard input with epoll");
  return REAL(epoll_ctl)(epoll_fd, operation, fd, event);
}

REPLACES int poll(struct pollfd *fds, nfds_t count, int timeout_ms) {
  for (int64_t deadline = deadline_after(timeout_ms);;) {
    if (REAL(poll)(fds, count, 0) < 0) return -1;
    int ready = 0;
    for (struct pollfd *one = fds; one < fds + count; one++) {
      if (one->fd == STDIN_FILENO) one->revents = link_has_input() ? one->events & POLLIN : 0;
      ready += one->revents != 0;
    }
    if (ready > 0 || !is_scheduled() || !wait_for(&descriptors_changed, deadline)) return ready;
  }
}
