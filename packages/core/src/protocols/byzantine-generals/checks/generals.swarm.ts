import type { SettledSettings } from '../../../model/protocol.ts'
import type { Random } from '../../../model/random.ts'

/**
 * Swarm settings for one chaos run: a few rounds on fast and slow networks, with the maximum number of
 * traitors.
 */
export function oralSwarmSettings(
  draw: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  return { nodes: draw.pick([4, 4, 5, 6, 7, 7, 8]), ...near(draw, settled) }
}

export function signedSwarmSettings(
  draw: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  return { nodes: draw.pick([3, 4, 4, 5, 6, 7]), ...near(draw, settled) }
}

function near(
  draw: Random,
  settled?: SettledSettings,
): { readonly network: string; readonly for: string } {
  const { network } = { network: draw.pick(['lan', 'zones', 'wan']), ...settled }
  // Faults strike in the first part of a run, which is to be about as long as all rounds together.
  return { network, for: network === 'wan' ? '10s' : '200ms' }
}
