// The worlds and the simulations of each stage. You need not read or change this file.

import type { OpeningEvent } from 'quorate'
import { invariants } from './properties.ts'

/** The node times out, and its messages reach only these nodes. */
const elect = (node: number, ...voters: number[]): OpeningEvent[] => [
  { timeout: 'election', node },
  { settle: [node, ...voters] },
]

/** The leader gets a command and replicates it to these nodes only. A heartbeat then tells them the commit index. */
const write = (command: number, leader: number, ...followers: number[]): OpeningEvent[] => [
  { put: command },
  { settle: [leader, ...followers] },
  { timeout: 'heartbeat', node: leader },
  { settle: [leader, ...followers] },
]

/** Messages among these nodes arrive, and all others stay in flight. */
const among = (...settle: number[]): OpeningEvent => ({ settle, others: 'late' })

const commands = (...leaders: number[]) =>
  leaders.map((node, i) => ({ write: 'abcd'.charAt(i), node }))

/** Node 0 has two entries of term 1 that no one else has. Nodes 1 and 2 have committed an entry of term 2. */
const longerButOlder: OpeningEvent[] = [
  ...elect(0, 1, 2),
  ...write(0, 0),
  ...write(1, 0),
  ...elect(1, 2),
  ...write(2, 1, 2),
]

const elections = {
  workload: 'none',
  properties: ['assertion', 'a leader is elected', 'the leader stays'],
}

const safety = [
  'assertion',
  ...invariants.map(({ property }) => property),
  'state-machine safety',
  'linearizability',
]

const clients = {
  clients: 2,
  thinkTime: '100ms',
  properties: [...safety, 'every node executes the log', 'progress'],
}

const electLeader = [3, 5].map((nodes) => ({
  situation: `${nodes} nodes start, and run for three seconds without faults.`,
  scenario: { ...elections, nodes, for: '3s' },
  seeds: 5,
  reaches: 'a node becomes the leader',
}))

const oneLeaderPerTerm = [
  {
    situation: 'Three nodes start. Two election timers fire, at any moment.',
    world: { nodes: 3, bounds: { timeouts: { election: 2 } } },
    reaches: 'a node becomes the leader',
  },
  {
    situation:
      'Nodes 0 and 2 are candidates in term 1. Node 1 has voted for node 0, but that vote is still in flight. Both candidates have just timed out again.',
    world: {
      nodes: 3,
      opening: [
        ...elect(2),
        { timeout: 'election', node: 0 },
        { deliver: [0, 1] },
        { timeout: 'election', node: 0 },
        { timeout: 'election', node: 2 },
      ],
    },
    reaches: 'a node becomes the leader of term 2',
  },
  {
    situation: 'There are four nodes. Nodes 0 and 3 have just become candidates in term 1.',
    world: { nodes: 4, opening: [0, 3].map((node) => ({ timeout: 'election', node })) },
    reaches: 'a node becomes the leader',
  },
  {
    situation:
      'There are four nodes. In term 1, node 0 got the vote of node 1, and node 3 that of node 2. Both candidates have just timed out again.',
    world: {
      nodes: 4,
      opening: [
        ...elect(0, 1),
        ...elect(3, 2),
        { timeout: 'election', node: 0 },
        { timeout: 'election', node: 3 },
      ],
    },
    reaches: 'a node becomes the leader of term 2',
  },
  {
    situation:
      'Node 1 has won term 2 with the vote of node 2, and crashed. Node 0 has not noticed, and still leads term 1. It may send a heartbeat, and its election timer may fire once it has stepped down.',
    world: {
      nodes: 3,
      opening: [...elect(0, 1, 2), ...elect(1, 2), { crash: 1 }],
      bounds: { timeouts: { heartbeat: 1, election: 1 }, restarts: 0 },
      only: [{ field: 'role', is: ['follower'], nodes: [2] }],
    },
    reaches: 'a node becomes the leader of term 3',
  },
  {
    situation: 'The leader of three nodes is cut off for a second, and then comes back.',
    scenario: { ...elections, nodes: 3, for: '4.5s', faults: ['isolate:leader@1s+1s'] },
    seeds: 5,
    reaches: 'a node becomes the leader of term 2',
  },
  {
    situation:
      'The leader of five nodes is cut off for a second. Later, so is the next one, and then the one after that.',
    scenario: {
      ...elections,
      nodes: 5,
      for: '7.5s',
      faults: ['isolate:leader@1s+1s', 'isolate:leader@2.5s+1s', 'isolate:leader@4s+1s'],
    },
    seeds: 5,
    reaches: 'a node becomes the leader of term 3',
  },
]

