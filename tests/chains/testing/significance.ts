/** A test may blame a right report with at most this probability, for each attacker. */
const significance = 1e-5

/** The alternatives to the claimed chance, as fractions of the way from that chance to 1. */
const alternatives = [0.003, 0.01, 0.03, 0.1, 0.3, 0.6, 0.9]

/**
 * Whether the wins refute the claim that each race is won with a probability of at most `chance`. Under that claim, the
 * mean likelihood ratio is a supermartingale. So by Ville's inequality, the test holds however the races were stopped.
 */
export function refutesChance(wins: number, races: number, chance: number): boolean {
  if (chance >= 1) return false
  if (chance === 0) return wins > 0
  const ratios = alternatives.map((fraction) => {
    const alternative = chance + fraction * (1 - chance)
    return Math.exp(wins * Math.log(alternative / chance) + (races - wins) * Math.log(1 - fraction))
  })
  return mean(ratios) * significance >= 1
}

/** `isPositive` needs this many samples. */
export const sampleCount = 12
/** The quantile 1 − `significance` of Student's t with 11 degrees of freedom. */
const criticalT = 7.1

/** Whether the mean of independent samples is significantly above 0, by Student's t-test. */
export function isPositive(samples: readonly number[]): boolean {
  if (samples.length !== sampleCount) return false
  const center = mean(samples)
  const squares = samples.reduce((sum, sample) => sum + (sample - center) ** 2, 0)
  return center > criticalT * Math.sqrt(squares / (sampleCount - 1) / sampleCount)
}

export function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length
}
