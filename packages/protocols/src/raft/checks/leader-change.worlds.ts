import type { CheckWorld, OpeningEvent } from '@quorate/protocol-api'
import { elected, electedLate, exchanges } from './raft.openings.ts'

const three = { nodes: 3, commands: [] } as const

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
  name: 'figure 3.7: three earlier leaders, and three timeouts more',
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
  name: 'two earlier leaders, whose logs conflict, and two heartbeats',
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
  name: 'two earlier leaders, the first with a longer log, and two election timeouts',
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
  name: 'five servers, a re-elected leader, and a stale reply',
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
