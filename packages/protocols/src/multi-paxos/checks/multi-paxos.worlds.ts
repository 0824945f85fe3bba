import type { CheckWorld, OpeningEvent } from '@quorate/protocol-api'

const one = { nodes: 3, commands: [{ write: 'a' }] } as const
/** These nodes never campaign. */
const neverCampaign = (...nodes: number[]) => [{ field: 'role', is: ['replica'], nodes }] as const

/** Delivers all messages between these nodes. Messages to other nodes are delayed. */
const settled = (...nodes: number[]): OpeningEvent => ({ settle: nodes, others: 'late' })
const timeouts = (...nodes: number[]): OpeningEvent[] =>
  nodes.map((node) => ({ timeout: 'leader', node }))
/** Delivers this many messages from one node to another. */
const passes = (from: number, to: number, times: number): OpeningEvent[] =>
  Array.from({ length: times }, () => ({ deliver: [from, to] }))

/**
 * Node 0 leads for the second time. An acceptance from its first ballot is still in flight, for a slot that
 * has another value by now. So many other messages are in flight that this world is not explored
 * exhaustively.
 */
export const leaderAgain: CheckWorld = {
  name: 'five nodes, a re-elected leader, and a stale reply',
  nodes: 5,
  commands: [
    { write: 'a', node: 0 },
    { write: 'b', node: 2 },
  ],
  opening: [
    ...timeouts(0),
    ...[1, 2].flatMap((acceptor) => [...passes(0, acceptor, 1), ...passes(acceptor, 0, 1)]),
    { put: 0 },
    ...passes(0, 1, 2),
    ...timeouts(2),
    settled(2, 3, 4),
    { put: 1 },
    settled(2, 3, 4),
    // Two nodes stop following node 2, and node 0 learns that it is no longer the leader.
    ...timeouts(3, 4),
    ...passes(2, 0, 3),
    ...timeouts(0, 0),
    settled(0, 3, 4),
  ],
}

/** Node 0 leads, and every node follows it. */
const firstLeader: readonly OpeningEvent[] = [...timeouts(0), { settle: 'all' }]

/** Node 0 has had its first write chosen, and has not notified the others yet. Node 1 asks node 2 for a promise. */
const takeOver: readonly OpeningEvent[] = [
  ...firstLeader,
  { put: 0 },
  { settle: [0, 2] },
  ...timeouts(2, 1, 1),
]

