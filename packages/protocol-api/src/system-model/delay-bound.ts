import type { Protocol } from '../contract/protocol.ts'

/** Whether a protocol assumes that every message arrives within Δ. A chain assumes only that blocks are far apart. */
export function hasDelayBound({
  synchrony,
  shape,
}: Partial<Pick<Protocol, 'synchrony' | 'shape'>>) {
  return synchrony === 'synchronous' && shape !== 'chain'
}
