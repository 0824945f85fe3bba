// Runs before the program's own code.
#include <sys/auxv.h>
#include <sys/personality.h>
#include <unistd.h>

#include "preload.h"

// Hash functions and locks use addresses, so these must be the same in every run. A sandbox may refuse that.
static void restart_with_fixed_addresses(char **argv, char **environment) {
  int persona = personality(0xffffffff);
  if (persona < 0 || persona & ADDR_NO_RANDOMIZE) return;
  personality((unsigned long)persona | ADDR_NO_RANDOMIZE);
  if (personality(0xffffffff) & ADDR_NO_RANDOMIZE)
    REAL(execve)((const char *)getauxval(AT_EXECFN), argv, environment);
}

__attribute__((constructor(FIRST_PRIORITY))) static void start(int argc, char **argv, char **environment) {
  (void)argc;
  restart_with_fixed_addresses(argv, environment);
  random_start(link_start());
  scheduler_start();
}
