/* The two-phase commit of commit.ts, for Spin. `sent` and `votes` are sets of resource managers. */
#define N 7
#define WORKING 0
#define PREPARED 1
#define COMMITTED 2
#define ABORTED 3

byte rm[N], tm, votes, sent;

#define SELF (1 << _pid)
#define ALL ((1 << N) - 1)
#define ANY(phase) (tm == phase || rm[0] == phase || rm[1] == phase || rm[2] == phase || \
  rm[3] == phase || rm[4] == phase || rm[5] == phase || rm[6] == phase)
#define CONSISTENT assert(!(ANY(COMMITTED) && ANY(ABORTED)))

active [N] proctype ResourceManager() {
  do
  :: d_step { rm[_pid] == WORKING -> rm[_pid] = PREPARED; sent = sent | SELF }
  :: d_step { rm[_pid] == WORKING -> rm[_pid] = ABORTED; CONSISTENT }
  :: d_step {
       tm == WORKING && (sent & SELF) ->
       votes = votes | SELF;
       tm = (votes == ALL -> COMMITTED : WORKING);
       CONSISTENT
     }
  :: d_step { tm != WORKING -> rm[_pid] = tm; CONSISTENT }
  od
}

active proctype TransactionManager() {
  do
  :: d_step { tm == WORKING -> tm = ABORTED; CONSISTENT }
  od
}
