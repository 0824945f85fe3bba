// initdb makes the server's system identifier from the time and its process id, and a client can read that identifier.
#include <signal.h>
#include <sys/time.h>
#include <unistd.h>

#include "../preload.h"

// 31 December 2029, which is just before any run.
static const time_t CREATION_SECONDS = 1893369600;

REPLACES int gettimeofday(struct timeval *restrict time, void *restrict zone) {
  (void)zone;
  *time = (struct timeval){.tv_sec = CREATION_SECONDS};
  return 0;
}

REPLACES pid_t getpid(void) { return 2; }

// That id is another process's, and initdb's programs only ever signal themselves.
REPLACES int kill(pid_t process, int signal) {
  (void)process;
  return raise(signal);
}
