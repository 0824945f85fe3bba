import { type Micros, microsPerMillisecond } from '@quorate/protocol-api'
import { logParameters } from '../bft-log/log-node.ts'

/** The defaults suit wide-area networks. If Δ is known, `defaultHotStuffParameters` gives better values. */
export const hotStuffParameters = {
  viewTimeoutMs: {
    what: 'the pacemaker’s view timeout; grows by this much for every f + 1 timeouts since the last commit',
    unit: 'ms',
    initial: 1_000,
    minimum: 1,
    maximum: 3_600_000,
  },
  fetchTimeoutMs: {
    what: 'how long a node waits for missing blocks before it asks another peer',
    unit: 'ms',
    initial: 500,
    minimum: 1,
    maximum: 3_600_000,
  },
  maxRequestsPerBlock: logParameters.maxRequestsPerBlock,
  maxPendingRequests: logParameters.maxPendingRequests,
  maxBlocksPerReply: {
    what: 'maximum number of blocks in one catch-up response',
    unit: 'blocks',
    initial: 64,
    minimum: 1,
    maximum: 65_536,
    valuesToTry: [1, 2, 3, 5],
  },
  checkpointBlocks: {
    what: 'number of blocks between checkpoints; the signatures for one must be collected before the next is due',
    unit: 'blocks',
    initial: 256,
    minimum: 4,
    maximum: 1_000_000_000,
    valuesToTry: [4, 5],
  },
  maxSessions: logParameters.maxSessions,
} as const

/** An allowance for verifying and writing the messages of one view, apart from certificates. */
const handlingMicros: Micros = 20_000
/** The additional allowance per node, for its signature in a certificate and its new-view message. */
const handlingPerNodeMicros: Micros = 250

/**
 * Timeouts for a network with delay bound Δ. A view takes 2Δ, for a block and its votes, if all nodes enter
 * it together. They may not, and Δ may not hold, so the timeout grows as views fail.
 */
export function defaultHotStuffParameters(
  nodes: number,
  boundMicros: Micros,
): { readonly viewTimeoutMs: number; readonly fetchTimeoutMs: number } {
  const view = 2 * boundMicros + handlingMicros + nodes * handlingPerNodeMicros
  const viewTimeoutMs = Math.ceil(view / microsPerMillisecond)
  // A node that lacks a block has time to ask two peers before the view ends.
  return { viewTimeoutMs, fetchTimeoutMs: viewTimeoutMs / 2 }
}
