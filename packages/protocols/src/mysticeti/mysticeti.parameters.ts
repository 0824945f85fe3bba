import { type Micros, microsPerMillisecond } from '@quorate/protocol-api'
import { logParameters } from '../bft-log/log-node.ts'

/** The defaults suit wide-area networks. If Δ is known, `defaultMysticetiParameters` gives better values. */
export const mysticetiParameters = {
  leaderTimeoutMs: {
    what: 'how long a node waits for a leader’s block and its votes; grows by this much for every n + 3 rounds since the last committed leader',
    unit: 'ms',
    initial: 500,
    minimum: 1,
    maximum: 3_600_000,
  },
  fetchTimeoutMs: {
    what: 'how long a node waits for missing blocks before it asks again',
    unit: 'ms',
    initial: 500,
    minimum: 1,
    maximum: 3_600_000,
  },
  gcDepth: {
    what: 'a committed leader outputs only the blocks of this many rounds before its own; must be the same on all nodes',
    unit: 'rounds',
    initial: 50,
    minimum: 2,
    maximum: 1_000_000,
    valuesToTry: [],
  },
  checkpointRounds: {
    what: 'number of rounds between checkpoints; must be the same on all nodes',
    unit: 'rounds',
    initial: 256,
    minimum: 4,
    maximum: 1_000_000_000,
    valuesToTry: [4, 5],
  },
  maxRoundsPerReply: {
    what: 'maximum number of rounds in one catch-up response',
    unit: 'rounds',
    initial: 32,
    minimum: 4,
    maximum: 1_024,
    valuesToTry: [4, 5],
  },
  ...logParameters,
} as const

/** An allowance for verifying and writing the blocks of one round. */
const handlingMicros: Micros = 20_000
const handlingPerNodeMicros: Micros = 250

/**
 * Timeouts for a network with delay bound Δ. Starfish waits 2Δ for a leader, and pushes every block's history along
 * with it. Here a node fetches what it lacks, which can take longer; if that prevents commits, the timeout grows.
 */
export function defaultMysticetiParameters(
  nodes: number,
  boundMicros: Micros,
): { readonly leaderTimeoutMs: number; readonly fetchTimeoutMs: number } {
  const timeoutMicros = 2 * boundMicros + handlingMicros + nodes * handlingPerNodeMicros
  const timeoutMs = Math.ceil(timeoutMicros / microsPerMillisecond)
  return { leaderTimeoutMs: timeoutMs, fetchTimeoutMs: timeoutMs }
}
