import type { Protocol } from '@quorate/protocol-api'

/**
 * Whether the protocol's clients are protected from a lying node. In a log, a lying node can make up requests unless
 * clients sign theirs, and mislead a client that accepts f matching replies or fewer. No protocol can prevent that.
 */
export function clientsTolerateLies(
  { shape, clients, resilience }: Protocol,
  nodes: number,
): boolean {
  if (shape !== 'log') return true
  return clients?.signs === true && clients.matchingReplies(nodes) > resilience.maximumFaulty(nodes)
}
