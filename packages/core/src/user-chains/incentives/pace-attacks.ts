import { policyParameters } from '../built-in-policies.ts'
import { timestampLies } from '../false-timestamps.ts'
import { unlessBroken } from './broken-chain.ts'
import { honestMining, type Strategy, type Study, withChoices } from './study.ts'

// Attacks whose aim is to change the chain's pace, and not to earn more. The study notes those that succeed.

const minorityShares = [0.05, 0.25, 0.45]
/** With less, the honest miners now and then win a long race, and their timestamps end a time warp. */
export const majorityShare = 0.6
/** Bitcoin's time warp takes five periods to speed the chain up tenfold. */
const settlingTimes = 10
const minBlocks = 4_000
const maxBlocks = 60_000

/** @param only the one strategy to try */
export function attackPace(study: Study, only?: Strategy): void {
  const { settlingBlocks, maxAheadIntervals, readsTimestamps } = study.calibration
  const blocks = Math.min(
    maxBlocks,
    Math.max(minBlocks, settlingTimes * (settlingBlocks ?? maxBlocks)),
  )
  const survives = (strategy: Strategy, hashShare: number) =>
    unlessBroken(() => study.longRun(strategy, hashShare, blocks)) !== undefined
  // The search for revenue tries an author's policies with every minority.
  for (const strategy of only ? [only] : study.ownStrategies) survives(strategy, majorityShare)
  if (only || !readsTimestamps) return
  const attackMaxLie = Math.max(maxAheadIntervals, policyParameters.attackMaxLie.initial)
  const { timeWarp, inTurn, latest, once } = timestampLies
  for (const attackTimestamps of [timeWarp, inTurn, latest, once]) {
    const lying = withChoices(honestMining, { attackTimestamps, attackMaxLie })
    if (!minorityShares.every((hashShare) => survives(lying, hashShare))) continue
    survives(withChoices(lying, { attackWithholds: 1, attackExcludes: 1 }), majorityShare)
  }
}
