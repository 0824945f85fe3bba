import type { Random } from '@quorate/primitives/random'
import type { SettledSettings } from '@quorate/protocol-api/contract/protocol'
import { praosAttacks } from './praos.attacks.ts'

const strategies = [
  'silent',
  'delayed:2s',
  'twins:10s',
  'corrupting:30%',
  ...praosAttacks.filter(({ inChaos }) => inChaos).map(({ name }) => name),
]

/**
 * Quick blocks for many forks, short epochs and key periods, and a k that lets outages last for some blocks.
 * In most runs node 0 is Byzantine. It has a fifth of the stake at most: nearer to a half, blocks as deep as
 * this k are really undone.
 */
export function praosSwarmSettings(
  random: Random,
  settled?: SettledSettings,
): { readonly [setting: string]: unknown } {
  const { nodes } = { nodes: random.pick([3, 4, 6, 10]), ...settled }
  const f = random.pick([0.1, 0.25, 0.5])
  const others = Array.from({ length: nodes - 1 }, () => random.pick([4, 4, 8, 20]))
  const first = Math.max(1, others.reduce((sum, stake) => sum + stake, 0) / 4)
  const isAttacked = random.bernoulli(0.7) && nodes > 2
  const strategy = random.pick(strategies)
  return {
    nodes,
    network: random.pick(['lan', 'wan']),
    for: `${160 / f}s`,
    stakes: [first, ...others],
    byzantine: isAttacked ? [`0=${strategy}`] : [],
    clients: random.pick([1, 2, 3]),
    awaits: random.pick(['included', 'final']),
    parameters: {
      activeSlotCoefficient: f,
      k: 30,
      epochSlots: random.pick([50, 300]) / f,
      keyPeriodSlots: random.pick([1, 50]),
      attackDepth: random.pick([1, 3]),
    },
  }
}