const replicate = [
  ...[3, 5].map((nodes) => ({
    situation: `Two clients send commands to ${nodes} nodes, without faults.`,
    scenario: { ...clients, nodes, for: '3s' },
    seeds: 3,
    reaches: 'every node executes an entry',
  })),
  ...[4, 5].map((nodes) => ({
    situation: `Node 0 is the leader of ${nodes} nodes, and gets a command.`,
    world: { nodes, commands: commands(0), opening: elect(0, ...[1, 2, 3, 4].slice(0, nodes - 1)) },
    reaches: 'a node executes an entry',
  })),
  {
    situation: 'Two clients send commands to five nodes, two of which are down.',
    scenario: {
      ...clients,
      nodes: 5,
      for: '5s',
      faults: ['crash:3,4@0s'],
      properties: [...safety, 'progress'],
    },
    seeds: 1,
    reaches: 'every node executes an entry',
  },
]

// Without leader completeness, which would blame the leader for what a follower has wrongly committed.
const logsAgree = {
  nodes: 3,
  properties: ['log matching', 'committed entries are on a majority', 'state-machine safety'],
}

const repair = [
  {
    situation:
      'Node 0 led term 1, and has an entry a that no one else has. Node 1 committed b at the same index in term 2. Now node 2 leads term 3, and node 0 can be reached again.',
    world: {
      ...logsAgree,
      commands: commands(0, 1),
      opening: [
        ...elect(0, 1, 2),
        ...write(0, 0),
        ...elect(1, 2),
        ...write(1, 1, 2),
        ...elect(2, 1),
      ],
      bounds: { timeouts: { heartbeat: 2 } },
    },
    reaches: 'every node executes an entry',
  },
  {
    situation:
      'Node 0 led term 1, and committed an entry a that node 2 missed. Now node 1 leads term 2 and gets a command, and node 2 can be reached again.',
    world: {
      ...logsAgree,
      commands: commands(0, 1),
      opening: [...elect(0, 1, 2), ...write(0, 0, 1), ...elect(1, 0)],
      bounds: { timeouts: { heartbeat: 1 } },
    },
    reaches: 'a node executes two entries',
  },
  {
    situation:
      'Node 0 is the leader of term 1, and gets two commands. Its messages may arrive in any order.',
    world: { ...logsAgree, commands: commands(0, 0), opening: elect(0, 1, 2) },
    reaches: 'a node executes two entries',
  },
  {
    situation:
      'Node 0 led term 1, and was cut off. Node 1 leads term 2, and has committed an entry a with node 2. Node 0 has not noticed, gets a command b, and can be reached again.',
    world: {
      ...logsAgree,
      commands: commands(1, 0),
      opening: [...elect(0, 1, 2), ...elect(1, 2), ...write(0, 1, 2)],
      bounds: { timeouts: { heartbeat: 1 } },
    },
    reaches: 'every node executes an entry',
  },
  {
    situation:
      'Node 0 led five nodes in term 1, and copied a and b only to node 1. One reply of node 1 is still in flight. In term 2, node 2 replaced both entries with c. Now node 0 leads term 3 and gets d. It must not rely on a matchIndex or a reply from term 1.',
    world: {
      ...logsAgree,
      nodes: 5,
      commands: commands(0, 0, 2, 0),
      opening: [
        ...elect(0, 1, 2, 3, 4),
        ...[0, 1].flatMap((command) => write(command, 0, 1)),
        { timeout: 'heartbeat', node: 0 },
        { deliver: [0, 1] },
        { timeout: 'election', node: 2 },
        among(1, 2, 3, 4),
        { put: 2 },
        among(1, 2, 3, 4),
        among(0, 2, 3, 4),
        { timeout: 'election', node: 0 },
        among(0, 2, 3, 4),
      ],
    },
    reaches: 'a node executes two entries',
  },
  {
    situation:
      'Two clients send commands to three nodes, while messages are lost, duplicated and reordered.',
    scenario: {
      ...clients,
      nodes: 3,
      for: '4.5s',
      faults: ['loss:5%@1s+1s', 'duplicate:20%@1s+1s', 'reorder:20%@1s+1s'],
    },
    seeds: 3,
    reaches: 'every node executes an entry',
  },
]

