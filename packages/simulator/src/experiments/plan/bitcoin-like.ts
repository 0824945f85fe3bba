import type { Protocol } from '@quorate/protocol-api'

/**
 * Whether a chain runs as Bitcoin does: by gossip on a sparse graph, and without CPU costs. Validators with
 * stake know each other, and sign.
 */
export function isBitcoinLike({ shape, family }: Protocol): boolean {
  return shape === 'chain' && family !== 'proof-of-stake'
}
