import type { SettledSettings } from '../../../model/protocol.ts'
import type { Random } from '../../../model/random.ts'

/**
 * Swarm settings for one chaos run. In some runs the rounds start too short for the network and have to grow,
 * so that phases fail in every way before one succeeds.
 */
export function dlsSwarmSettings(
  draw: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  const { network } = { network: draw.pick(['lan', 'zones', 'wan']), ...settled }
  const far = network === 'wan'
  const tooShort = draw.bernoulli(0.4)
  return {
    nodes: draw.pick([4, 4, 4, 5, 7]),
    network,
    for: far ? '30s' : '4s',
    ...(draw.bernoulli(0.3) ? { synchrony: far ? 'partial:8s' : 'partial:1s' } : {}),
    parameters: tooShort
      ? { roundMs: far ? 100 : 5, roundGrowthMs: far ? 50 : 3 }
      : { roundMs: far ? 700 : 40, roundGrowthMs: far ? 10 : 1 },
  }
}
