import type { Random } from '@quorate/primitives/random'
import type { SettledSettings } from '@quorate/protocol-api/contract/protocol'

/**
 * Swarm settings for one chaos run: a few rounds on fast and slow networks, with the maximum number of
 * traitors.
 */
export function oralSwarmSettings(
  random: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  return { nodes: random.pick([4, 4, 5, 6, 7, 7, 8]), ...near(random, settled) }
}

export function signedSwarmSettings(
  random: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  return { nodes: random.pick([3, 4, 4, 5, 6, 7]), ...near(random, settled) }
}

function near(
  random: Random,
  settled?: SettledSettings,
): { readonly network: string; readonly for: string } {
  const { network } = { network: random.pick(['lan', 'zones', 'wan']), ...settled }
  // Faults are injected in the first part of a run, which should be about as long as all rounds together.
  return { network, for: network === 'wan' ? '10s' : '200ms' }
}
