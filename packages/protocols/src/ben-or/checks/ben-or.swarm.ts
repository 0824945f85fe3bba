import type { Random } from '@quorate/primitives/random'
import type { SettledSettings } from '@quorate/protocol-api/contract/protocol'

/**
 * Swarm settings for one chaos run: mostly asynchronous. Even numbers of nodes
 * matter: with them more proposals arrive than a decision needs, and half of the nodes is not a majority.
 */
export function benOrSwarmSettings(
  random: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  return { nodes: random.pick([3, 4, 4, 5, 6, 7]), ...settings(random, settled) }
}

/** The same for the Byzantine protocol, in which fewer than one node in five is faulty. */
export function byzantineBenOrSwarmSettings(
  random: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  return { nodes: random.pick([6, 7, 8, 11, 11, 12]), ...settings(random, settled) }
}

function settings(
  random: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  const { network } = { network: random.pick(['lan', 'zones', 'wan']), ...settled }
  // On a wide-area network, an unbounded delay may well outlast the minute that a run has.
  const asynchronous = network !== 'wan' && random.bernoulli(0.8)
  return {
    network,
    ...(asynchronous ? { synchrony: 'async' } : {}),
    for: network === 'wan' ? '4s' : '200ms',
    parameters: { commonCoin: random.bernoulli(0.3) ? 1 : 0, coinSeed: random.below(1_000_000) },
  }
}
