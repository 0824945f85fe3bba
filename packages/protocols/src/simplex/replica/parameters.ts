import { type Micros, microsPerMillisecond } from '@quorate/protocol-api'
import { logParameters } from '../../bft-log/log-node.ts'

/** The defaults suit wide-area networks. If the network's bound is known, `defaultDelta` gives a better Δ. */
export const replicaParameters = {
  deltaMs: {
    what: 'Δ, the assumed bound on the time to write, send and verify a message; timeouts are multiples of it',
    unit: 'ms',
    initial: 400,
    minimum: 1,
    maximum: 3_600_000,
  },
  maxViewsPerReply: {
    what: 'maximum number of views whose blocks or certificates are sent in one catch-up response',
    unit: 'views',
    initial: 64,
    minimum: 1,
    maximum: 65_536,
    valuesToTry: [1, 2, 3, 5],
  },
  checkpointBlocks: {
    what: 'number of blocks between checkpoints',
    unit: 'blocks',
    initial: 256,
    minimum: 4,
    maximum: 1_000_000_000,
    valuesToTry: [4, 5],
  },
  ...logParameters,
} as const

/** An allowance for writing a message to disk and verifying it. */
const handlingMicros: Micros = 10_000
/** The additional allowance per node, because every node sends to every other. */
const handlingPerNodeMicros: Micros = 250

/** Δ for a network with this bound on message delay. */
export function defaultDelta(nodes: number, boundMicros: Micros): { readonly deltaMs: number } {
  const micros = boundMicros + handlingMicros + nodes * handlingPerNodeMicros
  return { deltaMs: Math.ceil(micros / microsPerMillisecond) }
}
