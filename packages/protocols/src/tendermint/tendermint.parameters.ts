import { type Micros, microsPerMillisecond, type ParameterValues } from '@quorate/protocol-api'
import { aboveDefaults, type OfferedLoad } from '@quorate/protocol-api/contract/tuning'

/**
 * Timeouts grow with the round, timeoutX(r) = timeoutX + r × timeoutDelta: so whatever the network's
 * bound is after stabilisation, some round's timeouts exceed it. The defaults suit wide-area networks;
 * where Δ is known, `defaultTendermintParameters` are better.
 */
export const tendermintParameters = {
  timeoutProposeMs: {
    what: 'how long a validator waits for the proposal in round 0 before it prevotes nil (line 21)',
    unit: 'ms',
    initial: 1_000,
    minimum: 1,
    maximum: 3_600_000,
  },
  timeoutPrevoteMs: {
    what: 'how long it waits in round 0 for more prevotes after 2f+1 that disagree (line 35)',
    unit: 'ms',
    initial: 500,
    minimum: 1,
    maximum: 3_600_000,
  },
  timeoutPrecommitMs: {
    what: 'how long it waits in round 0 for more precommits after 2f+1 that disagree (line 48)',
    unit: 'ms',
    initial: 500,
    minimum: 1,
    maximum: 3_600_000,
  },
  timeoutDeltaMs: {
    what: 'increase of the three timeouts with each round of a height',
    unit: 'ms',
    initial: 250,
    minimum: 1,
    maximum: 3_600_000,
  },
  emptyBlockMs: {
    what: 'idle time after which a height begins without requests, and decides an empty block',
    unit: 'ms',
    initial: 60_000,
    minimum: 1,
    maximum: 3_600_000_000,
  },
  statusMs: {
    what: 'time without progress after which a validator sends its status, so that peers retransmit what it lacks',
    unit: 'ms',
    initial: 500,
    minimum: 1,
    maximum: 3_600_000,
  },
  idleStatusMs: {
    what: 'interval at which an idle validator sends its height to its peers',
    unit: 'ms',
    initial: 5_000,
    minimum: 1,
    maximum: 3_600_000_000,
  },
  maxRequestsPerBlock: {
    what: 'maximum number of requests in a valid block',
    unit: 'requests',
    initial: 256,
    minimum: 1,
    maximum: 65_536,
    valuesToTry: [1, 2, 3, 5],
  },
  maxPendingRequests: {
    what: 'a validator refuses requests once it has this many uncommitted',
    unit: 'requests',
    initial: 16_384,
    minimum: 1,
    maximum: 16_777_216,
    valuesToTry: [],
  },
  snapshotBlocks: {
    what: 'number of blocks between snapshots; the next block carries the snapshot’s hash',
    unit: 'blocks',
    initial: 1_000,
    minimum: 1,
    maximum: 1_000_000_000,
    valuesToTry: [1, 2, 3, 5],
  },
  trailingBlocks: {
    what: 'number of blocks kept before a snapshot, for validators that are slightly behind',
    unit: 'blocks',
    initial: 100,
    minimum: 0,
    maximum: 1_000_000_000,
    valuesToTry: [0, 1, 2, 3, 5],
  },
  maxSessions: {
    what: 'maximum number of client sessions; the least recently used expire first',
    unit: 'sessions',
    initial: 10_000,
    minimum: 1,
    maximum: 100_000_000,
    valuesToTry: [],
  },
  heaviestWeight: {
    what: 'voting power of node 0, where every other node has 1; less than a third of the total may be faulty',
    unit: 'votes',
    initial: 1,
    minimum: 1,
    maximum: 1_000,
    valuesToTry: [],
  },
} as const

/** An allowance for verifying and writing the messages of one step. */
const handlingMicros: Micros = 40_000
/** The additional allowance per validator, for its vote. */
const handlingPerNodeMicros: Micros = 250

/**
 * Timeouts for a network with delay bound Δ, so that a silent proposer costs little on a fast network. In
 * round 0 they are below the 2Δ that always suffices, because most messages take much less than Δ. Later
 * rounds have much longer timeouts, which also cover disks that are slower than expected.
 * @param given the user's values: an idle validator must not send its status more often than a stalled one
 */
export function defaultTendermintParameters(
  nodes: number,
  boundMicros: Micros,
  given: { readonly [name: string]: number },
): { readonly [name: string]: number } {
  const handling = handlingMicros + nodes * handlingPerNodeMicros
  const vote = milliseconds(boundMicros / 2 + handling)
  const statusMs = milliseconds(boundMicros / 2 + 2 * handling)
  return {
    timeoutProposeMs: milliseconds(boundMicros + handling),
    timeoutPrevoteMs: vote,
    timeoutPrecommitMs: vote,
    timeoutDeltaMs: vote,
    statusMs: Math.min(statusMs, given.idleStatusMs ?? statusMs),
    ...aboveDefaults(tendermintParameters, {
      idleStatusMs: Math.max(statusMs, given.statusMs ?? 0),
    }),
  }
}

function milliseconds(duration: Micros): number {
  return Math.ceil(duration / microsPerMillisecond)
}

/** @throws RangeError if the timing parameters are inconsistent */
export function checkTendermintParameters({
  statusMs,
  idleStatusMs,
}: ParameterValues<typeof tendermintParameters>): void {
  if (idleStatusMs >= statusMs) return
  throw new RangeError(
    `idleStatusMs is ${idleStatusMs}: it must be at least statusMs, ${statusMs} ms`,
  )
}

/** While one block is decided, the clients of the last one get their replies and send again. */
export function tendermintTuning({ clients, pipelined }: OfferedLoad) {
  return {
    maxRequestsPerBlock: Math.ceil(pipelined / 2),
    ...aboveDefaults(tendermintParameters, {
      maxPendingRequests: 2 * clients,
      maxSessions: 2 * clients,
    }),
  }
}
