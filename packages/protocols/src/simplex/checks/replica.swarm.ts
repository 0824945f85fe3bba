import type { Protocol } from '@quorate/protocol-api'

/**
 * Swarm settings for one chaos run. In some runs Δ is short for the network, so that many views time out.
 * Some take frequent checkpoints, so that a node that was away needs a state transfer.
 * @param sizes the numbers of nodes to draw from
 */
export function replicaSwarmSettings(
  sizes: readonly number[],
): NonNullable<Protocol['swarmSettings']> {
  return (random, settled) => {
    const { network } = { network: random.pick(['lan', 'zones', 'wan']), ...settled }
    const isWan = network === 'wan'
    return {
      nodes: random.pick(sizes),
      network,
      for: isWan ? '12s' : '4s',
      clients: random.pick([2, 3]),
      thinkTime: isWan ? '1ms' : random.pick(['30ms', '60ms']),
      parameters: {
        deltaMs: isWan ? random.pick([50, 200]) : random.pick([2, 15, 40]),
        maxRequestsPerBlock: random.pick([1, 2, 256]),
        maxViewsPerReply: random.pick([1, 4, 64]),
        checkpointBlocks: random.pick([5, 50, 1_000]),
      },
    }
  }
}
