import type { Random } from '@quorate/primitives/random'
import type { SettledSettings } from '@quorate/protocol-api/contract/protocol'

/** Attacks for a miner with little hash power. Every property must still hold. */
const attacks = [
  'selfish-mining',
  'double-spend',
  'eclipse',
  'block-withholding',
  'time-warp',
  'mutated-blocks',
  'malleated-transactions',
  'invalid-blocks',
] as const

/**
 * Swarm settings for one chaos run: few nodes and quick blocks for many forks, with payments, on links
 * that are slow or fast relative to the block interval. Payments are final after 20 confirmations, so
 * that outages may last for some intervals. One run in four is long, on the rules of regtest, where
 * coinbases mature late and the subsidy halves early. In some runs the last node attacks, with a tenth of the hash
 * power.
 */
export function nakamotoSwarmSettings(
  random: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  const targetSpacingSeconds = random.pick([5, 10, 30])
  const { nodes } = { nodes: random.pick([3, 4, 6, 8]), ...settled }
  const isRegtest = random.bernoulli(0.25)
  const settings = {
    nodes,
    network: random.pick(['lan', 'wan', 'bitcoin']),
    for: `${(isRegtest ? 200 : 120) * targetSpacingSeconds}s`,
    workload: 'payments',
    clients: random.pick([1, 2, 3]),
    parameters: {
      chain: isRegtest ? 1 : 0,
      targetSpacingSeconds,
      blockBytes: 0,
      compactBlockBytes: 0,
      confirmations: 20,
      timewarpGraceSeconds: random.pick([-1, 0]),
    },
  }
  // The honest nodes must keep a majority.
  if (nodes < 3 || !random.bernoulli(0.5)) return settings
  const honest = Array.from({ length: nodes - 1 }, () => 9)
  return {
    ...settings,
    byzantine: [`${nodes - 1}=${random.pick(attacks)}`],
    hashPower: [...honest, nodes - 1],
    parameters: { ...settings.parameters, attackGamma: 0.5, attackConfirmations: 2 },
  }
}
