import type { CheckWorld, OpeningEvent } from '../../../model/index.ts'
import { membershipWorlds } from './membership.worlds.ts'
import { elected, electedLate, exchanges, firstLeader } from './raft.openings.ts'
import { readWorlds } from './reads.worlds.ts'

const three = { nodes: 3, commands: [] } as const
const write = [{ write: 'a' }] as const
/** Only the first server campaigns. */
const firstCampaigns = [{ field: 'role', is: ['follower'], nodes: [1, 2] }] as const

/**
 * Server 0 led term 1 and server 1 term 2, each elected by server 2 alone, and neither has replicated an
 * entry.
 */
const twoLeaders: readonly OpeningEvent[] = [
  ...elected(0, 2),
  { lose: 'all' },
  { crash: 0 },
  ...electedLate(1, 2),
  { lose: 'all' },
]

/** Figure 3.7 with three servers: the leader of term 1 leads again, in term 3, and its first entry is in flight. */
export const figure37: CheckWorld = {
  name: 'figure 3.7: three leaders before, and three timeouts more',
  ...three,
  parameters: { maxEntriesPerAppend: 1, maxAppendsInFlight: 1 },
  opening: [
    ...twoLeaders,
    { crash: 1 },
    { restart: 0 },
    // This timeout ends leader stickiness.
    { timeout: 'election', node: 0 },
    ...electedLate(0, 2),
    { restart: 1 },
  ],
  bounds: { timeouts: { election: 3 } },
  atMost: { currentTerm: 4 },
}

/** The leader of term 2 sends heartbeats to a server with an entry of term 1 at the same index. */
export const conflictingLogs: CheckWorld = {
  name: 'two leaders before, whose logs conflict, and two heartbeats',
  liveness: true,
  ...three,
  opening: [...twoLeaders, { restart: 0 }],
  bounds: { timeouts: { heartbeat: 2 } },
  atMost: { currentTerm: 2 },
}

/**
 * The leader of term 1 is back with three entries that nobody else has. The leader of term 2 has one, which
 * it sends to all. The longer log is not the more up-to-date one, and the truncated entries end up on no
 * disk.
 */
export const longerLog: CheckWorld = {
  name: 'two leaders before, the first with a longer log, and two election timeouts',
  ...three,
  commands: [
    { write: 'a', node: 0 },
    { write: 'b', node: 0 },
  ],
  opening: [
    ...elected(0, 2),
    { put: 0 },
    { put: 1 },
    { lose: 'all' },
    { crash: 0 },
    ...electedLate(1, 2),
    { restart: 0 },
    // This timeout ends leader stickiness.
    { timeout: 'election', node: 0 },
  ],
  bounds: { timeouts: { election: 2 } },
  atMost: { currentTerm: 3 },
  only: [
    { field: 'role', is: ['follower', 'leader'], nodes: [1] },
    { field: 'role', is: ['follower'], nodes: [2] },
  ],
}

/**
 * Server 0 leads term 3, and led term 1. An acknowledgement from term 1 is still in flight, for an entry that
 * the leader of term 2 has replaced.
 */
export const leaderAgain: CheckWorld = {
  name: 'five servers, a leader for the second time, and an answer from the first',
  nodes: 5,
  opening: [
    { timeout: 'election', node: 0 },
    ...[1, 2, 1, 2].flatMap((voter) => exchanges(0, voter, 1)),
    { deliver: [0, 1] },
    { timeout: 'election', node: 2 },
    { settle: [2, 3, 4], others: 'late' },
    // Two requests for votes, which a leader ignores, and the first entry of term 2.
    ...[1, 2, 3].map((): OpeningEvent => ({ deliver: [2, 0] })),
    // Servers 3, 4 and 0 time out, and server 0 campaigns.
    ...[3, 4, 0, 0].map((node): OpeningEvent => ({ timeout: 'election', node })),
    { settle: [0, 3, 4], others: 'late' },
  ],
}

/** Server 2 has missed a write that is now only in the leader's snapshot. Writing a snapshot takes time. */
const slowSnapshot: CheckWorld = {
  name: 'a snapshot is sent and written, with a crash at any moment',
  liveness: true,
  ...three,
  parameters: { snapshotEntries: 2, trailingEntries: 0, snapshotMs: 1 },
  commands: [{ write: 'a', node: 0 }],
  opening: [...elected(0, 1), { put: 0 }, { settle: [0, 1] }, { timeout: 'snapshot', node: 0 }],
  bounds: { timeouts: { heartbeat: 2, snapshot: 2 }, crashes: 1 },
}

