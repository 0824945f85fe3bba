import type { Random } from '@quorate/primitives/random'
import type { SettledSettings } from '@quorate/protocol-api/contract/protocol'

/**
 * Swarm settings for one chaos run. In some runs the view timeout is short for the network, so that many
 * views fail. Some take frequent checkpoints, so that a node that was away needs a state transfer.
 */
export function hotStuffSwarmSettings(
  random: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  const { network } = { network: random.pick(['lan', 'zones', 'wan']), ...settled }
  const isWan = network === 'wan'
  return {
    nodes: random.pick([4, 4, 4, 5, 7]),
    network,
    for: isWan ? '16s' : '6s',
    clients: random.pick([2, 3, 5]),
    thinkTime: isWan ? '1ms' : random.pick(['2ms', '20ms', '50ms']),
    parameters: {
      viewTimeoutMs: isWan ? random.pick([300, 600]) : random.pick([10, 50, 150]),
      fetchTimeoutMs: isWan ? 300 : 30,
      maxRequestsPerBlock: random.pick([1, 2, 256]),
      maxBlocksPerReply: random.pick([1, 4, 64]),
      checkpointBlocks: random.pick([5, 50, 1_000]),
    },
  }
}
