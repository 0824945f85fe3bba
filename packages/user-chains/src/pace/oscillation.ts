import { maxOf } from '@quorate/primitives/long-lists'

/** Chance alone gives a correlation of up to about 0.15 in 40,000 blocks. */
const minCorrelation = 0.3
/** Values are averaged in groups of these sizes, so that short and long periods are both cheap to find. */
const groupSizes = [1, 8, 64]
const maxLags = 200
const maxSamples = 20_000

/** Whether a series repeats itself. */
export interface Oscillation {
  /**
   * The highest autocorrelation after the series has first become uncorrelated. It is near 0 if the series only
   * wanders, and near 1 if it repeats exactly.
   */
  readonly correlation: number
  /** The lag at which the series repeats. Null if the correlation is below 0.3, which means no oscillation. */
  readonly periodBlocks: number | null
}

/** @param values one for each block */
export function oscillationOf(values: readonly number[]): Oscillation {
  let highest = 0
  for (const size of groupSizes) {
    const correlations = autocorrelationsOf(groupMeansOf(values, size))
    const uncorrelated = correlations.findIndex((one) => one <= 0)
    if (uncorrelated < 0) continue
    const correlation = maxOf(correlations.slice(uncorrelated))
    // Multiples of the period are about as high as the period itself, so this takes the first peak of such a height.
    const lag = correlations.findIndex(
      (one, i) => i > uncorrelated && one >= 0.9 * correlation && one >= (correlations[i + 1] ?? 2),
    )
    if (correlation >= minCorrelation && lag > 0) return { correlation, periodBlocks: lag * size }
    if (lag > 0) highest = Math.max(highest, correlation)
  }
  return { correlation: highest, periodBlocks: null }
}

function groupMeansOf(values: readonly number[], size: number): Float64Array {
  const means = new Float64Array(Math.min(maxSamples, Math.floor(values.length / size)))
  return means.map((_, i) => values.slice(i * size, (i + 1) * size).reduce((a, b) => a + b) / size)
}

/** By lag. Empty for a constant series. */
function autocorrelationsOf(values: Float64Array): number[] {
  if (values.every((value) => value === values[0])) return []
  const mean = values.reduce((sum, value) => sum + value, 0) / values.length
  const centered = values.map((value) => value - mean)
  const covarianceAt = (lag: number) => {
    let sum = 0
    for (let i = lag; i < centered.length; i += 1)
      sum += (centered[i] as number) * (centered[i - lag] as number)
    return sum
  }
  const variance = covarianceAt(0)
  const lags = Math.min(maxLags, Math.floor(values.length / 4))
  return Array.from({ length: lags + 1 }, (_, lag) => covarianceAt(lag) / variance)
}
