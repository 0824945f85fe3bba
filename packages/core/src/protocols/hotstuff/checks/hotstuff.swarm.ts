import type { SettledSettings } from '../../../model/protocol.ts'
import type { Random } from '../../../model/random.ts'

/**
 * Swarm settings for one chaos run. In some runs the view timeout is short for the network, so that many
 * views fail. Some take frequent checkpoints, so that a node that was away needs a state transfer.
 */
export function hotStuffSwarmSettings(
  draw: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  const { network } = { network: draw.pick(['lan', 'zones', 'wan']), ...settled }
  const far = network === 'wan'
  return {
    nodes: draw.pick([4, 4, 4, 5, 7]),
    network,
    for: far ? '16s' : '6s',
    clients: draw.pick([2, 3, 5]),
    thinkTime: far ? '1ms' : draw.pick(['2ms', '20ms', '50ms']),
    parameters: {
      viewTimeoutMs: far ? draw.pick([300, 600]) : draw.pick([10, 50, 150]),
      fetchTimeoutMs: far ? 300 : 30,
      maxRequestsPerBlock: draw.pick([1, 2, 256]),
      maxBlocksPerReply: draw.pick([1, 4, 64]),
      checkpointBlocks: draw.pick([5, 50, 1_000]),
    },
  }
}
