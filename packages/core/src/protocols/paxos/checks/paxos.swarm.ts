import type { SettledSettings } from '../../../model/protocol.ts'
import type { Random } from '../../../model/random.ts'

/**
 * Swarm settings for one chaos run. A decision takes only a few round trips, so faults must strike early:
 * messages are slow or lost from the start, ballot timeouts are short, and proposers compete.
 */
export function paxosSwarmSettings(
  draw: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  const { nodes } = { nodes: draw.pick([3, 3, 4, 5]), ...settled }
  const network = draw.pick(['lan', 'zones', 'wan', 'wan'])
  return {
    nodes,
    network,
    for: '6s',
    clients: draw.pick([2, nodes, nodes]),
    disk: draw.pick(['default', 'default', '20ms', '100ms']),
    faults: [
      ...(draw.bernoulli(0.5) ? [`loss:${draw.pick([10, 30, 50])}%@0s+2s`] : []),
      ...(draw.bernoulli(0.5) ? [`delay:${draw.pick([20, 200])}ms@0s+2s`] : []),
      ...(draw.bernoulli(0.3) ? [`reorder:80%@0s+2s`] : []),
      ...crashes(draw),
    ],
    parameters: {
      proposers: draw.pick([0, 0, 2]),
      backoffMs: draw.pick([1, 10, 50]),
      ballotTimeoutMs: draw.pick([100, 300, 1_000]),
      enquiryMs: draw.pick([100, 1_000]),
    },
  }
}

/** Short crashes of one node or another, early, in some runs. */
function crashes(draw: Random): string[] {
  if (draw.bernoulli(0.4)) return []
  return Array.from({ length: 1 + draw.below(8) }, () => {
    const at = draw.below(1_500)
    return `crash:random@${at}ms+${draw.pick([1, 20, 200])}ms`
  })
}
