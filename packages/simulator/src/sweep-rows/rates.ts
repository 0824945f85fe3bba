import { exp, ln } from '@quorate/primitives/exact-math'
import { confidence, type Estimate, proportion } from '@quorate/primitives/intervals'
import type { RateBound } from '@quorate/protocol-api'
import type { RunRow } from './run-row.ts'

/** How often the runs of one point violated a property that holds only with high probability. */
export interface RateReport extends RateBound {
  readonly violated: number
  readonly rate: Estimate
  /** So many violations are implausible at `maxRate`, by an exact binomial test. They count as failures. */
  readonly exceeded: boolean
}

export function ratesOf(bounds: readonly RateBound[], rows: readonly RunRow[]): RateReport[] {
  if (rows.length === 0) return []
  return bounds.map(({ property, maxRate }) => {
    const violated = rows.filter((row) => row.violated?.includes(property)).length
    const rate = proportion(violated, rows.length)
    const exceeded = atLeast(violated, rows.length, maxRate) < (1 - confidence) / 2
    return { property, maxRate, violated, rate, exceeded }
  })
}

/** The probability of at least `count` successes in so many trials. */
export function atLeast(count: number, trials: number, probability: number): number {
  if (count === 0 || probability >= 1) return 1
  if (probability <= 0) return 0
  // In logarithms, since the first terms of a long sweep underflow.
  let logTerm = trials * ln(1 - probability)
  let fewer = 0
  for (let i = 0; i < count; i++) {
    fewer += exp(logTerm)
    logTerm += ln(((trials - i) / (i + 1)) * (probability / (1 - probability)))
  }
  return 1 - fewer
}

/** Whether a run violated only properties that stayed within their rate bounds. */
export function isWithinRates(
  { violated, asExpected }: RunRow,
  rates: readonly RateReport[],
): boolean {
  const isTolerated = (name: string) =>
    rates.some(({ property, exceeded }) => property === name && !exceeded)
  return asExpected === undefined && violated !== undefined && violated.every(isTolerated)
}