const electCompleteLogs = [
  {
    situation:
      'Node 0 leads term 1, and has committed an entry that node 2 missed. An election timer fires.',
    world: {
      nodes: 3,
      commands: commands(0),
      opening: [...elect(0, 1, 2), ...write(0, 0, 1)],
      bounds: { timeouts: { election: 1 } },
    },
    reaches: 'a node becomes the leader of term 2',
  },
  {
    situation:
      'Node 0 leads term 1, and has committed two entries. Node 2 missed the second. An election timer fires.',
    world: {
      nodes: 3,
      commands: commands(0, 0),
      opening: [...elect(0, 1, 2), ...write(0, 0, 1, 2), ...write(1, 0, 1)],
      bounds: { timeouts: { election: 1 } },
    },
    reaches: 'a node becomes the leader of term 2',
  },
  {
    situation:
      'Node 0 has two entries of term 1 that no one else has. Nodes 1 and 2 have committed one entry of term 2. Node 0 has just learnt of term 2, and an election timer fires.',
    world: {
      nodes: 3,
      commands: commands(0, 0, 1),
      opening: [...longerButOlder, { timeout: 'heartbeat', node: 0 }, { settle: [0, 2] }],
      bounds: { timeouts: { election: 1 } },
    },
    reaches: 'a node becomes the leader of term 3',
  },
  {
    situation:
      'Node 0 has two entries of term 1. Node 2 has one entry of term 2, so its log is shorter but more up to date. Node 1 is down, and an election timer fires.',
    world: {
      nodes: 3,
      commands: commands(0, 0, 1),
      opening: [...longerButOlder, { crash: 1 }],
      bounds: { timeouts: { election: 1 }, restarts: 0 },
    },
    reaches: 'a node becomes the leader of term 3',
  },
  {
    situation: 'Two clients send commands to three nodes. The leader is cut off for a second.',
    scenario: { ...clients, nodes: 3, for: '5s', faults: ['isolate:leader@1s+1s'] },
    seeds: 5,
    reaches: 'an entry of a later leader is executed',
  },
]

const commitCurrentTerm = [
  {
    situation:
      'Node 0 led term 1, and has an entry a that no one else has. Node 2 led term 2, and has an entry b that no one else has. Node 0 has just won term 3 with the vote of node 1. It may get a command c, and an election timer may fire.',
    world: {
      nodes: 3,
      commands: commands(0, 2, 0),
      opening: [
        ...elect(0, 1, 2),
        ...write(0, 0),
        { timeout: 'election', node: 2 },
        { deliver: [2, 0] },
        { deliver: [2, 1] },
        { deliver: [1, 2] },
        ...write(1, 2),
        { timeout: 'election', node: 0 },
        { deliver: [0, 2] },
        { deliver: [0, 1] },
        { deliver: [1, 0] },
        { lose: 'all' },
        { timeout: 'heartbeat', node: 0 },
      ],
      bounds: { timeouts: { election: 1 } },
      only: [{ field: 'role', is: ['follower'], nodes: [1] }],
    },
    reaches: 'a node executes two entries',
  },
]

const surviveCrashes = [
  ...(['instant', 'asynchronous'] as const).flatMap((disk) => {
    const crash = `One node may crash and restart${disk === 'instant' ? '' : ', even before its last record is on the disk'}.`
    return [
      {
        situation: `Three nodes start, and two election timers fire. ${crash}`,
        world: {
          nodes: 3,
          bounds: { timeouts: { election: 2 }, crashes: 1 },
          atMost: { currentTerm: 1 },
          disk,
        },
        reaches: 'a node becomes the leader',
      },
      {
        situation: `Node 0 is the leader of term 1, and gets a command. ${crash}`,
        world: {
          nodes: 3,
          commands: commands(0),
          opening: elect(0, 1, 2),
          bounds: { timeouts: { heartbeat: 1 }, crashes: 1 },
          disk,
        },
        reaches: 'a node executes an entry',
      },
    ]
  }),
  {
    situation: 'Two clients send commands to three nodes. All nodes crash at once, and restart.',
    scenario: { ...clients, nodes: 3, for: '4s', faults: ['crash:all@1s+200ms'] },
    seeds: 3,
    reaches: 'a decision after a restart',
  },
]

const randomFaults = [3, 5].map((nodes) => ({
  situation: `Two clients send commands to ${nodes} nodes, with random crashes, partitions and network faults.`,
  scenario: { ...clients, nodes, for: '6s', chaos: true, properties: [...safety, 'progress'] },
  seeds: 10,
  reaches: 'a decision after a restart',
}))

export const searches = {
  electLeader,
  oneLeaderPerTerm,
  replicate,
  repair,
  electCompleteLogs,
  commitCurrentTerm,
  surviveCrashes,
  randomFaults,
}
