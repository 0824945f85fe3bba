/* The Paxos of synod.ts, for Spin. Define ACCEPTORS as 3 or 4, and BUG as 0 or 1. */
#define QUORUM (ACCEPTORS / 2 + 1)

/* By acceptor. */
byte promised[ACCEPTORS], voted[ACCEPTORS], value[ACCEPTORS];
/* By proposer, whose number is its ballot. */
byte heard[4], size[4], best[4], count[4];
byte mine[4] = {0, 1, 2, 3};
/* By pair of an acceptor a and a proposer p: the promise in flight. */
byte sent[3 * ACCEPTORS], sentVoted[3 * ACCEPTORS], sentValue[3 * ACCEPTORS];
byte chosen;

#define PAIR(a, p) ((p - 1) * ACCEPTORS + a)

inline onPrepare(a, p) {
  d_step {
    p > promised[a] ->
    promised[a] = p;
    sent[PAIR(a, p)] = 1;
    sentVoted[PAIR(a, p)] = voted[a];
    sentValue[PAIR(a, p)] = value[a]
  }
}

inline onPromise(a, p) {
  d_step {
    sent[PAIR(a, p)] && size[p] < QUORUM && !(heard[p] & 1 << a) ->
    heard[p] = heard[p] | 1 << a;
    size[p]++;
    if
    :: sentVoted[PAIR(a, p)] > (BUG -> 0 : best[p]) ->
       best[p] = sentVoted[PAIR(a, p)];
       mine[p] = sentValue[PAIR(a, p)]
    :: else
    fi
  }
}

inline onAccept(a, p) {
  d_step {
    size[p] == QUORUM && p >= promised[a] && p > voted[a] ->
    promised[a] = p;
    voted[a] = p;
    value[a] = mine[p];
    count[p]++;
    if
    :: count[p] >= QUORUM -> assert(chosen == 0 || chosen == mine[p]); chosen = mine[p]
    :: else
    fi
  }
}

#define STEPS(a, p) :: onPrepare(a, p) :: onPromise(a, p) :: onAccept(a, p)
#if ACCEPTORS > 3
#define PROPOSER(p) STEPS(0, p) STEPS(1, p) STEPS(2, p) STEPS(3, p)
#else
#define PROPOSER(p) STEPS(0, p) STEPS(1, p) STEPS(2, p)
#endif

active proctype All() {
  do
  PROPOSER(1) PROPOSER(2) PROPOSER(3)
  od
}
