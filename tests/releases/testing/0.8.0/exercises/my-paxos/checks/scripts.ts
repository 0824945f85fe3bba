// The scripted runs in which the rules are checked. You need not read or change this file.
// Each must be possible for a node that has only the rules up to its stage, and for one that has them all.

import type { ExerciseEvent } from 'quorate'
import type { Message } from './rules.ts'

type Event = ExerciseEvent<Message>

const letters = 'abcdefghij'

export const commands = [...letters].map((propose) => ({ propose }))

const script = (situation: string, nodes: number, ...events: (Event | Event[])[]) => ({
  situation,
  nodes,
  commands,
  script: events.flat(),
})

const put = (letter: string, node: number): Event => ({ put: letters.indexOf(letter), node })
const retry = (node: number): Event => ({ timeout: 'retry', node })
const restart = (node: number): Event[] => [{ crash: node }, { restart: node }]
const lose: Event = { lose: 'all' }
const deliverAll: Event = { settle: 'all' }

const delivery =
  (kind: Message['kind']) =>
  (from: number, to: number, choice: { newest?: boolean; duplicate?: boolean } = {}): Event => ({
    deliver: [from, to],
    kind,
    ...choice,
  })
const prepare = delivery('prepare')
const promise = delivery('promise')
const accept = delivery('accept')
const accepted = delivery('accepted')
const duplicate = { duplicate: true }
const newest = { newest: true }

/** These acceptors promise the proposer's latest ballot, and it gets their replies. */
const phase1 = (proposer: number, ...acceptors: number[]) =>
  acceptors.flatMap((one) => [prepare(proposer, one, newest), promise(one, proposer, newest)])

/** These acceptors accept the proposer's latest ballot, and it gets their replies. */
const phase2 = (proposer: number, ...acceptors: number[]) =>
  acceptors.flatMap((one) => [accept(proposer, one, newest), accepted(one, proposer, newest)])

const electLeader = [
  script(
    'A client proposes a to node 0 of three. All promise.',
    3,
    put('a', 0),
    phase1(0, 0, 1, 2),
  ),
  ...[4, 5].map((nodes) =>
    script(
      `A client proposes a to node 1 of ${nodes}. The second promise arrives twice.`,
      nodes,
      [put('a', 1), ...phase1(1, 0), prepare(1, 2), promise(2, 1, duplicate), promise(2, 1)],
      phase1(1, 3, 1),
    ),
  ),
  script(
    'Node 0 promises ballot 5 of node 2, and then starts a ballot of its own. Node 1 follows with a third.',
    3,
    [
      put('a', 2),
      ...phase1(2, 0),
      put('b', 0),
      ...phase1(0, 1, 2),
      put('c', 1),
      ...phase1(1, 2, 0),
    ],
  ),
]

const chooseValue = [
  script(
    'Node 0 of three wins its ballot, and all nodes accept its value. One promise arrives late.',
    3,
    [put('a', 0), ...phase1(0, 0, 1), ...phase2(0, 1), ...phase1(0, 2), ...phase2(0, 0, 2)],
    deliverAll,
  ),
  ...[4, 5].map((nodes) =>
    script(
      `Node 1 of ${nodes} wins its ballot. One accept and one reply arrive twice, and one promise after the decision.`,
      nodes,
      [put('a', 1), ...phase1(1, 0, 2, 3), prepare(1, 1), ...phase2(1, 0), accept(1, 2, duplicate)],
      [accept(1, 2), accepted(2, 1), accepted(2, 1), ...phase2(1, 3), deliverAll],
    ),
  ),
  script(
    'Node 0 wins its ballot with nodes 0 and 1. Its accept reaches node 2 without the prepare.',
    3,
    [put('a', 0), ...phase1(0, 0, 1), ...phase2(0, 2, 1)],
  ),
  script(
    'Node 1 has accepted a in ballot 3. Node 2 then starts ballot 5, and node 1 accepts its value too.',
    3,
    [put('a', 0), put('b', 2), ...phase1(0, 0, 1), ...phase2(0, 1), ...phase1(2, 2, 0)],
    [prepare(2, 1), ...phase2(2, 1)],
  ),
]

/** Of five nodes, node 0 alone accepts one value in ballot 5, and the acceptor alone another in ballot 11. */
const twoVotes = (first: string, second: string, acceptor = 1) => [
  put(first, 0),
  ...phase1(0, 0, 1, 2),
  ...phase2(0, 0),
  lose,
  put(second, 1),
  ...phase1(1, 1, 2, 3),
  ...phase2(1, acceptor),
  lose,
]

