import type { Estimate } from '@quorate/primitives/intervals'
import { formatInteger, percentText, pluralize } from '@quorate/primitives/quantity'
import { shortNumber } from '@quorate/reports/pages/number-text'
import type { MeasureName, PointReport, SweepReport } from '../sweep-rows/index.ts'

/** A column of the table of points: the measure, its title, and the estimate that is shown. */
export interface Column {
  readonly name: MeasureName
  readonly title: string
  /** The unit, shown after the title of a plot. */
  readonly unit: string
  readonly by: 'median' | 'mean'
}

/** The more important ones come first. */
export const allColumns: readonly Column[] = [
  { name: 'latencyP50Ms', title: 'p50', unit: 'ms', by: 'median' },
  { name: 'latencyP99Ms', title: 'p99', unit: 'ms', by: 'median' },
  { name: 'longestOutageMs', title: 'outage', unit: 'ms', by: 'median' },
  { name: 'staleRate', title: 'stale', unit: 'share of blocks', by: 'mean' },
  { name: 'maxReorgDepth', title: 'reorganised', unit: 'blocks', by: 'mean' },
  { name: 'byzantineShare', title: 'Byzantine', unit: 'share of the chain', by: 'mean' },
  { name: 'messagesPerDecision', title: 'messages per decision', unit: '', by: 'mean' },
  { name: 'events', title: 'events', unit: 'a run', by: 'mean' },
  { name: 'faults', title: 'faults', unit: 'a run', by: 'mean' },
]

/** The columns that some point has, even if they are zero. A sweep without faults does not count them. */
export function columnsOfSweep({ points }: SweepReport): Column[] {
  return allColumns.filter(({ name }) =>
    points.some(({ measures }) => (name === 'faults' ? measures.faults?.most : measures[name])),
  )
}

/** `12.3 [11.9, 12.8]`; `12.3 [11.9, 12.8] of 7` if only 7 runs have the figure; a dash if none has. */
export function figureText({ measures, runs }: PointReport, { name, by }: Column): string {
  const measure = measures[name]
  if (!measure) return '–'
  const of = measure.runs < runs ? ` of ${formatInteger(measure.runs)}` : ''
  return estimateText(measure[by], shortNumber) + of
}

/** `99.7% [99.1, 99.9]`. */
export function shareText(share: Estimate): string {
  return estimateText(share, shareOfRunsText).replace(/%(?=[,\]])/g, '')
}

/** One sentence for each property that is judged by its rate, at each point. */
export function rateSentences({ points }: SweepReport): string[] {
  return points.flatMap(({ label, runs, rates = [] }) =>
    rates.map(({ property, violated, rate, maxRate, exceeded }) => {
      const count = `${formatInteger(violated)} of ${formatInteger(runs)} runs, ${shareText(rate)}`
      const bound = `${exceeded ? 'above' : 'consistent with'} its bound of ${percentText(maxRate, { significantDigits: 3 })}`
      return `${label === '' ? '' : `${label}: `}${property} was violated in ${count}, which is ${bound}.`
    }),
  )
}

export const missedRateTitle = 'Rate not reached'
export const missedRateText =
  'These runs did not keep up with the requested rate, so their latencies may include time spent in a queue. Replay a run to see the likely cause.'

/** For each point with runs that did not reach the scenario's `rate`: how many they are, and how to replay the first. */
export function missedRateRows({ points }: SweepReport): { text: string; replay: string }[] {
  return points.flatMap(({ label, runs, missedRate }) => {
    if (!missedRate) return []
    const count = `${formatInteger(missedRate.runs)} of ${pluralize(runs, 'run')}`
    return [{ text: label === '' ? count : `${label}: ${count}`, replay: missedRate.replay }]
  })
}

/** How often each witness and `sometimes` condition was reached, and each property was exercised. */
export function evidenceRows(report: SweepReport): [string, string][] {
  const { evidence, exercised, doneRuns } = report
  const rows = (all: typeof evidence, some: string, none: string) =>
    all.map(({ name, runs = 0 }): [string, string] => [
      name,
      runs === 0 ? none : `${some} ${pluralize(runs, 'run')} (${shareOfRunsText(runs / doneRuns)})`,
    ])
  return [...rows(evidence, 'in', 'never'), ...rows(exercised, 'exercised in', 'not exercised')]
}

/** The title of the lines that never ran, which says if only some runs were covered. */
export function coverageTitle({ coveredRuns = 0, doneRuns }: SweepReport): string {
  const sample = coveredRuns < doneRuns ? ` in a sample of ${pluralize(coveredRuns, 'run')}` : ''
  return `Lines that never ran${sample}`
}

function estimateText({ value, low, high }: Estimate, text: (value: number) => string): string {
  if (low === null || high === null) return text(value)
  return `${text(value)} [${text(low)}, ${text(high)}]`
}

/**
 * A percentage with one decimal, or with two near 0% and 100%, so that it does not look like none or
 * all.
 */
function shareOfRunsText(share: number): string {
  const maxDecimals = share > 0.99 || share < 0.01 ? 2 : 1
  return percentText(share, { maxDecimals })
}

/** Explains the brackets and, if needed, `of 7`. */
export function intervalsText({ points }: SweepReport): string {
  const text =
    'Brackets show 95% confidence intervals: Wilson score intervals for shares, rank intervals for the medians of p50, p99 and the longest outage (in ms), and Student’s t for the means of other figures.'
  const partial = points.some(({ measures, runs }) =>
    Object.values(measures).some((measure) => measure.runs < runs),
  )
  return partial
    ? `${text} “of 7” means that only 7 runs have the figure, because the others decided or answered nothing.`
    : text
}