/** Server 2 lacks a write, and the leader may take a second snapshot while it sends the first. */
const snapshotInChunks: CheckWorld = {
  name: 'a snapshot is sent in pieces while the leader takes another',
  ...three,
  parameters: {
    snapshotEntries: 1,
    trailingEntries: 0,
    snapshotChunkBytes: 8,
    maxBytesInFlight: 8,
    maxAppendsInFlight: 1,
  },
  commands: [
    { write: 'a', node: 0 },
    { write: 'b', node: 0 },
  ],
  opening: [...elected(0, 1), { put: 0 }, { settle: [0, 1] }, { timeout: 'heartbeat', node: 0 }],
  bounds: { timeouts: { quorum: 2, heartbeat: 1 } },
}

const batches: CheckWorld = {
  name: 'two servers, batched writes and an address book, one entry applied at a time, a crash',
  nodes: 2,
  parameters: { batchWrites: 1, maxAppliedAtOnce: 1, snapshotEntries: 1 },
  commands: [
    { write: 'a', node: 0 },
    { command: { kind: 'addressBook', book: { version: 1, content: 'addresses' } }, node: 0 },
    { read: true, node: 0 },
  ],
  opening: firstLeader,
  bounds: { timeouts: { batch: 'any', apply: 'any' }, crashes: 1 },
}

/**
 * Every feature at once. It is too large to explore exhaustively, but random walks reach combinations that
 * the smaller worlds lack.
 */
const everything: CheckWorld = {
  name: 'four servers, every kind of request, elections, snapshots and crashes',
  large: true,
  nodes: 4,
  parameters: {
    initialVoters: 3,
    initialLearners: 1,
    snapshotEntries: 2,
    trailingEntries: 0,
    snapshotMs: 1,
    maxEntriesPerAppend: 1,
  },
  commands: [
    { write: 'a' },
    { write: 'b' },
    { write: 'b', client: 1 },
    { read: true },
    { read: true },
    { command: { kind: 'configure', voters: [1, 2, 3], learners: [] } },
    { command: { kind: 'configure', voters: [0, 1], learners: [2] } },
    { command: { kind: 'transfer' } },
  ],
  opening: firstLeader,
  bounds: {
    timeouts: { election: 10, heartbeat: 4, quorum: 2, transfer: 1, reads: 1, snapshot: 'any' },
    crashes: 2,
    duplications: 1,
  },
  disk: 'asynchronous',
}

/** Raft's worlds for the model checker. */
export const raftWorlds: readonly CheckWorld[] = [
  { name: 'an election', ...three, bounds: { timeouts: { election: 1 } } },
  {
    name: 'an election, a write, a crash',
    ...three,
    commands: write,
    bounds: { timeouts: { election: 1 }, crashes: 1 },
  },
  {
    name: 'an election in which one message is lost and one is duplicated',
    ...three,
    bounds: { timeouts: { election: 1 }, losses: 1, duplications: 1 },
  },
  { name: 'two election timeouts', ...three, bounds: { timeouts: { election: 2 } } },
  {
    name: 'an election, a write, a crash, disks that take their time',
    ...three,
    commands: write,
    bounds: { timeouts: { election: 1 }, crashes: 1 },
    disk: 'asynchronous',
  },
  {
    name: 'two election timeouts and a crash, in the first term',
    ...three,
    bounds: { timeouts: { election: 2 }, crashes: 1 },
    atMost: { currentTerm: 1 },
  },
  {
    name: 'the first server stands, a write, a heartbeat',
    ...three,
    commands: write,
    bounds: { timeouts: { election: 1, heartbeat: 1 } },
    only: firstCampaigns,
  },
  conflictingLogs,
  longerLog,
  leaderAgain,
  slowSnapshot,
  { ...figure37, name: 'figure 3.7: a leader replicates an entry of an earlier term', bounds: {} },
  snapshotInChunks,
  batches,
  ...readWorlds,
  ...membershipWorlds,
  everything,
]
