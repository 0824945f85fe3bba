import { percentText } from '@quorate/primitives/quantity'
import type { Chance } from './sampling.ts'

/** Smaller chances are only shown as below this. */
const minShownChance = 1e-6
/** A smaller lower bound could be mistaken for a small chance. */
export const minShownLowerBound = 0.01
/** An estimate whose upper bound is more than this many times as large says too little. */
const maxBoundFactor = 3

/** Whether the estimate is worth showing. Otherwise only its upper bound is. */
export function isMeasured(chance: Chance): chance is Chance & { readonly value: number } {
  const { value, high } = chance
  return value !== null && value >= minShownChance && high <= maxBoundFactor * value
}

/** `0.059%`, `<1.5%`, `>99%` or `unknown`. Races can show neither that something is impossible, nor that it is certain. */
export function chanceText(chance: Chance): string {
  if (chance.high === 1 && chance.low < minShownLowerBound) return 'unknown'
  // An interval that reaches 100% may owe that to races which were ended early, so its estimate may be too low.
  if (
    chance.high === 1 ||
    (isMeasured(chance) && chance.high > 0.99 && chance.low >= minShownLowerBound)
  )
    return `>${Math.min(99, Math.floor(100 * chance.low))}%`
  if (!isMeasured(chance)) return `<${roundedUp(100 * Math.max(minShownChance, chance.high))}%`
  return percentText(chance.value, { significantDigits: 2 })
}

/** To two significant digits. */
function roundedUp(value: number): number {
  const [digits, exponent] = value.toExponential(6).split('e')
  return Number(`${Math.ceil(10 * Number(digits)) / 10}e${exponent}`)
}
