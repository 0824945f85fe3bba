// A client may send several statements as one text. On a real server, other sessions run between them, so a backend
// sleeps for a moment before some of them. The harness cannot separate them, since they form one transaction.
#include "postgres.h"

// A long text, such as a migration, must not take much longer than it does on a real server.
enum { MAX_SLEEPS_PER_TEXT = 8, MAX_SLEEP_MICROS = 10000 };

// The beginning of ParseState in parser/parse_node.h.
typedef struct {
  const void *parent;
  const char *text;
} ParseState;

extern const char *debug_query_string;
extern void (*post_parse_analyze_hook)(const ParseState *state, void *query, void *jumble_state);

static int statements_in_text;

void begin_text(void) { statements_in_text = 0; }

// A statement takes the snapshot with which it runs only after this call.
static void before_statement(const ParseState *state, void *query, void *jumble_state) {
  (void)query, (void)jumble_state;
  bool is_of_client = state->text == debug_query_string;
  if (!is_of_client || statements_in_text++ == 0 || statements_in_text > 1 + MAX_SLEEPS_PER_TEXT) return;
  if (random_next() % 2 == 0) sleep_until(deadline_in((int64_t)(random_next() % MAX_SLEEP_MICROS)));
}

__attribute__((constructor)) static void install_hook(void) { post_parse_analyze_hook = before_statement; }
