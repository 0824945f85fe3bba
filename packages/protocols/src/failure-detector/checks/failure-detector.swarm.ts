import type { Random } from '@quorate/primitives/random'

/**
 * Swarm settings for one chaos run. In many runs the initial timeout is too short and has to grow. Enough
 * time remains after the faults to check the detector's eventual properties.
 */
export function detectorSwarmSettings(random: Random): { readonly [setting: string]: unknown } {
  return {
    nodes: random.pick([2, 3, 4, 5, 7]),
    network: random.pick(['lan', 'zones', 'wan']),
    ...(random.bernoulli(0.3) ? { synchrony: 'partial:6s' } : {}),
    for: '20s',
    parameters: {
      tickMs: random.pick([10, 20, 40]),
      timeoutTicks: random.pick([1, 3, 8, 30]),
    },
  }
}

/** The same for a synchronous network, whose bound determines the timeout. */
export function perfectDetectorSwarmSettings(random: Random): {
  readonly [setting: string]: unknown
} {
  return {
    nodes: random.pick([2, 3, 4, 5, 7]),
    network: random.pick(['lan', 'zones', 'wan']),
    for: '20s',
  }
}
