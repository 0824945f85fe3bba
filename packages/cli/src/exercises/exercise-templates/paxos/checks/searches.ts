// The worlds and the simulations of each stage. You need not read or change this file.

import type { OpeningEvent } from 'quorate'

/** Node 0 is asked to propose the first letter, node 1 the second, and so on. */
const proposals = (letters: string) => [...letters].map((propose, node) => ({ propose, node }))

/** The proposer's next message reaches these acceptors, and their replies come back. */
const roundTrip = (proposer: number, ...acceptors: number[]): OpeningEvent[] =>
  acceptors.flatMap((acceptor) => [
    { deliver: [proposer, acceptor] },
    { deliver: [acceptor, proposer] },
  ])

const lose: OpeningEvent = { lose: 'all' }

/** Node 0 wins its ballot, but only it accepts the value. */
const acceptedByOne: OpeningEvent[] = [{ put: 0 }, ...roundTrip(0, 0, 2), ...roundTrip(0, 0), lose]

/** Node 1 wins a ballot with node 2, both accept its value, and only node 1 learns that it is chosen. */
const chosenByTwo: OpeningEvent[] = [{ put: 1 }, ...roundTrip(1, 1, 2), ...roundTrip(1, 1, 2), lose]

/** The same, but node 0 also promises that ballot, so its own next ballot is higher. */
const chosenAndPromised: OpeningEvent[] = [
  { put: 1 },
  ...roundTrip(1, 1, 2, 0),
  ...roundTrip(1, 1, 2),
  lose,
]

// Where it can, a stage shows two different decisions, rather than the invariant that breaks first.
const agreement = ['agreement', 'validity']

const electLeader = [3, 4].map((nodes) => ({
  situation: `There are ${nodes} nodes, and a client proposes a value to node 0.`,
  world: { nodes, commands: proposals('a'), properties: ['a leader has a majority'] },
  reaches: 'a node becomes the leader',
}))

const chooseValue = [
  {
    situation: 'A client proposes a value to one of five nodes, two of which are down.',
    scenario: {
      nodes: 5,
      clients: 1,
      for: '90s',
      faults: ['crash:3,4@0s'],
      properties: ['assertion', 'termination'],
    },
    seeds: 1,
    reaches: 'every node decides',
  },
  {
    situation:
      'There are three nodes, and a client proposes a value to node 0. One message may be duplicated.',
    world: {
      nodes: 3,
      commands: proposals('a'),
      bounds: { duplications: 1 },
      properties: [...agreement, 'a leader has a majority', 'a decision has a majority'],
    },
    reaches: 'every node decides',
  },
  {
    situation: 'There are four nodes. Node 0 has won its ballot, and sent a to the acceptors.',
    world: {
      nodes: 4,
      commands: proposals('a'),
      opening: [{ put: 0 }, ...roundTrip(0, 0, 1, 2)],
      properties: ['a decision has a majority'],
    },
    reaches: 'every node decides',
  },
]

const adoptVotes = [
  {
    situation:
      'Nodes 1 and 2 have accepted b in ballot 4, and node 1 has decided it. Node 0 has only promised that ballot. A client now proposes a to node 0.',
    world: {
      nodes: 3,
      commands: proposals('ab'),
      opening: chosenAndPromised,
      properties: agreement,
    },
    reaches: 'every node decides',
  },
  // In both orders, so that comparing the values instead of the ballots fails.
  ...['abc', 'bac'].map((letters) => ({
    situation: `Node 0 alone accepted ${letters[0]} in ballot 3. Then nodes 1 and 2 accepted ${letters[1]} in ballot 4, and node 1 decided it. The other messages were lost. A client now proposes c to node 2.`,
    world: {
      nodes: 3,
      commands: proposals(letters),
      opening: [...acceptedByOne, ...chosenByTwo],
      properties: agreement,
    },
    reaches: 'every node decides',
  })),
]

