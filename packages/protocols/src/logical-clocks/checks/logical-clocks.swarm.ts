import type { Random } from '@quorate/primitives/random'

/** Swarm settings for one chaos run: few or many processes, busy or idle, sending often or rarely. */
export function logicalClocksSwarmSettings(random: Random): {
  readonly [setting: string]: unknown
} {
  return {
    nodes: random.pick([2, 3, 3, 5, 7]),
    network: random.pick(['lan', 'zones', 'wan']),
    for: '2s',
    parameters: {
      paceMs: random.pick([1, 5, 20]),
      sendPercent: random.pick([20, 50, 90]),
    },
  }
}
