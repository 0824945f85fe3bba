import { Budget, budgets } from '@quorate/user-chains/budget'
import type { ChainDeclaration } from '@quorate/user-chains/declaration'
import type { Measured } from '@quorate/user-chains/measured'
import { settlingOf } from '@quorate/user-chains/pace/settling'
import type { Strategy } from '@quorate/user-chains/strategy'
import { calibrate } from '../calibrate.ts'
import { type Calibration, plainCalibration } from '../calibration.ts'
import { rulesOf, type Sample, Study } from '../study.ts'

type Members = Omit<ChainDeclaration, 'name'>

export const parameters = { intervalMs: 10_000 }

/** A study that skips the calibration, which takes longer than most tests. */
export const quickStudyOf = (members: Members, gamma = 0, seed = 1) =>
  new Study(
    { name: 'test', ...members },
    { parameters, gamma, seed, budgetFactor: 1 },
    plainCalibration(parameters.intervalMs),
  )

export function studyOf(members: Members, gamma = 0, operations?: number): Study {
  const chain = { name: 'test', ...members }
  const settings = { parameters, gamma, seed: 1, budgetFactor: 1 }
  const settling = settlingOf(rulesOf(chain, settings), new Budget(budgets.settling))
  const calibration = calibrate(chain, settings, settling) as Calibration
  return new Study(chain, settings, calibration, new Budget(operations))
}

/** The share of the rewards, and the gain over honest mining, in runs of 24,000 blocks. */
export function shareOf(study: Study, strategy: Strategy, hashShare: number, runs: number) {
  const sample = study.sample(strategy, hashShare, 'confirm', runs) as Sample
  const gain = study.gain(sample, 'share', hashShare) as Measured
  return { revenue: study.revenue(sample, 'share'), gain }
}