const keepPromises = [
  {
    situation:
      'Node 0 has won ballot 3 with node 1, and sent a to the acceptors. Nothing has reached node 2 yet. A client proposes b to node 1.',
    world: {
      nodes: 3,
      commands: proposals('ab'),
      opening: [{ put: 0 }, ...roundTrip(0, 0, 1)],
      properties: agreement,
    },
    reaches: 'every node decides',
  },
  {
    situation: 'Clients propose a to node 0 and b to node 1, at any moment.',
    world: { nodes: 3, commands: proposals('ab'), properties: agreement },
    reaches: 'every node decides',
  },
  {
    situation: 'A client proposes a to node 0. Its messages may arrive in any order.',
    world: { nodes: 3, commands: proposals('a') },
    reaches: 'every node decides',
  },
  {
    situation:
      'Node 0 alone accepted a in ballot 3. Node 2 has won ballot 8 with node 1, and sent c to the acceptors. The promise of node 0 may still follow.',
    world: {
      nodes: 3,
      commands: [
        { propose: 'a', node: 0 },
        { propose: 'c', node: 2 },
      ],
      opening: [...acceptedByOne, { put: 1 }, ...roundTrip(2, 2, 1)],
    },
    reaches: 'every node decides',
  },
]

const retry = [
  {
    situation: 'All messages of node 0’s first ballot were lost. Its retry timer may fire.',
    world: {
      nodes: 3,
      commands: proposals('a'),
      opening: [{ put: 0 }, lose],
      bounds: { timeouts: 1 },
    },
    reaches: 'every node decides',
  },
  {
    situation:
      'A client proposes a to node 0. Its retry timer may fire, even while replies are in flight.',
    world: { nodes: 3, commands: proposals('a'), bounds: { timeouts: 1 } },
    reaches: 'every node decides',
  },
  {
    situation:
      'Node 0 alone accepted a in ballot 3. Then nodes 1 and 2 accepted b in ballot 4, and node 1 decided it. The other messages were lost. The retry timer of node 0 may fire.',
    world: {
      nodes: 3,
      commands: proposals('ab'),
      opening: [...acceptedByOne, ...chosenByTwo],
      bounds: { timeouts: 1 },
    },
    reaches: 'every node decides',
  },
  {
    situation:
      'Each of five nodes gets a different proposal. For two seconds, half of all messages are lost.',
    scenario: { nodes: 5, clients: 5, for: '90s', faults: ['loss:50%@0s+2s'] },
    seeds: 20,
    reaches: 'a decision after a timeout',
  },
]

const surviveCrashes = [
  {
    situation:
      'Nodes 1 and 2 have accepted b in ballot 4, and node 1 has decided it. A client now proposes a to node 0. One node may crash and restart.',
    world: {
      nodes: 3,
      commands: proposals('ab'),
      opening: chosenAndPromised,
      bounds: { crashes: 1 },
      properties: agreement,
    },
    reaches: 'every node decides',
  },
  {
    situation:
      'Node 0 has won ballot 3 with node 2, and then node 1 has won ballot 4 with node 2. Their accept messages for a and b are in flight. One node may crash and restart.',
    world: {
      nodes: 3,
      commands: proposals('ab'),
      opening: [{ put: 0 }, ...roundTrip(0, 0, 2), { put: 1 }, ...roundTrip(1, 1, 2)],
      bounds: { crashes: 1 },
      properties: agreement,
    },
    reaches: 'every node decides',
  },
  {
    situation:
      'A client proposes a to node 0. One node may crash and restart, even before its last record is on the disk.',
    world: { nodes: 3, commands: proposals('a'), bounds: { crashes: 1 }, disk: 'asynchronous' },
    reaches: 'every node decides',
  },
]

const randomFaults = [3, 5].map((nodes) => ({
  situation: `Each of ${nodes} nodes gets a proposal, with random crashes, partitions and network faults.`,
  scenario: {
    nodes,
    clients: nodes,
    network: 'wan',
    for: '5s',
    chaos: true,
    faults: ['loss:30%@0s+2s', 'crash:random@150ms+20ms', 'crash:random@400ms+20ms'],
  },
  seeds: 50,
  reaches: 'a decision after a restart',
}))

export const searches = {
  electLeader,
  chooseValue,
  adoptVotes,
  keepPromises,
  retry,
  surviveCrashes,
  randomFaults,
}