/** Worlds for the model checker: leader changes and writes. */
export const multiPaxosWorlds: readonly CheckWorld[] = [
  {
    name: 'two nodes, two leaders, a write, a crash',
    ...one,
    nodes: 2,
    bounds: { timeouts: { leader: 2 }, crashes: 1 },
  },
  {
    name: 'a leader, a write, a message lost and one repeated',
    ...one,
    bounds: { timeouts: { leader: 1 }, losses: 1, duplications: 1 },
    only: neverCampaign(1, 2),
  },
  {
    name: 'two leaders, one after the other or at once, and a write',
    ...one,
    bounds: { timeouts: { leader: 2 } },
    only: neverCampaign(2),
    atMost: { promised: 4 },
  },
  {
    name: 'a leader, a write, a crash, asynchronous disks',
    ...one,
    bounds: { timeouts: { leader: 1 }, crashes: 1 },
    disk: 'asynchronous',
  },
  {
    name: 'a leader, a write, a heartbeat',
    ...one,
    bounds: { timeouts: { leader: 1, heartbeat: 1 } },
    only: neverCampaign(1, 2),
  },
  {
    name: 'a leader, two writes',
    ...one,
    commands: [
      { write: 'a', node: 0 },
      { write: 'b', node: 0 },
    ],
    bounds: { timeouts: { leader: 1 } },
    only: neverCampaign(1, 2),
  },
  {
    name: 'a snapshot is sent and written, with a crash at any moment',
    liveness: true,
    nodes: 3,
    parameters: { snapshotSlots: 1, trailingSlots: 0, snapshotMs: 1 },
    commands: [{ write: 'a', node: 0 }],
    opening: [
      ...timeouts(0),
      { settle: [0, 1] },
      { put: 0 },
      { settle: [0, 1] },
      { timeout: 'snapshot', node: 0 },
    ],
    bounds: { timeouts: { heartbeat: 1, snapshot: 2 }, crashes: 1 },
    disk: 'asynchronous',
  },
  {
    name: 'two nodes, a write and two reads, a crash',
    nodes: 2,
    commands: [
      { write: 'a', node: 0 },
      { read: true, node: 0 },
      { read: true, node: 0 },
    ],
    opening: firstLeader,
    bounds: { crashes: 1 },
  },
  {
    name: 'two nodes, two writes and two reads, which must be answered',
    nodes: 2,
    parameters: { maxAcceptsInFlight: 1 },
    commands: [
      { write: 'a', node: 0 },
      { write: 'b', node: 0 },
      { read: true, node: 0 },
      { read: true, node: 0 },
    ],
    opening: firstLeader,
    answered: true,
  },
  {
    name: 'a write at a new leader that the old one does not hear, and a read at any node',
    nodes: 3,
    commands: [{ write: 'a', node: 0 }, { write: 'b', node: 1 }, { read: true }],
    opening: takeOver,
    atMost: { promised: 7 },
    only: [{ field: 'leaderAlive', is: [false], nodes: [0] }],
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
      ...timeouts(2, 1, 1),
      settled(1, 2),
    ],
  },
  {
    name: 'a leader restarts from its snapshot and is asked for a read',
    liveness: true,
    nodes: 2,
    parameters: { snapshotSlots: 1, trailingSlots: 0 },
    commands: [{ write: 'a', node: 0 }, { read: true }],
    opening: [...firstLeader, { put: 0 }, { settle: 'all' }],
    bounds: { crashes: 1, timeouts: { leader: 2 } },
  },
  {
    name: 'a candidate lacks slots that are only in a snapshot',
    nodes: 3,
    parameters: { snapshotSlots: 1, trailingSlots: 0 },
    commands: [
      { write: 'a', node: 0 },
      { write: 'b', node: 1 },
      { read: true, node: 1 },
    ],
    opening: [
      ...firstLeader,
      { put: 0 },
      { settle: [0, 2] },
      { timeout: 'heartbeat', node: 0 },
      { settle: [0, 2] },
      ...timeouts(2, 1, 1),
    ],
  },
  {
    name: 'two earlier leaders, with different values for one slot, and a third',
    nodes: 3,
    commands: [
      { write: 'a', node: 0 },
      { write: 'b', node: 1 },
    ],
    opening: [
      ...firstLeader,
      { put: 0 },
      { lose: 'all' },
      { crash: 0 },
      ...timeouts(2, 1, 1),
      { settle: [1, 2] },
      { put: 1 },
      { settle: [1, 2] },
      { restart: 0 },
    ],
    bounds: { timeouts: { leader: 2 } },
  },
  {
    name: 'a snapshot is fetched in chunks while the leader takes another',
    liveness: true,
    nodes: 3,
    parameters: {
      snapshotSlots: 1,
      trailingSlots: 0,
      snapshotPieceBytes: 8,
      maxSnapshotBytesAsked: 8,
    },
    commands: [
      { write: 'a', node: 0 },
      { write: 'b', node: 0 },
      { write: 'c', node: 0 },
    ],
    opening: [
      ...firstLeader,
      { put: 0 },
      { settle: [0, 1] },
      { put: 1 },
      { settle: [0, 1] },
      { timeout: 'heartbeat', node: 0 },
      { settle: [0, 1], others: 'late' },
    ],
    bounds: { timeouts: { catchUp: 2, offer: 1 } },
  },
  {
    name: 'writes and reads, several leaders, snapshots and crashes',
    large: true,
    nodes: 3,
    parameters: { snapshotSlots: 2, trailingSlots: 0, snapshotMs: 1, maxSlotsPerAccept: 1 },
    commands: [
      { write: 'a' },
      { write: 'b' },
      { write: 'b', client: 1 },
      { write: 'c' },
      { read: true },
      { read: true },
    ],
    opening: firstLeader,
    bounds: {
      timeouts: { leader: 8, heartbeat: 3, quorum: 2, catchUp: 2, offer: 1, snapshot: 'any' },
      crashes: 2,
      duplications: 1,
    },
    disk: 'asynchronous',
  },
]
