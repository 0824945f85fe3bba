import { formatNumber, timeSpan } from '@quorate/primitives/quantity'
import { microsPerMillisecond } from '@quorate/protocol-api'
import type { DifficultyRange, SteadyPace } from './steady-pace.ts'

/** `10.1 s`. */
export const intervalText = (timeMs: number) => timeSpan(timeMs * microsPerMillisecond)

/** With three significant digits, since a difficulty may be far below 1. */
export function difficultyText(difficulty: number): string {
  const rounded = Number(difficulty.toPrecision(3))
  if (rounded >= 1e6) return rounded.toExponential()
  return rounded < 1 ? String(rounded) : formatNumber(rounded)
}

/** `0.85 to 1.2`, or `always 1`. */
export function difficultyRangeText({ min, max }: DifficultyRange): string {
  const [low, high] = [difficultyText(min), difficultyText(max)]
  return low === high ? `always ${low}` : `${low} to ${high}`
}

/** What the rule `difficulty` does wrong with honest miners alone. Undefined if they keep the pace. */
export function steadyFlawText(pace: SteadyPace): string | undefined {
  const { outcome, lost, meanIntervalMs, targetIntervalMs } = pace
  if (outcome === 'kept') return undefined
  const what = lost
    ? `makes the chain over ten times too ${lost.direction} by height ${formatNumber(lost.height)}`
    : `gives a block every ${intervalText(meanIntervalMs)}, and the target is ${intervalText(targetIntervalMs)}`
  return `with honest miners alone, the rule difficulty ${what}`
}
