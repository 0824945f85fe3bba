import { type Micros, microsPerMillisecond, type ParameterValues } from '@quorate/protocol-api'
import { aboveDefaults, type OfferedLoad } from '@quorate/protocol-api/contract/tuning'

/** The defaults suit wide-area networks. If Δ is known, `defaultPbftParameters` gives better values. */
export const pbftParameters = {
  viewChangeTimeoutMs: {
    what: 'how long a backup waits for a request to execute before it starts a view change; doubles with each further view that executes nothing (§4.5.2)',
    unit: 'ms',
    initial: 2_000,
    minimum: 1,
    maximum: 3_600_000,
  },
  longestTimeoutMs: {
    what: 'upper limit of the doubled view-change timeout',
    unit: 'ms',
    initial: 30_000,
    minimum: 1,
    maximum: 86_400_000,
  },
  statusMs: {
    what: 'interval at which a stalled replica requests retransmission',
    unit: 'ms',
    initial: 200,
    minimum: 0.1,
    maximum: 3_600_000,
  },
  maxBatch: {
    what: 'maximum number of requests in one batch',
    unit: 'requests',
    initial: 256,
    minimum: 1,
    maximum: 65_536,
    valuesToTry: [1, 2, 3, 5],
  },
  maxInFlight: {
    what: 'maximum number of batches proposed but not executed; further requests form larger batches',
    unit: 'batches',
    initial: 2,
    minimum: 1,
    maximum: 65_536,
    valuesToTry: [1],
  },
  checkpointInterval: {
    what: 'number of sequence numbers between checkpoints (§4.3)',
    unit: 'sequence numbers',
    initial: 128,
    minimum: 1,
    maximum: 1_000_000,
    valuesToTry: [1, 2, 3, 5],
  },
  logWindow: {
    what: 'H - h: how far sequence numbers may run ahead of the stable checkpoint; at least two checkpoint intervals avoid stalls (§4.3)',
    unit: 'sequence numbers',
    initial: 256,
    minimum: 1,
    maximum: 4_000_000,
    valuesToTry: [2, 4, 6, 10],
  },
  maxWaiting: {
    what: 'a replica refuses requests once it has this many pending',
    unit: 'requests',
    initial: 16_384,
    minimum: 1,
    maximum: 16_777_216,
    valuesToTry: [],
  },
  statePartBytes: {
    what: 'size of a state transfer part, each of which has its own digest',
    unit: 'bytes',
    initial: 65_536,
    minimum: 1,
    maximum: 16_777_216,
    valuesToTry: [24, 64, 200],
  },
  maxSessions: {
    what: 'maximum number of client sessions; the least recently used expire first',
    unit: 'sessions',
    initial: 10_000,
    minimum: 1,
    maximum: 100_000_000,
    valuesToTry: [],
  },
} as const

/** An allowance for delays other than the network's: queueing under load, disks and retransmission. */
const servingMs = 250
const minStatusMs = 25

/**
 * Timeouts for a network in which no message takes longer than Δ. They leave time to forward a request that
 * the primary missed, and to run the three phases.
 */
export function defaultPbftParameters(
  _nodes: number,
  boundMicros: Micros,
  given: { readonly [name: string]: number },
): {
  readonly viewChangeTimeoutMs: number
  readonly longestTimeoutMs: number
  readonly statusMs: number
} {
  const boundMs = boundMicros / microsPerMillisecond
  const { viewChangeTimeoutMs = Math.ceil(4 * boundMs + servingMs) } = given
  return {
    viewChangeTimeoutMs,
    longestTimeoutMs: Math.max(pbftParameters.longestTimeoutMs.initial, viewChangeTimeoutMs),
    statusMs: Math.ceil(boundMs / 4 + minStatusMs),
  }
}

/** @throws RangeError if no checkpoint fits in the window, or the timing parameters are inconsistent */
export function checkPbftParameters(parameters: ParameterValues<typeof pbftParameters>): void {
  const { checkpointInterval, logWindow, viewChangeTimeoutMs, longestTimeoutMs } = parameters
  if (logWindow < checkpointInterval) {
    throw new RangeError(
      `logWindow is ${logWindow}: it must be at least checkpointInterval, ${checkpointInterval}, or the log fills before a checkpoint is due`,
    )
  }
  if (longestTimeoutMs < viewChangeTimeoutMs) {
    throw new RangeError(
      `longestTimeoutMs is ${longestTimeoutMs}: it must be at least viewChangeTimeoutMs, ${viewChangeTimeoutMs} ms`,
    )
  }
}

/** While some batches are in flight, the clients of another get their replies and send again. */
export function pbftTuning({ clients, pipelined, roundTripMs, queueingMs }: OfferedLoad) {
  return {
    maxBatch: Math.ceil(pipelined / 4),
    ...aboveDefaults(pbftParameters, { maxWaiting: 2 * clients, maxSessions: 2 * clients }),
    // Otherwise the primary would send a batch again while it is still queued on its uplink.
    ...(queueingMs > pbftParameters.statusMs.initial && { statusMs: roundTripMs + queueingMs }),
  }
}
