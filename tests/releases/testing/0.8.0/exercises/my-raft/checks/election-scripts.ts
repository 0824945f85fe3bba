// The scripted runs that check the rules about elections. You need not read or change this file.
// Each must be possible for a node that has only the rules up to its stage, and for one that has them all.

import {
  among,
  append,
  delivery,
  duplicate,
  type Event,
  elect,
  heartbeat,
  newest,
  only,
  reply,
  request,
  script,
  sync,
  timeout,
  twoLeaders,
  vote,
  write,
} from './script-events.ts'

export const electLeader = [
  script(
    'Node 0 of three wins an election, and sends heartbeats.',
    3,
    elect(0, 1, 2),
    sync(0, 1, 2),
  ),
  ...[4, 5].map((nodes) =>
    script(
      `Node 0 of ${nodes} is a candidate. The first vote for it arrives twice.`,
      nodes,
      [timeout(0), request(0, 1), vote(1, 0, duplicate), vote(1, 0)],
      among(0, 1, 2),
    ),
  ),
  script(
    'Nodes 0 and 4 of five are candidates in term 1. Node 1 gets a request twice, and then that of the other candidate. Node 0 wins.',
    5,
    [timeout(0), timeout(4), request(0, 1, duplicate), request(0, 1), request(4, 1), vote(1, 4)],
    [among(0, 1, 2), append(0, 4), append(0, 3), request(0, 3)],
  ),
  script(
    'Node 0 of five gets only one vote, and tries again.',
    5,
    elect(0, 1),
    elect(0, 2),
    elect(0, 1, 3),
  ),
  script(
    'Node 0 leads term 1. Node 1 times out, and asks the others for their votes. Then node 2 does so too.',
    3,
    [...elect(0, 1, 2), timeout(1), request(1, 2), request(1, 0), only()],
    [timeout(2), request(2, 1), vote(1, 2), append(2, 0)],
  ),
  script(
    'Node 1 is a candidate in term 3. A candidate of term 1 asks it for its vote, and gets the reply.',
    5,
    [timeout(1), timeout(1), timeout(1), only(), timeout(0), request(0, 1), vote(1, 0)],
  ),
]

/** Node 0 leads term 1. Node 2 has reached term 5 on its own, and has sent it each kind of message but `appendEntries`. */
const behindNode2 = [
  timeout(0),
  among(0, 1),
  timeout(2),
  timeout(2),
  timeout(2),
  timeout(2),
  timeout(2),
  request(0, 2),
  append(0, 2),
]

/** Node 0 steps down for term 2, and may then start an election of its own. */
const becoming = {
  leader: [],
  follower: [timeout(1), request(1, 0)],
  candidate: [timeout(1), request(1, 0), timeout(0)],
}

const laterTerms = Object.entries(becoming).flatMap(([role, events]) =>
  (['requestVote', 'requestVoteReply', 'appendEntriesReply'] as const).map((kind) =>
    script(`Node 0 is a ${role}, and gets ${kind} from a node in term 5.`, 3, behindNode2, events, [
      delivery(kind)(2, 0, newest),
    ]),
  ),
)

