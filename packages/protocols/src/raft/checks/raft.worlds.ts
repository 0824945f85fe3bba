import type { CheckWorld } from '@quorate/protocol-api'
import { conflictingLogs, figure37, leaderAgain, longerLog } from './leader-change.worlds.ts'
import { membershipWorlds } from './membership.worlds.ts'
import { elected, firstLeader } from './raft.openings.ts'
import { lateTransferVote, readWorlds } from './reads.worlds.ts'

const three = { nodes: 3, commands: [] } as const
const write = [{ write: 'a' }] as const
/** Only the first server campaigns. */
const firstCampaigns = [{ field: 'role', is: ['follower'], nodes: [1, 2] }] as const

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
  name: 'a snapshot is sent in chunks while the leader takes another',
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
    name: 'an election, a write, a crash, asynchronous disks',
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
    name: 'the first server campaigns, a write, a heartbeat',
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
  // `--world` takes a number, so new worlds come last.
  lateTransferVote,
]
