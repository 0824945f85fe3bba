// Snapshots and SIGTERM. The server may not fork, so it saves in the foreground, with its own command SAVE. The library
// calls that command directly, because a client's connection would be subject to passwords, limits and pauses.
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "redis.h"

// With any save point, the server saves on SIGTERM and after FLUSHALL. This one is never due.
enum { UNREACHABLE = 2000000000 };

static bool is_save_due;
static bool has_real_save_points;

// The server exports its functions for its crash reports. These have had the same parameters since version 6.2.
static void *function_of_server(const char *name) {
  void *function = dlsym(RTLD_DEFAULT, name);
  if (!function) link_escape("runs a server that does not export its functions, which its snapshots need");
  return function;
}

static void save(void) {
  // The server loads its append-only file with such a client, and drops the replies to it. Valkey aborts on a reply to
  // any other client without a connection. It is kept, since the function that frees it differs between versions.
  static void *client;
  void *(*create_client)(void) = function_of_server("createAOFClient");
  void (*save_command)(void *client) = function_of_server("saveCommand");
  if (!client) client = create_client();
  save_command(client);
}

static void add_save_point(void) {
  void (*append)(time_t seconds, int changes) = function_of_server("appendServerSaveParams");
  append(UNREACHABLE, UNREACHABLE);
}

// The text has pairs of seconds and changes.
static void set_save_points(char *text) {
  void (*reset)(void) = function_of_server("resetServerSaveParams");
  void (*append)(time_t seconds, int changes) = function_of_server("appendServerSaveParams");
  reset();
  for (long seconds; (seconds = strtol(text, &text, 10)) > 0;) append(seconds, (int)strtol(text, &text, 10));
  has_real_save_points = true;
}

bool obey_order(const char *order, char *arguments) {
  if (strcmp(order, "save") == 0) is_save_due = true;
  else if (strcmp(order, "add-save-point") == 0) add_save_point();
  else if (strcmp(order, "set-save-points") == 0) set_save_points(arguments);
  else if (strcmp(order, "terminate") == 0) raise(SIGTERM);
  else return false;
  return true;
}

bool save_instead_of_fork(void) {
  // config-file.ts writes this line only if the server has save points of its own.
  const char *config = getenv("QUORATE_REDIS_CONFIG");
  is_save_due = has_real_save_points || (config && strstr(config, "\n# automatic snapshots\n"));
  return is_save_due;
}

void save_if_due(void) {
  if (is_save_due) save();
  is_save_due = false;
}
