import type { Random } from '@quorate/primitives/random'
import type { SettledSettings } from '@quorate/protocol-api/contract/protocol'

/**
 * Swarm settings for one chaos run. With a short leader timeout, many slots need the indirect rule. With a small
 * `gcDepth` and frequent checkpoints, late blocks are dropped and a node that was away needs a state transfer.
 */
export function mysticetiSwarmSettings(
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
    thinkTime: isWan ? '1ms' : random.pick(['50ms', '150ms']),
    parameters: {
      leaderTimeoutMs: isWan ? random.pick([20, 400]) : random.pick([1, 10, 50]),
      fetchTimeoutMs: isWan ? 300 : 30,
      gcDepth: random.pick([3, 10, 50]),
      checkpointRounds: random.pick([8, 50, 1_000]),
      maxRoundsPerReply: random.pick([4, 32]),
      maxRequestsPerBlock: random.pick([1, 2, 256]),
    },
  }
}
