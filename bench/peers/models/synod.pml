/* The Paxos of synod.ts, with its bug, for Spin. Each process is a pair of an acceptor a and a proposer p. */
#define BUG 1
#define a (_pid % 3)
#define p (_pid / 3 + 1)

/* By acceptor. */
byte promised[3], voted[3], value[3];
/* By proposer, whose number is its ballot. */
byte heard[4], size[4], best[4], count[4];
byte mine[4] = {0, 1, 2, 3};
/* By pair: the promise in flight. */
byte sent[9], sentVoted[9], sentValue[9];
byte chosen;

active [9] proctype Pair() {
end:
  do
  :: d_step {
       p > promised[a] ->
       promised[a] = p;
       sent[_pid] = 1;
       sentVoted[_pid] = voted[a];
       sentValue[_pid] = value[a]
     }
  :: d_step {
       sent[_pid] && size[p] < 2 && !(heard[p] & 1 << a) ->
       heard[p] = heard[p] | 1 << a;
       size[p]++;
       if
       :: sentVoted[_pid] > (BUG -> 0 : best[p]) -> best[p] = sentVoted[_pid]; mine[p] = sentValue[_pid]
       :: else
       fi
     }
  :: d_step {
       size[p] == 2 && p >= promised[a] && p > voted[a] ->
       promised[a] = p;
       voted[a] = p;
       value[a] = mine[p];
       count[p]++;
       if
       :: count[p] >= 2 -> assert(chosen == 0 || chosen == mine[p]); chosen = mine[p]
       :: else
       fi
     }
  od
}
