/*
 * The two-phase commit of commit.ts, for Spin. Define MANAGERS as a number from 7 to 9. `sent` and `votes` are sets of
 * resource managers.
 */
#define WORKING 0
#define PREPARED 1
#define COMMITTED 2
#define ABORTED 3

byte rm[MANAGERS], tm;
#if MANAGERS > 8
short votes, sent;
#else
byte votes, sent;
#endif

#define ALL ((1 << MANAGERS) - 1)
/* With fewer than nine resource managers, the last two comparisons repeat earlier ones, and the compiler drops them. */
#define ANY(phase) (tm == phase || rm[0] == phase || rm[1] == phase || rm[2] == phase || rm[3] == phase || \
  rm[4] == phase || rm[5] == phase || rm[6] == phase || rm[MANAGERS - 2] == phase || rm[MANAGERS - 1] == phase)
#define CONSISTENT assert(!(ANY(COMMITTED) && ANY(ABORTED)))

#define MANAGER(r) \
  :: d_step { rm[r] == WORKING -> rm[r] = PREPARED; sent = sent | 1 << r } \
  :: d_step { rm[r] == WORKING -> rm[r] = ABORTED; CONSISTENT } \
  :: d_step { \
       tm == WORKING && (sent & 1 << r) && !(votes & 1 << r) -> \
       votes = votes | 1 << r; \
       tm = (votes == ALL -> COMMITTED : WORKING); \
       CONSISTENT \
     } \
  :: d_step { tm != WORKING && rm[r] != tm -> rm[r] = tm; CONSISTENT }

active proctype All() {
  do
  MANAGER(0) MANAGER(1) MANAGER(2) MANAGER(3) MANAGER(4) MANAGER(5) MANAGER(6)
#if MANAGERS > 7
  MANAGER(7)
#endif
#if MANAGERS > 8
  MANAGER(8)
#endif
  :: d_step { tm == WORKING -> tm = ABORTED; CONSISTENT }
  od
}
