// The clocks, and sleeping.
#include <sys/time.h>

#include "preload.h"

enum { MICROS_PER_SECOND = 1000000 };
// Programs subtract durations from an Instant, which must not go below zero.
static const int64_t MONOTONIC_OFFSET_MICROS = (int64_t)1000000 * MICROS_PER_SECOND;
// A longer timeout stands for none.
static const int64_t MAX_SECONDS = (int64_t)1 << 32;

__attribute__((weak)) int64_t read_wall_clock(void) { return wall_micros; }

static int64_t micros_of(clockid_t clock) {
  bool is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
  return is_wall ? read_wall_clock() : monotonic_micros + MONOTONIC_OFFSET_MICROS;
}

int64_t deadline_of(const struct timespec *time, clockid_t clock, bool is_absolute) {
  if (!time || time->tv_sec > MAX_SECONDS) return NEVER;
  int64_t micros = time->tv_sec * MICROS_PER_SECOND + (time->tv_nsec + 999) / 1000;
  return monotonic_micros + micros - (is_absolute ? micros_of(clock) : 0);
}

int64_t deadline_after(int timeout_ms) {
  return timeout_ms < 0 ? NEVER : monotonic_micros + (int64_t)1000 * timeout_ms;
}

REPLACES int clock_gettime(clockid_t clock, struct timespec *time) {
  if (clock_reads_are_polls) charge_polling(1);
  int64_t micros = micros_of(clock);
  time->tv_sec = micros / MICROS_PER_SECOND;
  time->tv_nsec = micros % MICROS_PER_SECOND * 1000;
  return 0;
}

REPLACES int gettimeofday(struct timeval *restrict time, void *restrict zone) {
  (void)zone;
  int64_t micros = read_wall_clock();
  time->tv_sec = micros / MICROS_PER_SECOND;
  time->tv_usec = micros % MICROS_PER_SECOND;
  return 0;
}

REPLACES time_t time(time_t *result) {
  time_t seconds = wall_micros / MICROS_PER_SECOND;
  if (result) *result = seconds;
  return seconds;
}

REPLACES int clock_nanosleep(clockid_t clock, int flags, const struct timespec *time, struct timespec *left) {
  static const char nothing;
  (void)left;
  if (is_scheduled()) wait_for(&nothing, deadline_of(time, clock, flags & TIMER_ABSTIME));
  return 0;
}

REPLACES int nanosleep(const struct timespec *time, struct timespec *left) {
  return clock_nanosleep(CLOCK_MONOTONIC, 0, time, left);
}
