// Keeps the server away from the network and from other processes. refusals.ts refuses such features by name, but it
// cannot see the commands that a script runs.
#include <errno.h>
#include <netdb.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include "redis.h"

const char opened_socket[] = "opened another socket" IS_REFUSED;
static const char connected[] = "tried to connect to another server" IS_REFUSED;

__attribute__((constructor)) static void confine(void) {
  // A server in a busy script does not notice that its link has closed.
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
}

// The server's first call only parses the address on which it listens. A later one could query the real DNS.
REPLACES int getaddrinfo(const char *restrict host, const char *restrict port, const struct addrinfo *restrict hints,
                         struct addrinfo **restrict result) {
  if (has_listened()) link_escape(connected);
  return REAL(getaddrinfo)(host, port, hints, result);
}

REPLACES pid_t fork(void) {
  if (has_polled && !save_instead_of_fork()) link_escape("tried to fork" IS_REFUSED);
  // On ARM, the server forks at its start to test the kernel for a bug. It goes on if that fails.
  errno = EPERM;
  return -1;
}

// The process id that the server knows is not its real one, and may be that of another process.
REPLACES int kill(pid_t process, int signal) {
  if (process != getpid()) link_escape("tried to send a signal" IS_REFUSED);
  return raise(signal);
}

FORBID(connect, connected)
FORBID(execve, "tried to restart itself" IS_REFUSED)
