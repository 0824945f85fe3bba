// Stops the program before it does something that virtual time cannot follow.
#include "../preload.h"

FORBID(bind, "opened a socket")
FORBID(connect, "opened a socket")
FORBID(fork, "started a child process")
FORBID(posix_spawn, "started a child process")
FORBID(posix_spawnp, "started a child process")
FORBID(pidfd_spawnp, "started a child process")
FORBID(kill, "sent a signal")
FORBID(timerfd_create, "created a timerfd")
FORBID(pthread_cond_wait, "waited on a condition variable of C or C++")
FORBID(pthread_cond_timedwait, "waited on a condition variable of C or C++")
FORBID(pthread_cond_clockwait, "waited on a condition variable of C or C++")
