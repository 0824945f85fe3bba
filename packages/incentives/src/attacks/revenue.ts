import { mean } from '@quorate/primitives/intervals'
import type { Measured } from '@quorate/user-chains/measured'
import type { Batch } from './lottery.ts'

/**
 * `share`: the attacker's share of all rewards. `income`: its rewards per time, as a share of what all miners
 * together would get if they were honest.
 */
export type Metric = 'share' | 'income'
export const metrics: readonly Metric[] = ['share', 'income']

/** The batches from which a margin is computed. Fewer and longer batches are more nearly independent. */
const minBatches = 16

/** Joins consecutive batches of each run, as far as that leaves enough of them. */
export function independentBatches(runs: readonly (readonly Batch[])[]): Batch[] {
  const perRun = runs[0]?.length ?? 0
  let size = 1
  while (2 * size <= perRun && runs.length * perRun >= 2 * size * minBatches) size *= 2
  return runs.flatMap((run) =>
    Array.from({ length: perRun / size }, (_, i) =>
      run.slice(i * size, (i + 1) * size).reduce(joined),
    ),
  )
}

function joined(left: Batch, right: Batch): Batch {
  const sums = { ...left }
  for (const key of Object.keys(sums) as (keyof Batch)[]) sums[key] += right[key]
  return sums
}

interface Controls {
  /** A control that explains nothing only widens the margin, so `excessLongWins` is only for rewards that vary. */
  readonly rewardsVary: boolean
  readonly controlsTime: boolean
}

/**
 * The ratio of two sums over batches. Most of its noise comes from the lottery, whose expected outcome is known.
 * So the part that the control variates explain is removed, which saves about four fifths of the blocks.
 */
export function ratioOfSums(
  batches: readonly Batch[],
  numerator: 'attackerRewards' | 'allRewards',
  denominator: 'allRewards' | 'elapsedMs',
  { rewardsVary, controlsTime }: Controls,
): Measured {
  const average = (values: readonly number[]) => mean(values).value
  const scale = average(batches.map((batch) => batch[denominator]))
  // Each control is made independent of those before it, so that they can be removed one by one.
  const controls: number[][] = []
  const names: (keyof Batch)[] = ['excessWins']
  if (controlsTime) names.push('excessTime')
  if (rewardsVary) names.push('excessLongWins')
  for (const name of names)
    controls.push(
      controls.reduce(
        without,
        batches.map((batch) => batch[name]),
      ),
    )
  let estimate = { value: average(batches.map((batch) => batch[numerator])) / scale, margin: 0 }
  // One pass leaves an error of the second order. If the controls explain all noise, that would look significant.
  for (let pass = 0; pass < 3; pass += 1) {
    const residuals = batches.map(
      (batch) => (batch[numerator] - estimate.value * batch[denominator]) / scale,
    )
    const { value, high } = mean(controls.reduce(without, residuals))
    estimate = { value: estimate.value + value, margin: (high as number) - value }
  }
  // Each fitted slope takes a degree of freedom, and adds an error of its own.
  const freedom = batches.length - 1
  return { ...estimate, margin: (estimate.margin * freedom) / (freedom - controls.length) }
}

/** The values, less their linear regression on a control variate whose true mean is 0. */
function without(values: number[], control: readonly number[]): number[] {
  const center = mean(control).value
  let [covariance, variance] = [0, 0]
  for (const [i, one] of control.entries()) {
    covariance += (one - center) * (values[i] as number)
    variance += (one - center) * (one - center)
  }
  const slope = variance > 0 ? covariance / variance : 0
  return values.map((value, i) => value - slope * (control[i] as number))
}
