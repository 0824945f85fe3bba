import type { ParameterValues } from '@quorate/protocol-api'
import { aboveDefaults, type OfferedLoad } from '@quorate/protocol-api/contract/tuning'
import { snapshotMs } from '@quorate/state-machines/inline-snapshots'

/**
 * The defaults suit wide-area networks: a round trip between ten cities takes up to 0.3 s, and the broadcast
 * time must be well below the election timeout (§3.9). Within one data centre, the timeouts can be ten times
 * shorter.
 */
export const raftParameters = {
  electionTimeoutMs: {
    what: 'minimum election timeout; a follower also ignores candidates for this long after it hears from a leader',
    unit: 'ms',
    initial: 1_000,
    minimum: 1,
    maximum: 3_600_000,
  },
  electionSpreadMs: {
    what: 'random part of the election timeout, so that servers rarely time out together (§3.4)',
    unit: 'ms',
    initial: 1_000,
    minimum: 1,
    maximum: 3_600_000,
  },
  heartbeatMs: {
    what: 'heartbeat interval; should be several times shorter than the election timeout',
    unit: 'ms',
    initial: 100,
    minimum: 0.1,
    maximum: 3_600_000,
  },
  maxEntriesPerAppend: {
    what: 'maximum number of entries in one AppendEntries',
    unit: 'entries',
    initial: 256,
    minimum: 1,
    maximum: 65_536,
    valuesToTry: [1, 2, 3, 5],
  },
  maxBytesPerAppend: {
    what: 'no further entry is added to an AppendEntries once it holds this many bytes',
    unit: 'bytes',
    initial: 131_072,
    minimum: 1,
    maximum: 16_777_216,
    valuesToTry: [24, 64, 200],
  },
  maxAppendsInFlight: {
    what: 'inflight window: maximum unacknowledged AppendEntries per follower; further entries are batched',
    unit: 'messages',
    initial: 16,
    minimum: 1,
    maximum: 65_536,
    valuesToTry: [1, 2, 3, 5],
  },
  batchWrites: {
    what: '1: send writes that arrive together in one AppendEntries (§10.2.2); 0: send each write at once',
    unit: 'of 0 and 1',
    initial: 0,
    minimum: 0,
    maximum: 1,
  },
  maxBytesInFlight: {
    what: 'inflight window: maximum unacknowledged bytes of entries or of a snapshot per follower',
    unit: 'bytes',
    initial: 1_048_576,
    minimum: 1,
    maximum: 1_073_741_824,
    valuesToTry: [24, 64, 200],
  },
  maxUncommittedEntries: {
    what: 'a leader refuses writes once it has this many uncommitted entries',
    unit: 'entries',
    initial: 16_384,
    minimum: 1,
    maximum: 16_777_216,
    valuesToTry: [],
  },
  maxAppliedAtOnce: {
    what: 'maximum number of entries that a server applies before it handles messages and timers again',
    unit: 'entries',
    initial: 1_000_000_000,
    minimum: 1,
    maximum: 1_000_000_000,
    valuesToTry: [1, 2, 3, 5],
  },
  maxPendingReads: {
    what: 'a server refuses reads once it has this many pending',
    unit: 'reads',
    initial: 16_384,
    minimum: 1,
    maximum: 16_777_216,
    valuesToTry: [],
  },
  snapshotEntries: {
    what: 'number of applied entries between snapshots',
    unit: 'entries',
    initial: 10_000,
    minimum: 1,
    maximum: 1_000_000_000,
    valuesToTry: [1, 2, 3, 5],
  },
  snapshotMs,
  trailingEntries: {
    what: 'number of entries kept in the log before a snapshot, for followers that are slightly behind',
    unit: 'entries',
    initial: 1_000,
    minimum: 0,
    maximum: 1_000_000_000,
    valuesToTry: [0, 1, 2, 3, 5],
  },
  snapshotChunkBytes: {
    what: 'size of an InstallSnapshot chunk',
    unit: 'bytes',
    initial: 65_536,
    minimum: 1,
    maximum: 16_777_216,
    valuesToTry: [24, 64, 200],
  },
  maxSessions: {
    what: 'maximum number of client sessions; must exceed the number of clients active during any one request (§6.3)',
    unit: 'sessions',
    initial: 10_000,
    minimum: 1,
    maximum: 100_000_000,
    valuesToTry: [],
  },
  clockDriftPpm: {
    what: 'maximum clock drift, which lease reads depend on (§6.4.1)',
    unit: 'parts in a million',
    initial: 1_000,
    minimum: 0,
    maximum: 500_000,
  },
  initialVoters: {
    what: 'number of initial voters, starting from node 0; 0 for all nodes',
    unit: 'nodes',
    initial: 0,
    minimum: 0,
    maximum: 1_000_000,
    valuesToTry: [],
  },
  initialLearners: {
    what: 'number of initial learners, which follow the voters; the remaining nodes start as non-members',
    unit: 'nodes',
    initial: 0,
    minimum: 0,
    maximum: 1_000_000,
    valuesToTry: [],
  },
} as const

/** @throws RangeError if the timing parameters are inconsistent */
export function checkRaftParameters({
  electionTimeoutMs,
  heartbeatMs,
}: ParameterValues<typeof raftParameters>): void {
  if (heartbeatMs < electionTimeoutMs) return
  throw new RangeError(
    `heartbeatMs is ${heartbeatMs}: it must be less than electionTimeoutMs, ${electionTimeoutMs} ms`,
  )
}

/** Spreads the writes in flight over the messages of the inflight window, and lifts the limits above them. */
export function raftTuning(load: OfferedLoad) {
  const { clients, pipelined, perSecond, requestBytes, roundTripMs, queueingMs } = load
  // With a majority nearby, far more entries are on their way to a distant follower than there are clients.
  const inFlight = Math.max(clients, Math.ceil((perSecond * roundTripMs) / 1_500))
  const maxEntriesPerAppend = Math.ceil((inFlight * pipelined) / clients / 8)
  const entryBytes = 2 * requestBytes
  return {
    maxEntriesPerAppend,
    ...aboveDefaults(raftParameters, {
      maxBytesPerAppend: maxEntriesPerAppend * entryBytes,
      maxBytesInFlight: 2 * inFlight * entryBytes,
      maxUncommittedEntries: clients,
      maxPendingReads: clients,
      trailingEntries: 2 * inFlight,
      maxSessions: clients,
      electionTimeoutMs: 2 * (roundTripMs + queueingMs),
      electionSpreadMs: 2 * (roundTripMs + queueingMs),
    }),
  }
}
