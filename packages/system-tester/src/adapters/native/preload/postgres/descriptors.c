// A backend's connection, and the server's log.
#include <sys/socket.h>
#include <unistd.h>

#include "postgres.h"

REPLACES ssize_t recv(int fd, void *buffer, size_t length, int flags) {
  Socket *socket = socket_of(fd);
  if (socket) begin_text();
  return socket ? socket_read(socket, buffer, length) : REAL(recv)(fd, buffer, length, flags);
}

REPLACES ssize_t send(int fd, const void *data, size_t length, int flags) {
  Socket *socket = socket_of(fd);
  return socket ? socket_write(socket, data, length) : REAL(send)(fd, data, length, flags);
}

REPLACES ssize_t write(int fd, const void *data, size_t length) {
  if (fd != STDERR_FILENO) return REAL(write)(fd, data, length);
  link_write_stream(fd, data, length);
  return (ssize_t)length;
}