export const oneLeaderPerTerm = [
  ...[
    [0, 2],
    [2, 0],
  ].map(([first = 0, second = 0]) =>
    script(
      `Nodes 0 and 2 are candidates in term 1. Node ${first} reaches node 1 first. They also ask each other.`,
      3,
      [timeout(0), timeout(2), request(first, 1, duplicate), request(second, 1), request(first, 1)],
      [vote(1, second), request(first, second), vote(1, first), request(second, first)],
      only(0, 1, 2),
    ),
  ),
  script(
    'Node 3 follows the leader of term 2, without having voted. A request of term 1 reaches it late.',
    5,
    [timeout(4), timeout(0), timeout(0), among(0, 1, 2), append(0, 3), request(4, 3), vote(3, 4)],
  ),
  script('Node 0 asks for votes in terms 1 and 2. Its requests reach node 1 in reverse order.', 3, [
    timeout(0),
    timeout(0),
    request(0, 1, newest),
    request(0, 1),
    vote(1, 0, newest),
  ]),
  script(
    'Node 0 has timed out again when a vote of term 1 reaches it. It wins term 2, and then gets one more vote.',
    3,
    [timeout(0), request(0, 1), timeout(0), vote(1, 0), among(0, 2), among(0, 1)],
  ),
  script(
    'Node 0 was a candidate in term 1, and has since voted for node 2. Then a vote of term 1 reaches it.',
    3,
    [timeout(0), request(0, 1), timeout(2), timeout(2), request(2, 0, newest), vote(1, 0)],
  ),
  script(
    'Node 0 still leads term 1, and its heartbeats reach a follower and the leader of term 2.',
    3,
    [...twoLeaders, heartbeat(0), append(0, 2), append(0, 1), reply(2, 0), reply(1, 0)],
  ),
  script('Node 0 still leads term 1, and its heartbeat reaches a candidate of term 2.', 3, [
    ...elect(0, 1, 2),
    timeout(1),
    heartbeat(0),
    append(0, 1),
    request(1, 0),
  ]),
  script(
    'Node 0 still leads term 1, and hears from the leader of term 2.',
    3,
    twoLeaders,
    sync(1, 0),
  ),
  ...laterTerms,
]

/** The node starts two elections, so that its term is the latest. Only the second request reaches the voter. */
const asks = (candidate: number, voter: number) => [
  ...elect(candidate),
  timeout(candidate),
  request(candidate, voter),
  only(),
]

/** Each of the two nodes asks the other for its vote, in a run of its own. */
const compared = (logs: string, one: number, other: number, events: Event[]) =>
  [
    [one, other],
    [other, one],
  ].map(([candidate = 0, voter = 0]) =>
    script(
      `${logs} Node ${candidate} asks node ${voter} for its vote.`,
      3,
      events,
      asks(candidate, voter),
    ),
  )

export const electCompleteLogs = [
  ...compared('Node 1 has an entry, and node 2 has none.', 1, 2, [
    ...elect(0, 1, 2),
    ...write('a', 0, 1),
  ]),
  ...compared('Node 1 has two entries of term 1, and node 2 has only the first.', 1, 2, [
    ...elect(0, 1, 2),
    ...write('a', 0, 1, 2),
    ...write('b', 0, 1),
  ]),
  ...compared('Node 0 has two entries of term 1, and node 2 has one of term 2.', 0, 2, [
    ...elect(0, 1, 2),
    ...write('ab', 0),
    ...elect(1, 0, 2),
    ...write('c', 1, 2),
  ]),
  ...compared('Nodes 0 and 2 have two entries each. Only the last of node 2 is of term 2.', 0, 2, [
    ...elect(0, 1, 2),
    ...write('a', 0, 1, 2),
    ...write('b', 0),
    ...elect(1, 0, 2),
    ...write('c', 1, 2),
  ]),
  ...compared('Node 1 has ten entries, and node 2 has nine.', 1, 2, [
    ...elect(0, 1, 2),
    ...write('abcdefghi', 0, 1, 2),
    ...write('j', 0, 1),
  ]),
  script('Nodes 1 and 2 have the same log. A request of node 1 reaches node 2 twice.', 3, [
    ...elect(0, 1, 2),
    ...write('a', 0, 1, 2),
    timeout(1),
    request(1, 2, duplicate),
    request(1, 2),
  ]),
  script(
    'Node 0 leads term 1, and has an entry that node 2 lacks. Nodes 2 and 1 ask it for its vote in term 2.',
    3,
    [...elect(0, 1, 2), ...write('a', 0, 1), timeout(2), timeout(1)],
    [request(2, 0, duplicate), request(2, 0), request(1, 0)],
  ),
]
