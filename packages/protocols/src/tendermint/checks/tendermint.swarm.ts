import type { Random } from '@quorate/primitives/random'
import type { SettledSettings } from '@quorate/protocol-api/contract/protocol'

/**
 * Swarm settings for one chaos run. Timeouts are short relative to the network's delays, so that a run of a
 * few seconds sees many rounds; some runs take frequent snapshots. Six validators of which one has two votes
 * tolerate any one of them: two of seven votes.
 */
export function tendermintSwarmSettings(
  random: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  const { network } = { network: random.pick(['lan', 'zones', 'wan']), ...settled }
  const isWan = network === 'wan'
  const { nodes } = { nodes: random.pick([4, 4, 4, 5, 6, 7]), ...settled }
  return {
    nodes,
    network,
    ...(random.bernoulli(0.25) && { synchrony: 'partial:3s' }),
    for: isWan ? '16s' : '6s',
    clients: random.pick([2, 3, 5]),
    thinkTime: isWan ? '1ms' : random.pick(['5ms', '20ms', '50ms']),
    parameters: {
      timeoutProposeMs: isWan ? 400 : random.pick([20, 60]),
      timeoutPrevoteMs: isWan ? 200 : random.pick([10, 30]),
      timeoutPrecommitMs: isWan ? 200 : random.pick([10, 30]),
      timeoutDeltaMs: isWan ? 100 : random.pick([5, 20]),
      statusMs: isWan ? 300 : random.pick([30, 100]),
      idleStatusMs: isWan ? 1_000 : 300,
      maxRequestsPerBlock: random.pick([1, 2, 256]),
      snapshotBlocks: random.pick([3, 20, 1_000]),
      trailingBlocks: random.pick([0, 2, 100]),
      heaviestWeight: nodes === 6 ? random.pick([1, 2]) : 1,
    },
  }
}
