/* The election of held-out-disk.ts, for Spin. Define TIMEOUTS and CRASHES. */
#define N 5
#define QUORUM 3
#define NOBODY N

#define SYNCED 0
/* The vote is not yet durable, and the messages that announce it wait for the disk. */
#define UNSYNCED 1
#define DOWN 2

byte status[N], votedFor[N] = NOBODY;
/* By candidate: the set of its votes, and their number. */
byte votes[N], size[N];
/* By candidate: the set of nodes to which its request is in flight. */
byte requests[N];
/* The set of nodes whose grant is in flight. */
byte grants;
byte timeouts, crashes;

#define IS_LEADER(n) (size[n] == QUORUM)

inline stand(n) {
  d_step {
    votedFor[n] == NOBODY && status[n] == SYNCED && timeouts < TIMEOUTS ->
    timeouts++;
    votedFor[n] = n;
    status[n] = UNSYNCED;
    votes[n] = 1 << n;
    size[n] = 1
  }
}

inline onRequest(n, candidate) {
  d_step {
    votedFor[n] == NOBODY && (requests[candidate] & 1 << n) && status[n] == SYNCED ->
    requests[candidate] = requests[candidate] ^ 1 << n;
    votedFor[n] = candidate;
    status[n] = UNSYNCED
  }
}

inline onGrantFrom(n) {
  d_step {
    (grants & 1 << n) && size[votedFor[n]] > 0 && size[votedFor[n]] < QUORUM ->
    grants = grants ^ 1 << n;
    votes[votedFor[n]] = votes[votedFor[n]] | 1 << n;
    size[votedFor[n]]++;
    assert(IS_LEADER(0) + IS_LEADER(1) + IS_LEADER(2) + IS_LEADER(3) + IS_LEADER(4) < 2)
  }
}

inline sync(n) {
  d_step {
    status[n] == UNSYNCED ->
    status[n] = SYNCED;
    if
    :: votedFor[n] == n -> requests[n] = ((1 << N) - 1) ^ 1 << n
    :: else -> grants = grants | 1 << n
    fi
  }
}

inline goDown(n) {
  crashes++;
  status[n] = DOWN;
  votes[n] = 0;
  size[n] = 0
}

/* The last four arguments are the other nodes. */
#define NODE(n, a, b, c, d) \
  :: stand(n) \
  :: onRequest(n, a) :: onRequest(n, b) :: onRequest(n, c) :: onRequest(n, d) \
  :: onGrantFrom(n) \
  :: sync(n) \
  :: d_step { crashes < CRASHES && status[n] != DOWN -> goDown(n) } \
  :: d_step { crashes < CRASHES && status[n] == UNSYNCED -> goDown(n); votedFor[n] = NOBODY } \
  :: d_step { status[n] == DOWN -> status[n] = SYNCED }

active proctype All() {
  do
  NODE(0, 1, 2, 3, 4)
  NODE(1, 0, 2, 3, 4)
  NODE(2, 0, 1, 3, 4)
  NODE(3, 0, 1, 2, 4)
  NODE(4, 0, 1, 2, 3)
  od
}
