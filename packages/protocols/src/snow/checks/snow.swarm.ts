import type { Random } from '@quorate/primitives/random'
import type { SettledSettings } from '@quorate/protocol-api/contract/protocol'

type Settings = { readonly [setting: string]: unknown }

const generalStrategies = ['silent', 'delayed:50ms', 'twins:1s', 'corrupting:30%']

/** In most runs node 0 is Byzantine, with a tenth of the stake. With more, runs would take very long. */
function stakeholders(random: Random, nodes: number, attacks: readonly string[]): Settings {
  const others = Array.from({ length: nodes - 1 }, () => random.pick([9, 9, 18, 27]))
  const first = Math.max(1, others.reduce((sum, stake) => sum + stake, 0) / 9)
  const strategy = random.pick([...generalStrategies, ...attacks, ...attacks])
  const isAttacked = random.bernoulli(0.7) && nodes > 1
  return { nodes, stakes: [first, ...others], byzantine: isAttacked ? [`0=${strategy}`] : [] }
}

export function snowballSwarmSettings(random: Random, settled?: SettledSettings): Settings {
  const drawn = { nodes: random.pick([5, 10, 20]), network: random.pick(['zones', 'wan']) }
  const { nodes, network } = { ...drawn, ...settled }
  return {
    ...stakeholders(random, nodes, ['splits']),
    network,
    // The faults must come before the decision, which takes some dozens of round trips.
    for: network === 'wan' ? '15s' : '300ms',
    parameters: {
      rule: random.pick([1, 2]),
      alphaPreference: random.pick([11, 15]),
      beta: random.pick([15, 20]),
    },
  }
}

export function snowmanSwarmSettings(random: Random, settled?: SettledSettings): Settings {
  const { nodes } = { nodes: random.pick([4, 5, 7]), ...settled }
  const slotMs = random.pick([500, 2_000])
  return {
    ...stakeholders(random, nodes, ['equivocates', 'proposes-out-of-turn']),
    network: random.pick(['zones', 'wan', 'wan']),
    for: `${30 * slotMs}ms`,
    clients: random.pick([1, 3]),
    awaits: random.pick(['included', 'final', 'final']),
    parameters: { slotMs, alphaPreference: random.pick([11, 15]), beta: random.pick([10, 15]) },
  }
}
