import type { CheckWorld } from '@quorate/protocol-api'
import { exchanges, firstLeader, successor } from './raft.openings.ts'

/** The worst case that the default of `clockDriftPpm` allows: the leader's clock is slow, the others are fast. */
const leaseClocks = { clock: 'global', driftPpm: [-1_000, 1_000, 1_000] } as const

/** ReadIndex and lease reads (§6.4), while the leader changes and servers restart. */
export const readWorlds: readonly CheckWorld[] = [
  {
    name: 'a write, and two reads at a follower',
    nodes: 3,
    parameters: { maxAppendsInFlight: 1 },
    commands: [
      { write: 'a', node: 0 },
      { read: true, node: 1 },
      { read: true, node: 1 },
    ],
    opening: [...firstLeader, { put: 1 }],
  },
  {
    name: 'two reads at any server, which must be answered',
    nodes: 3,
    commands: [{ read: true }, { read: true }],
    opening: [...firstLeader, { timeout: 'heartbeat', node: 0 }, { settle: 'all' }],
    answered: true,
  },
  {
    name: 'two servers, a write and a read, which is asked for again or loses its leader',
    nodes: 2,
    commands: [{ write: 'a', node: 0 }, { read: true }],
    opening: firstLeader,
    bounds: { timeouts: { reads: 1, quorum: 2 } },
  },
  {
    name: 'two servers, a write and two reads at the follower, which asks twice',
    nodes: 2,
    commands: [
      { write: 'a', node: 0 },
      { read: true, node: 1 },
      { read: true, node: 1 },
    ],
    opening: [...firstLeader, { put: 1 }],
    bounds: { timeouts: { reads: 1 } },
    answered: true,
  },
  {
    name: 'two servers, a write, two reads at any server, a crash',
    nodes: 2,
    commands: [{ write: 'a', node: 0 }, { read: true }, { read: true }],
    opening: firstLeader,
    bounds: { crashes: 1 },
  },
  {
    name: 'a write at a new leader, and a read at any server',
    nodes: 3,
    commands: [{ write: 'a', node: 0 }, { write: 'b', node: 1 }, { read: true }],
    opening: [...firstLeader, { put: 0 }, { settle: 'all' }, ...successor(1, 2)],
  },
  {
    name: 'a read at a deposed leader, while a reply to an earlier heartbeat is in flight',
    nodes: 3,
    commands: [
      { write: 'a', node: 1 },
      { read: true, node: 0 },
    ],
    opening: [
      ...firstLeader,
      { timeout: 'heartbeat', node: 0 },
      { deliver: [0, 2] },
      ...successor(1, 2),
    ],
  },
  {
    name: 'a lease read during an election',
    nodes: 3,
    ...leaseClocks,
    commands: [
      { write: 'a', node: 1 },
      { read: 'lease', node: 0 },
    ],
    opening: firstLeader,
    bounds: { timeouts: { election: 3 } },
    only: [{ field: 'role', is: ['follower'], nodes: [2] }],
  },
  {
    name: 'a lease read while a candidate asks a voter that may restart',
    nodes: 3,
    ...leaseClocks,
    commands: [
      { write: 'a', node: 1 },
      { read: 'lease', node: 0 },
    ],
    opening: [
      ...firstLeader,
      { timeout: 'election', node: 1 },
      { timeout: 'heartbeat', node: 0 },
      { settle: [0, 2] },
      { timeout: 'election', node: 1 },
    ],
    bounds: { timeouts: { election: 1 }, crashes: 1 },
    atMost: { currentTerm: 2 },
  },
  {
    name: 'a lease read while heartbeats race with a candidate that has won its pre-vote',
    nodes: 3,
    ...leaseClocks,
    commands: [
      { write: 'a', node: 1 },
      { read: 'lease', node: 0 },
    ],
    opening: [
      ...firstLeader,
      { timeout: 'election', node: 2 },
      { timeout: 'election', node: 1 },
      { timeout: 'election', node: 1 },
      ...exchanges(1, 2, 1),
      { timeout: 'heartbeat', node: 0 },
    ],
    parameters: { maxAppendsInFlight: 1 },
  },
  {
    name: 'a lease read during a leadership transfer',
    nodes: 3,
    ...leaseClocks,
    commands: [
      { command: { kind: 'transfer', to: 1 }, node: 0 },
      { write: 'a', node: 1 },
      { read: 'lease', node: 0 },
    ],
    opening: firstLeader,
    bounds: { timeouts: { transfer: 1 } },
  },
]

export const lateTransferVote: CheckWorld = {
  name: 'a lease read after a leadership transfer, while one of its vote requests is in flight',
  nodes: 3,
  ...leaseClocks,
  commands: [
    { command: { kind: 'transfer', to: 0 }, node: 1 },
    { write: 'a', node: 1 },
    { read: 'lease', node: 0 },
  ],
  opening: [
    { timeout: 'election', node: 1 },
    { settle: 'all' },
    { put: 0 },
    { settle: [0, 1], others: 'late' },
    { timeout: 'election', node: 1 },
    { timeout: 'heartbeat', node: 0 },
    { timeout: 'election', node: 1 },
    { deliver: [1, 0] },
  ],
  only: [
    { field: 'role', is: ['leader'], nodes: [0] },
    { field: 'leaderAlive', is: [false], nodes: [1] },
  ],
  parameters: { maxAppendsInFlight: 1 },
}