const adoptVotes = [
  script(
    'Node 0 alone has accepted a. A client proposes b to node 1, whose second promise reports that vote.',
    3,
    [put('a', 0), ...phase1(0, 0, 1), ...phase2(0, 0), lose],
    [put('b', 1), ...phase1(1, 1, 0), ...phase2(1, 1, 2)],
  ),
  // In several orders, and with both orders of the values, so that only a comparison of the ballots passes.
  ...[
    { first: 'a', second: 'b', order: [0, 1, 2] },
    { first: 'b', second: 'a', order: [1, 0, 2] },
    { first: 'a', second: 'b', order: [3, 1, 0] },
    { first: 'b', second: 'a', order: [0, 3, 1] },
  ].map(({ first, second, order }) =>
    script(
      `Node 0 has accepted ${first} in ballot 5, and node 1 ${second} in ballot 11. Node 2 then gets the promises of nodes ${order.join(', ')}.`,
      5,
      twoVotes(first, second),
      [put('c', 2), ...phase1(2, ...order), ...phase2(2, 2, 3, 4)],
    ),
  ),
  script(
    'Node 0 has accepted a in ballot 5, and node 2 b in ballot 11. Node 2 then wins a ballot without its own promise.',
    5,
    [...twoVotes('a', 'b', 2), put('c', 2), ...phase1(2, 0, 3, 4)],
  ),
  script(
    'Node 1 has accepted a. It then starts a ballot for b, which it wins without its own promise. That arrives late.',
    3,
    [put('a', 0), ...phase1(0, 0, 1), ...phase2(0, 1), lose],
    [put('b', 1), ...phase1(1, 0, 2, 1), ...phase2(1, 0, 2)],
  ),
]

const keepPromises = [
  script(
    'Nodes 0 and 2 start ballots 3 and 5. Node 1 gets the higher prepare twice, and then the lower.',
    3,
    [put('a', 0), put('b', 2), prepare(2, 1, duplicate), prepare(2, 1), prepare(0, 1)],
  ),
  script(
    'Node 0 wins ballot 3. Before its accept arrives, node 1 has promised ballot 5, and node 2 has accepted it.',
    3,
    [put('a', 0), put('b', 2), ...phase1(0, 0, 1), ...phase1(2, 1, 2), ...phase2(2, 2)],
    [accept(0, 1), accept(0, 2)],
  ),
  script(
    'Node 0 has promised ballot 3. The accept of ballot 5 overtakes its prepare, and the accept of ballot 3.',
    3,
    [put('a', 0), put('b', 2), ...phase1(0, 0, 1), ...phase1(2, 1, 2), accept(2, 0)],
    [prepare(2, 0), accept(0, 0)],
  ),
  script(
    'Node 0 has voted in ballot 3, and promised ballot 5. Then the prepare of ballot 4 arrives, and a copy of its own accept.',
    3,
    [put('a', 0), put('b', 1), put('c', 2), ...phase1(0, 0, 1), accept(0, 0, duplicate)],
    [prepare(2, 0), prepare(1, 0), accept(0, 0)],
  ),
]

const retryBallots = [
  script(
    'Node 0 gets one promise for its first ballot, and retries. Another promise for that ballot arrives late.',
    3,
    [put('a', 0), ...phase1(0, 0), prepare(0, 1), retry(0), promise(1, 0), ...phase1(0, 2, 1)],
  ),
  script(
    'Node 0 wins its ballot, but times out after one reply. Two more arrive late: one before it wins the next ballot, and one after.',
    3,
    [put('a', 0), ...phase1(0, 0, 1), ...phase2(0, 0), accept(0, 1), accept(0, 2), retry(0)],
    [accepted(1, 0), ...phase1(0, 0, 1), accepted(2, 0), ...phase2(0, 0, 1)],
  ),
  script(
    'Node 1 hears of a vote, and retries. A copy of that promise arrives late.',
    3,
    [put('a', 0), ...phase1(0, 0, 1), ...phase2(0, 0), lose, put('b', 1), prepare(1, 0)],
    [promise(0, 1, duplicate), retry(1), promise(0, 1), ...phase1(1, 1, 2)],
  ),
  script(
    'Node 2 retries three times, and reaches node 0 in ballot 14. Then node 0 retries too.',
    3,
    [put('a', 0), put('b', 2), retry(2), retry(2), retry(2), ...phase1(2, 0), retry(0), deliverAll],
  ),
]

const surviveCrashes = [
  script(
    'Node 1 restarts after its promise, and again after its vote. Then the proposer restarts, and gets another proposal.',
    3,
    [put('a', 0), ...phase1(0, 1), ...restart(1), ...phase1(0, 2), ...phase2(0, 1), ...restart(1)],
    [...restart(0), lose, put('b', 0), deliverAll],
  ),
  script(
    'Node 2 accepts a value without a prepare, and restarts. A promise reaches the proposer after it has restarted too.',
    3,
    [put('a', 0), ...phase1(0, 0), prepare(0, 1), promise(1, 0, duplicate), accept(0, 2)],
    [...restart(2), ...restart(0), deliverAll],
  ),
  script(
    'Node 0 retries, and restarts. Node 1 promises a ballot above its vote, and restarts.',
    3,
    [put('a', 0), ...phase1(0, 0, 1), ...phase2(0, 1), retry(0), prepare(0, 1, newest)],
    [...restart(0), ...restart(1), deliverAll],
  ),
]

export const scripts = {
  electLeader,
  chooseValue,
  adoptVotes,
  keepPromises,
  retryBallots,
  surviveCrashes,
}
