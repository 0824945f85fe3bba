import type { Random } from '@quorate/protocol-api'
import type { PolicyChoices } from '../built-in-policies.ts'
import { maxPatternLength, patternDigits, timestampLies } from '../false-timestamps.ts'
import type { Retargets } from '../pace/settling.ts'
import type { Rules } from '../rules.ts'
import { lateBlocksOf } from './retarget-probe.ts'

// The family of false timestamps that the attacks on the pace search. A difficulty rule that limits or reorders what
// it reads can be fooled by a cycle of early and late timestamps, whose length suits the rule's window.

export type Lie = Partial<PolicyChoices>

const { earliest, afterParent, stepAhead, latest } = patternDigits
const allDigits = Object.values(patternDigits)

/** The lies that are no cycle of digits, with the simplest first, since a report shows the first that works. */
export const namedLies: readonly Lie[] = (
  ['once', 'latest', 'timeWarp', 'inTurn', 'earliest'] as const
).map((name) => ({ attackTimestamps: timestampLies[name] }))

/** The time warp that suits a rule. A retarget may read other blocks than the last of its period. */
export function timeWarpFor(rules: Rules, retargets: Retargets | null): Lie {
  const classic = { attackTimestamps: timestampLies.timeWarp }
  const late = retargets && lateBlocksOf(rules, retargets)
  if (!late) return classic
  const { periodBlocks, height } = retargets
  if (late.count === 1 && late.phase === height % periodBlocks) return classic
  const digits = cycleOf(latest, late.count, earliest, late.count + 1)
  return { ...patternOf(digits), attackPeriod: periodBlocks, attackPhase: late.phase }
}

/** A longer cycle is needed if one retarget may raise the difficulty much more than it may lower it. */
const warpPeriods = [3, 7]

/** The time warps whose cycles span several retarget periods. They need no gap between the periods. */
export function longTimeWarpsFor(rules: Rules, retargets: Retargets | null): Lie[] {
  const late = retargets && lateBlocksOf(rules, retargets)
  if (!late) return []
  return warpPeriods.map((attackWarpPeriods) => ({
    attackTimestamps: timestampLies.longTimeWarp,
    attackPeriod: retargets.periodBlocks,
    attackPhase: late.phase,
    attackRepeat: late.count,
    attackWarpPeriods,
  }))
}

/** Real rules limit a solve time to six or seven intervals. */
const firstStep = 6
const maxStep = 1_000

/** Late blocks, and the length of their cycle. The first ones differ most, in case the budget ends. */
const cycles = [
  [5, 11],
  [2, 5],
  [1, 2],
  [3, 7],
  [1, 4],
  [1, 3],
  [1, 5],
  [2, 7],
  [1, 7],
  [1, 11],
  [3, 11],
  [4, 9],
  [6, 13],
  [2, 3],
] as const

function patternOf(digits: readonly number[], attackStep = firstStep, attackRepeat = 1): Lie {
  const attackPattern = Number(digits.join(''))
  return { attackTimestamps: timestampLies.pattern, attackPattern, attackStep, attackRepeat }
}

const cycleOf = (late: number, lateBlocks: number, early: number, length: number) =>
  Array.from({ length }, (_, i) => (i < lateBlocks ? late : early))

/**
 * The lies with which the search begins.
 * @param windowBlocks about the length of the difficulty rule's window
 */
export function firstLies(windowBlocks: number): Lie[] {
  const slow = [1, 2, 4].map((parts) => Math.max(2, Math.round(windowBlocks / parts)))
  return [
    ...namedLies,
    ...cycles.flatMap(([lateBlocks, length]) =>
      [stepAhead, latest].map((late) => patternOf(cycleOf(late, lateBlocks, earliest, length))),
    ),
    ...[2, 3, 7].map((length) => patternOf(cycleOf(stepAhead, 1, afterParent, length))),
    ...slow.map((repeat) => patternOf([latest, earliest], firstStep, repeat)),
  ]
}

export function randomLie(random: Random): Lie {
  // Few different digits make the patterns that work, so each pattern first draws three of them.
  const alphabet = [earliest, random.pick(allDigits), random.pick([stepAhead, latest])]
  const digits = Array.from({ length: 2 + random.below(maxPatternLength - 1) }, () =>
    random.pick(alphabet),
  )
  return patternOf(digits, random.pick([2, 3, firstStep, 12, 30]), random.pick([1, 1, 1, 2, 5, 20]))
}

/** A pattern with one change. A lie that is no short cycle gives a random one. */
export function neighbourOf(lie: Lie, random: Random): Lie {
  const { attackPattern, attackStep = firstStep, attackRepeat = 1 } = lie
  if (attackPattern === undefined || lie.attackPeriod) return randomLie(random)
  const digits = Array.from(String(attackPattern), Number)
  const at = random.below(digits.length)
  const scaled = (value: number) =>
    random.bernoulli(0.5) ? Math.ceil(1.2 * value) : Math.max(1, Math.floor(value / 1.2))
  switch (random.pick(['change', 'insert', 'remove', 'step', 'repeat'])) {
    case 'step':
      return patternOf(digits, Math.min(maxStep, scaled(attackStep)), attackRepeat)
    case 'repeat':
      return patternOf(digits, attackStep, scaled(attackRepeat))
    case 'insert':
      if (digits.length < maxPatternLength) digits.splice(at, 0, random.pick(digits))
      break
    case 'remove':
      if (digits.length > 1) digits.splice(at, 1)
      break
    default:
      digits[at] = random.pick(allDigits)
  }
  return patternOf(digits, attackStep, attackRepeat)
}
