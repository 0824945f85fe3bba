// How the server's threads wait. Its background threads, which free large values, wait on condition variables. No
// thread waits while it holds a mutex that another needs, so the mutexes can be the real ones.
#include <errno.h>
#include <limits.h>
#include <pthread.h>
#include <unistd.h>

#include "redis.h"

REPLACES int pthread_cond_timedwait(pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex,
                                    const struct timespec *restrict time) {
  pthread_mutex_unlock(mutex);
  bool is_woken = wait_for(condition, deadline_of(time, CLOCK_REALTIME, true));
  pthread_mutex_lock(mutex);
  return is_woken ? 0 : ETIMEDOUT;
}

REPLACES int pthread_cond_wait(pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex) {
  pthread_mutex_unlock(mutex);
  wait_for(condition, NEVER);
  return pthread_mutex_lock(mutex);
}

REPLACES int pthread_cond_signal(pthread_cond_t *condition) {
  wake(condition, 1);
  return 0;
}

REPLACES int pthread_cond_broadcast(pthread_cond_t *condition) {
  wake(condition, INT_MAX);
  return 0;
}

REPLACES int usleep(useconds_t micros) {
  return nanosleep(&(struct timespec){micros / 1000000, micros % 1000000 * 1000}, NULL);
}

REPLACES unsigned sleep(unsigned seconds) { return (unsigned)nanosleep(&(struct timespec){seconds, 0}, NULL); }
