// Statements take no virtual time, but on a real server no two transactions have the same `now()`, and programs rely on
// that when they sort by it. So each reading of the wall clock is at least a microsecond after the previous one.
#include "postgres.h"

const bool clock_reads_are_polls = false;

// A statement may read the clock for each of a million rows, and a clock that is ahead delays every timeout.
enum { MAX_MICROS_AHEAD = 10000 };

static struct {
  int64_t step_micros, reading_micros;
} *latest;

__attribute__((constructor)) static void share_clock(void) { latest = allocate_shared(sizeof *latest); }

static int64_t micros_ahead(void) {
  bool was_set_back = wall_micros < latest->step_micros;
  if (was_set_back || latest->reading_micros < wall_micros) return 0;
  int64_t micros = latest->reading_micros + 1 - wall_micros;
  return micros < MAX_MICROS_AHEAD ? micros : MAX_MICROS_AHEAD;
}

int64_t read_wall_clock(void) {
  // Each commit reads the clock, so this also sees a setting that lasts for only one transaction.
  refuse_asynchronous_commit();
  latest->reading_micros = wall_micros + micros_ahead();
  latest->step_micros = wall_micros;
  return latest->reading_micros;
}

int64_t deadline_in(int64_t micros) { return monotonic_micros + micros_ahead() + micros; }
