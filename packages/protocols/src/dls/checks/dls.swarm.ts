import type { Random } from '@quorate/primitives/random'
import type { SettledSettings } from '@quorate/protocol-api/contract/protocol'

/**
 * Swarm settings for one chaos run. In some runs the rounds start too short for the network and have to grow,
 * so that phases fail in every way before one succeeds.
 */
export function dlsSwarmSettings(
  random: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  const { network } = { network: random.pick(['lan', 'zones', 'wan']), ...settled }
  const isWan = network === 'wan'
  const tooShort = random.bernoulli(0.4)
  return {
    nodes: random.pick([4, 4, 4, 5, 7]),
    network,
    for: isWan ? '30s' : '4s',
    ...(random.bernoulli(0.3) ? { synchrony: isWan ? 'partial:8s' : 'partial:1s' } : {}),
    parameters: tooShort
      ? { roundMs: isWan ? 100 : 5, roundGrowthMs: isWan ? 50 : 3 }
      : { roundMs: isWan ? 700 : 40, roundGrowthMs: isWan ? 10 : 1 },
  }
}
