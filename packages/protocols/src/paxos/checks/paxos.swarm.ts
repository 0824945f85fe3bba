import type { Random } from '@quorate/primitives/random'
import type { SettledSettings } from '@quorate/protocol-api/contract/protocol'

/**
 * Swarm settings for one chaos run. A decision takes only a few round trips, so faults must come early:
 * messages are slow or lost from the start, ballot timeouts are short, and proposers compete.
 */
export function paxosSwarmSettings(
  random: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  const { nodes } = { nodes: random.pick([3, 3, 4, 5]), ...settled }
  const network = random.pick(['lan', 'zones', 'wan', 'wan'])
  return {
    nodes,
    network,
    for: '6s',
    clients: random.pick([2, nodes, nodes]),
    disk: random.pick(['default', 'default', '20ms', '100ms']),
    faults: [
      ...(random.bernoulli(0.5) ? [`loss:${random.pick([10, 30, 50])}%@0s+2s`] : []),
      ...(random.bernoulli(0.5) ? [`delay:${random.pick([20, 200])}ms@0s+2s`] : []),
      ...(random.bernoulli(0.3) ? [`reorder:80%@0s+2s`] : []),
      ...crashes(random),
    ],
    parameters: {
      proposers: random.pick([0, 0, 2]),
      backoffMs: random.pick([1, 10, 50]),
      ballotTimeoutMs: random.pick([100, 300, 1_000]),
      enquiryMs: random.pick([100, 1_000]),
    },
  }
}

/** Short crashes of one node or another, early, in some runs. */
function crashes(random: Random): string[] {
  if (random.bernoulli(0.4)) return []
  return Array.from({ length: 1 + random.below(8) }, () => {
    const at = random.below(1_500)
    return `crash:random@${at}ms+${random.pick([1, 20, 200])}ms`
  })
}
