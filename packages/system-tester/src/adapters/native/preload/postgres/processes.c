// The server's processes have virtual ids, which follow the seed. Their signals are real, but stay pending until the
// receiver gets its next step.
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include "postgres.h"

enum { MAX_PROCESSES = 1 << 22 };

// The postmaster's virtual id. Its children get the following ones.
static pid_t first_id;
// In the order of the virtual ids. A process that has been reaped has 0.
static pid_t *real_ids;
// Only the postmaster forks, so only its copy matters.
static int process_count = 1;

void *allocate_shared(size_t bytes) {
  void *memory = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (memory == MAP_FAILED) abort();
  return memory;
}

__attribute__((constructor)) static void start_postmaster(void) {
  // The command line names no data directory, so a server that has ignored this library exits before it opens a port.
  setenv("PGDATA", ".", 1);
  setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
  first_id = process_id;
  real_ids = allocate_shared(MAX_PROCESSES * sizeof *real_ids);
  real_ids[0] = REAL(getpid)();
}

static pid_t real_id_of(pid_t process) {
  return process >= first_id && process - first_id < MAX_PROCESSES ? real_ids[process - first_id] : 0;
}

void report_process(const char *event, pid_t process) {
  link_begin_event("process", event);
  link_add_number("id", process);
  link_end_event();
}

sigset_t block_signals(void) {
  sigset_t all, old;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, &old);
  return old;
}

// The parent connects, so that the harness gets the links in the order of the forks.
static int connect_link(void) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  snprintf(address.sun_path, sizeof address.sun_path, "%s", getenv("QUORATE_LINKS"));
  int fd = (int)syscall(SYS_socket, AF_UNIX, SOCK_STREAM, 0);
  if (fd < 0 || syscall(SYS_connect, fd, &address, sizeof address) != 0)
    link_escape("could not connect a new process to the test: raise the limit on open files, as with ulimit -n");
  return fd;
}

REPLACES pid_t fork(void) {
  if (process_id != first_id) link_escape("tried to start a program" IS_REFUSED);
  if (process_count == MAX_PROCESSES) link_escape("has started more than four million processes in one run");
  sigset_t mask = block_signals();
  int link = connect_link();
  pid_t child = first_id + process_count++;
  fflush(NULL);
  pid_t real_id = REAL(fork)();
  if (real_id < 0) link_escape("could not start another process: raise the limit on processes, as with ulimit -u");
  if (real_id == 0) {
    dup2(link, LINK_DESCRIPTOR);
    random_start(link_start());
    process_id = child;
  } else {
    real_ids[child - first_id] = real_id;
    link_begin_event("process", "forked");
    link_add_number("id", child);
    link_add_number("realId", real_id);
    link_add_number("socket", sockets_hand_over());
    link_end_event();
  }
  close(link);
  sigprocmask(SIG_SETMASK, &mask, NULL);
  return real_id == 0 ? 0 : child;
}

REPLACES pid_t getppid(void) { return process_id == first_id ? 1 : first_id; }

// All processes stay in the postmaster's group, so that one signal of the harness ends them.
REPLACES pid_t setsid(void) { return process_id; }

// A negative id names the group that a backend believes it leads.
REPLACES int kill(pid_t target, int signal) {
  pid_t process = abs(target);
  if (real_id_of(process) == 0) {
    errno = ESRCH;
    return -1;
  }
  if (signal != 0 && process != process_id) report_process("signalled", process);
  return REAL(kill)(real_id_of(process), signal);
}

// The postmaster only ever asks for any child.
REPLACES pid_t waitpid(pid_t process, int *status, int options) {
  (void)process;
  pid_t real_id = REAL(waitpid)(-1, status, options);
  for (int index = process_count - 1; real_id > 0 && index > 0; index--) {
    if (real_ids[index] != real_id) continue;
    real_ids[index] = 0;
    return first_id + index;
  }
  return real_id;
}

// The postmaster reaps its children even in a crash, because the first process of a container often reaps no orphans.
static _Noreturn void crash(void) {
  for (int index = 1; index < process_count; index++)
    if (real_ids[index] != 0) REAL(kill)(real_ids[index], SIGKILL);
  while (wait(NULL) > 0) continue;
  _exit(0);
}

// A link closes a moment before its process has ended. After this wait, SIGCHLD is certainly pending.
static void await_exit(pid_t process) {
  siginfo_t info;
  if (real_id_of(process) != 0) waitid(P_PID, (id_t)real_id_of(process), &info, WEXITED | WNOWAIT);
}

bool obey_order(const char *order, char *arguments) {
  if (strcmp(order, "crash") == 0) crash();
  // Docker's image and the units of systemd both stop the server with SIGINT, which asks for a fast shutdown.
  if (strcmp(order, "terminate") == 0) raise(SIGINT);
  else if (strcmp(order, "exited") == 0) await_exit(atoi(arguments));
  else return false;
  return true;
}
