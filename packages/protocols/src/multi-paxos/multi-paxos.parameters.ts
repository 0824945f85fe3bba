import type { ParameterValues } from '@quorate/protocol-api'
import { aboveDefaults, type OfferedLoad } from '@quorate/protocol-api/contract/tuning'
import { snapshotMs } from '@quorate/state-machines/inline-snapshots'

/** The defaults suit wide-area networks. Within one data centre, all times can be ten times shorter. */
export const multiPaxosParameters = {
  leaderTimeoutMs: {
    what: 'minimum leader timeout; an acceptor also ignores other candidates for this long after it hears from a leader (Chandra et al. 2007, §5.2)',
    unit: 'ms',
    initial: 1_000,
    minimum: 1,
    maximum: 3_600_000,
  },
  leaderSpreadMs: {
    what: 'random part of the leader timeout, so that replicas rarely campaign together',
    unit: 'ms',
    initial: 1_000,
    minimum: 1,
    maximum: 3_600_000,
  },
  heartbeatMs: {
    what: 'heartbeat interval; should be several times shorter than the leader timeout',
    unit: 'ms',
    initial: 100,
    minimum: 0.1,
    maximum: 3_600_000,
  },
  catchUpMs: {
    what: 'time after which a replica repeats an unanswered catch-up request',
    unit: 'ms',
    initial: 500,
    minimum: 1,
    maximum: 3_600_000,
  },
  window: {
    what: 'a leader refuses writes once this many proposed slots are not yet chosen (Lamport 2001, §3: α)',
    unit: 'slots',
    initial: 16_384,
    minimum: 1,
    maximum: 16_777_216,
    valuesToTry: [1, 2, 3, 5],
  },
  maxSlotsPerAccept: {
    what: 'maximum number of slots in one phase 2 message',
    unit: 'slots',
    initial: 256,
    minimum: 1,
    maximum: 65_536,
    valuesToTry: [1, 2, 3, 5],
  },
  maxBytesPerAccept: {
    what: 'no further value is added to a phase 2 message once it holds this many bytes',
    unit: 'bytes',
    initial: 131_072,
    minimum: 1,
    maximum: 16_777_216,
    valuesToTry: [24, 64, 200],
  },
  maxAcceptsInFlight: {
    what: 'maximum number of phase 2 messages in flight; further values are batched',
    unit: 'messages',
    initial: 16,
    minimum: 1,
    maximum: 65_536,
    valuesToTry: [1, 2, 3, 5],
  },
  maxSlotsAsked: {
    what: 'maximum number of slots in one catch-up request',
    unit: 'slots',
    initial: 4_096,
    minimum: 1,
    maximum: 16_777_216,
    valuesToTry: [1, 2, 3, 5],
  },
  maxPendingReads: {
    what: 'a leader refuses reads once it has this many pending',
    unit: 'reads',
    initial: 16_384,
    minimum: 1,
    maximum: 16_777_216,
    valuesToTry: [],
  },
  snapshotSlots: {
    what: 'number of executed slots between snapshots',
    unit: 'slots',
    initial: 10_000,
    minimum: 1,
    maximum: 1_000_000_000,
    valuesToTry: [1, 2, 3, 5],
  },
  snapshotMs,
  trailingSlots: {
    what: 'number of slots kept in the log before a snapshot, for replicas that are slightly behind',
    unit: 'slots',
    initial: 1_000,
    minimum: 0,
    maximum: 1_000_000_000,
    valuesToTry: [0, 1, 2, 3, 5],
  },
  snapshotPieceBytes: {
    what: 'size of a snapshot chunk',
    unit: 'bytes',
    initial: 65_536,
    minimum: 1,
    maximum: 16_777_216,
    valuesToTry: [24, 64, 200],
  },
  maxSnapshotBytesAsked: {
    what: 'number of snapshot bytes requested at once',
    unit: 'bytes',
    initial: 1_048_576,
    minimum: 1,
    maximum: 1_073_741_824,
    valuesToTry: [24, 64, 200],
  },
  maxSessions: {
    what: 'maximum number of client sessions; must exceed the number of clients active during any one request',
    unit: 'sessions',
    initial: 10_000,
    minimum: 1,
    maximum: 100_000_000,
    valuesToTry: [],
  },
} as const

/** @throws RangeError if the timing parameters are inconsistent */
export function checkMultiPaxosParameters({
  leaderTimeoutMs,
  heartbeatMs,
}: ParameterValues<typeof multiPaxosParameters>): void {
  if (heartbeatMs < leaderTimeoutMs) return
  throw new RangeError(
    `heartbeatMs is ${heartbeatMs}: it must be less than leaderTimeoutMs, ${leaderTimeoutMs} ms`,
  )
}

/** Spreads the writes in flight over the phase 2 messages in flight, and lifts the limits above them. */
export function multiPaxosTuning(load: OfferedLoad) {
  const { clients, pipelined, requestBytes, roundTripMs, queueingMs } = load
  const maxSlotsPerAccept = Math.ceil(pipelined / 8)
  return {
    maxSlotsPerAccept,
    ...aboveDefaults(multiPaxosParameters, {
      maxBytesPerAccept: maxSlotsPerAccept * 2 * requestBytes,
      window: clients,
      maxPendingReads: clients,
      trailingSlots: 2 * clients,
      maxSessions: clients,
      leaderTimeoutMs: 2 * (roundTripMs + queueingMs),
      leaderSpreadMs: 2 * (roundTripMs + queueingMs),
    }),
  }
}
