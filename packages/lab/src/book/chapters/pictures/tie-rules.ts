import { plainCalibration } from '@quorate/incentives/attacks/calibration'
import { Study } from '@quorate/incentives/attacks/study'
import { type Threshold, thresholdOf } from '@quorate/incentives/attacks/thresholds'
import type { Block } from '@quorate/user-chains/block'
import type { ChainDeclaration } from '@quorate/user-chains/declaration'
import { type Strategy, selfishMining, withChoices } from '@quorate/user-chains/strategy'

/** The figure shows these functions as they are written, so each must stay on one line. */
export const tieRules = {
  'First seen': (first, _second) => first,
  'Lowest hash': (first, second) => (second.hash < first.hash ? second : first),
  'Newest timestamp': (first, second) => (second.timeMs > first.timeMs ? second : first),
} satisfies Record<string, (first: Block, second: Block) => Block>
export type TieRule = keyof typeof tieRules

/** A strategy that exploits each rule. A search of all strategies is too slow for a figure. */
const strategies = {
  'First seen': selfishMining,
  'Lowest hash': withChoices(selfishMining, { attackTieOdds: 0.95 }),
  'Newest timestamp': withChoices(selfishMining, { attackTimestamps: 2 }),
}

export interface Measurement {
  readonly points: readonly (readonly [hashShare: number, revenue: number])[]
  readonly threshold?: Threshold
  readonly error?: string
}

/** Yields after each point of the curve, and last with the threshold. */
export function* measure(rule: TieRule): Generator<Measurement> {
  const chain: ChainDeclaration = {
    name: rule,
    valid: ({ timeMs, parent }, { nowMs }) => timeMs > parent.timeMs && timeMs <= nowMs + 60_000,
    head(current, added) {
      if (added.work === current.work) return tieRules[rule](current, added)
      return added.work > current.work ? added : current
    },
  }
  // The difficulty and the reward are constant, so the calibration is known without a run.
  const calibration = plainCalibration(10_000)
  const settings = { parameters: { intervalMs: 10_000 }, gamma: 0, seed: 1, budgetFactor: 1 }
  const study = new Study(chain, settings, calibration)
  let points: Measurement['points'] = []
  for (const share of [0.05, 0.1, 0.15, 0.2, 0.25, 0.3, 0.35, 0.4]) {
    const revenueOf = (strategy: Strategy) => {
      const sample = study.sample(strategy, share, 'confirm')
      return typeof sample === 'object' ? study.revenue(sample, 'share').value : 0
    }
    // A large miner may earn more by plain selfish mining than by a cautious strategy.
    const revenue = Math.max(revenueOf(strategies[rule]), revenueOf(selfishMining))
    points = [...points, [share, revenue]]
    yield { points }
  }
  const threshold = thresholdOf(study, [strategies[rule]], 'share', study.budget)
  yield threshold ? { points, threshold } : { points, error: 'the search found no threshold' }
}
