/* The mutual exclusion of held-out-ordered.ts, for Spin. Define REQUESTS as at most 14, so that a message fits into five bits. */
#define N 3
#define ALL ((1 << N) - 1)

#define ACK 1
#define RELEASE 2
/* A request is this number plus its timestamp. */
#define REQUEST 2

/*
 * A link holds at most three messages of five bits each, with the oldest in the lowest bits. That makes a smaller state
 * than Promela's channels do.
 */
short links[N * (N - 1)];
#define LINK(from, to) links[from * (N - 1) + to - (to > from)]
#define OLDEST(from, to) (LINK(from, to) & 31)

byte clock[N] = 1, acks[N], requests[N * N];
/* The timestamp of the request of node q, as node n knows it. */
#define STAMP(n, q) requests[n * N + q]
#define PRECEDES(n, q) (STAMP(n, q) == 0 || STAMP(n, n) < STAMP(n, q) + (n < q))
/* The set of nodes that hold the lock. */
byte holders;
byte requested;

inline send(from, to, message) {
  LINK(from, to) = LINK(from, to) | (message) << (LINK(from, to) == 0 -> 0 : (LINK(from, to) < 32 -> 5 : 10))
}

/* In each step, a and b are the other two nodes. */
inline request(n, a, b) {
  d_step {
    acks[n] == 0 && requested < REQUESTS ->
    requested++;
    STAMP(n, n) = clock[n];
    acks[n] = 1 << n;
    send(n, a, REQUEST + clock[n]);
    send(n, b, REQUEST + clock[n])
  }
}

inline release(n, a, b) {
  d_step {
    holders & 1 << n ->
    holders = 0;
    STAMP(n, n) = 0;
    acks[n] = 0;
    send(n, a, RELEASE);
    send(n, b, RELEASE)
  }
}

inline receiveFromA(n, a, b) {
  d_step {
    LINK(a, n) ->
    if
    :: OLDEST(a, n) == ACK -> acks[n] = acks[n] | 1 << a
    :: OLDEST(a, n) == RELEASE -> STAMP(n, a) = 0
    :: else ->
       STAMP(n, a) = OLDEST(a, n) - REQUEST;
       clock[n] = (clock[n] > STAMP(n, a) -> clock[n] : STAMP(n, a)) + 1;
       send(n, a, ACK)
    fi;
    LINK(a, n) = LINK(a, n) >> 5;
    if
    :: acks[n] == ALL && PRECEDES(n, a) && PRECEDES(n, b) ->
       holders = holders | 1 << n;
       assert(holders == 1 << n)
    :: else
    fi
  }
}

#define NODE(n, a, b) :: request(n, a, b) :: release(n, a, b) :: receiveFromA(n, a, b) :: receiveFromA(n, b, a)

active proctype All() {
  do
  NODE(0, 1, 2)
  NODE(1, 0, 2)
  NODE(2, 0, 1)
  od
}
