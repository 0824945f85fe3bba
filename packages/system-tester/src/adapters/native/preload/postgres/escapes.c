// A service connects as a superuser, who may reach other servers, run programs and write any file. This keeps the
// server inside its data directory, which is its working directory.
#include <fcntl.h>
#include <limits.h>
#include <netdb.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "postgres.h"

const char opened_socket[] = "tried to connect to another server, as dblink and postgres_fdw do" IS_REFUSED;
static const char ran_program[] = "tried to start a program, as COPY with PROGRAM does" IS_REFUSED;
static const char made_tablespace[] = "tried to create a tablespace" IS_REFUSED;

static void refuse_outside(const char *path) {
  static char directory[PATH_MAX];
  if (!directory[0] && !getcwd(directory, sizeof directory)) abort();
  size_t length = strlen(directory);
  bool is_inside = path[0] != '/' || (strncmp(path, directory, length) == 0 && path[length] == '/');
  if (!is_inside || strstr(path, "../"))
    link_escape("tried to write a file other than its data, as COPY TO a file does" IS_REFUSED);
}

// The server itself only parses addresses. Any other call could query the real DNS.
REPLACES int getaddrinfo(const char *restrict host, const char *restrict port, const struct addrinfo *restrict hints,
                         struct addrinfo **restrict result) {
  if (has_listened() && !(hints && hints->ai_flags & AI_NUMERICHOST)) link_escape(opened_socket);
  return REAL(getaddrinfo)(host, port, hints, result);
}

REPLACES int open(const char *path, int flags, ...) {
  if ((flags & O_ACCMODE) != O_RDONLY) refuse_outside(path);
  va_list rest;
  va_start(rest, flags);
  int fd = REAL(open)(path, flags, flags & O_CREAT ? va_arg(rest, mode_t) : 0);
  va_end(rest);
  return fd;
}

REPLACES FILE *fopen(const char *restrict path, const char *restrict mode) {
  if (strpbrk(mode, "wa+")) refuse_outside(path);
  return REAL(fopen)(path, mode);
}

// Other names of the same functions, on a 64-bit system.
REPLACES int open64(const char *path, int flags, ...) __attribute__((alias("open")));
REPLACES FILE *fopen64(const char *restrict path, const char *restrict mode) __attribute__((alias("fopen")));

FORBID(popen, ran_program)
FORBID(system, ran_program)
FORBID(chmod, made_tablespace)
FORBID(symlink, made_tablespace)
