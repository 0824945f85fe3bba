import { durationText, formatNumber, percentText, pluralize } from '@quorate/primitives/quantity'
import type { Measured } from '@quorate/user-chains/measured'
import { type Hopping, hopperPower, steadyPower } from '@quorate/user-chains/pace/hopping'
import {
  difficultyRangeText,
  intervalText,
  steadyFlawText,
} from '@quorate/user-chains/pace/pace-text'
import type { SteadyPace } from '@quorate/user-chains/pace/steady-pace'
import { recoveryTolerance, type StepResponse } from '@quorate/user-chains/pace/step-response'

/**
 * How well a chain's difficulty keeps the time between blocks on target if all miners are honest. The nodes have equal
 * hash power, and receive each block at once. Intervals are measured in true time, and not by the blocks' timestamps.
 */
export interface PaceReport {
  /** The pace when the hash power never changes. */
  readonly steady: SteadyPace
  /**
   * How the pace responds after the hash power has doubled, and after it has halved. The list has one entry for each of
   * these two changes. An entry is left out if the time between blocks drifts so far from its target that the
   * measurement stops. The list is empty if the time between blocks misses its target even with a constant hash power.
   */
  readonly steps: readonly StepResponse[]
  /**
   * The pace with a hopping miner, which stops mining while the difficulty is high. Null if that miner drives the time
   * between blocks so far from its target that the measurement stops. It is also null if the time between blocks misses
   * its target even with a constant hash power.
   */
  readonly hopping: Hopping | null
  /** The measurements that are missing from `steps` and `hopping` because the budget was too small for them. */
  readonly unfinished: readonly ('steps' | 'hopping')[]
}

/** Answers "does it keep its pace?" for honest miners. */
export function paceAnswer({ steady, steps, hopping, unfinished }: PaceReport): string {
  const { outcome, meanIntervalMs, targetIntervalMs } = steady
  if (outcome !== 'kept')
    return `${outcome === 'off' ? 'Not quite' : 'No'}: ${steadyFlawText(steady)}.`
  const figures = `blocks come every ${intervalText(meanIntervalMs)}, and the target is ${intervalText(targetIntervalMs)}`
  const isMissing = steps.length < 2 && !unfinished.includes('steps')
  if (isMissing || steps.some(({ recovery }) => !recovery))
    return `Only while the hash power stays the same: ${figures}. After a step in the hash power, the interval did not recover.`
  return `With honest miners, ${figures}.${hoppingSentence(hopping, unfinished)}`
}

function hoppingSentence(hopping: Hopping | null, unfinished: PaceReport['unfinished']): string {
  if (!hopping) return unfinished.includes('hopping') ? '' : ` With a hopping miner, ${runsAway}.`
  const loss = percentText(hopping.steadyLoss.value, { significantDigits: 2 })
  const factor = swingText(hopping)
  const swings =
    factor === '1'
      ? 'hardly moves the difficulty'
      : `swings the difficulty by a factor of ${factor}`
  return ` A hopping miner, who mines only in easy periods, ${swings}, and costs the steady miners ${loss}.`
}

const swingText = ({ swing }: Hopping) =>
  formatNumber(Number((swing.max / swing.min).toPrecision(3)))

/** The figures for a terminal. */
export function paceRows(pace: PaceReport): [label: string, text: string][] {
  const { steady, steps, hopping, unfinished } = pace
  const rows: [string, string][] = [
    [
      'interval',
      `${paceTimeText(steady.meanIntervalMs)} on average, and the target is ${paceTimeText(steady.targetIntervalMs)}`,
    ],
    ['difficulty', difficultyRangeText(steady.difficulty)],
  ]
  if (steady.lost) return rows
  const missing = (what: 'steps' | 'hopping') =>
    unfinished.includes(what) ? 'not measured within the budget' : runsAway
  const step = (isUp: boolean) => {
    const found = steps.find(({ hashPower }) => hashPower > 1 === isUp)
    return found ? stepText(found) : missing('steps')
  }
  rows.push(['hash power doubles', step(true)], ['hash power halves', step(false)])
  if (!hopping) return [...rows, ['a hopping miner', missing('hopping')]]
  if (isConstant(hopping))
    return [...rows, ['a hopping miner', 'gains nothing, since the difficulty never changes']]
  return [...rows, ['a hopping miner', hoppingLossText(hopping)], ['swing', swingRowText(hopping)]]
}

const runsAway = 'the difficulty runs away'

export const isConstant = ({ difficulty }: Hopping) => difficulty.min === difficulty.max

/** Whether the difficulty stayed the same in every measurement. */
export function hasConstantDifficulty({ steady, steps, hopping }: PaceReport): boolean {
  const isFlat = ({ series }: StepResponse) =>
    series.every(({ difficulty }) => Math.abs(difficulty / steady.difficulty.min - 1) < 1e-9)
  const { min, max } = steady.difficulty
  return min === max && steps.every(isFlat) && (!hopping || isConstant(hopping))
}

export const hoppingModel = `Steady miners have ${percentText(steadyPower)} of the normal hash power. A hopping miner adds ${percentText(hopperPower)}, and leaves while the difficulty is above normal.`

function stepText({ recovery, blocks, finalIntervalMs }: StepResponse): string {
  if (!recovery)
    return `the interval is still ${paceTimeText(finalIntervalMs)} after ${pluralize(blocks, 'block')}`
  const within = `within ${percentText(recoveryTolerance)} of its old value`
  if (recovery.blocks === 0) return `the interval stays ${within}`
  return `the interval is back ${within} after ${pluralize(recovery.blocks, 'block')} (${paceTimeText(recovery.afterMs)})`
}

function hoppingLossText({ steadyLoss, hopperGain }: Hopping): string {
  return `gains ${measuredText(hopperGain)} in blocks per hash, and the steady miners lose ${measuredText(steadyLoss)}`
}

function swingRowText({ swing, meanIntervalMs }: Hopping): string {
  return `with that miner, the difficulty of nine blocks in ten is ${difficultyRangeText(swing)}, and blocks come every ${paceTimeText(meanIntervalMs)}`
}

/** A margin that would be rounded to 0 is left out. */
function measuredText({ value, margin }: Measured): string {
  return margin < 0.000_05 ? percentText(value) : `${percentText(value)} ± ${percentText(margin)}`
}

const hourMs = 3_600_000
const centuryMs = 36_525 * 24 * hourMs

/** Up to an hour in seconds, as intervals are everywhere else. */
function paceTimeText(timeMs: number): string {
  if (timeMs < hourMs) return intervalText(timeMs)
  return timeMs > centuryMs ? 'over a century' : durationText(timeMs)
}
