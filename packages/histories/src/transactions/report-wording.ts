import { formatInteger, pluralize } from '@quorate/primitives/quantity'
import {
  type Anomaly,
  forbids,
  type ReportedTransaction,
  type TransactionReport,
} from '../isolation/index.ts'
import { hasReachedStepLimit } from '../isolation/verdicts.ts'
import { scalarText } from '../isolation/wording.ts'

/** The edges of a cycle, or the transactions of an example, that the text and the page show. */
export const maxShownSteps = 40

export const verdictMarks = { held: '✓', violated: '×', inconclusive: '…' } as const

/** The verdict in a few words, and what follows it after a colon. */
export function verdictText(report: TransactionReport): { verdict: string; detail: string } {
  const { consistencyModels, anomalies } = report
  const mark = verdictMarks[report.verdict]
  const advice = hasReachedStepLimit(report) ? '; raise --max-search-steps' : ''
  if (report.verdict === 'inconclusive') {
    return { verdict: `${mark} inconclusive`, detail: `: ${report.reason}${advice}` }
  }
  if (report.verdict === 'held')
    return { verdict: `${mark} ${consistencyModels.join(', ')}`, detail: '' }
  const violated = consistencyModels.filter((model) =>
    anomalies.some(({ type }) => forbids(model, type)),
  )
  const types = anomalies.filter(({ isForbidden }) => isForbidden).map(({ type }) => type)
  return { verdict: `${mark} not ${violated.join(', not ')}`, detail: `: ${types.join(', ')}` }
}

export function contentText({ counts, model, examined }: TransactionReport): string {
  const outcomes = (['ok', 'fail', 'info'] as const)
    .filter((outcome) => counts[outcome] > 0)
    .map((outcome) => `${formatInteger(counts[outcome])} ${outcome}`)
  return [
    `${pluralize(counts.transactions, 'transaction')}${outcomes.length === 0 ? '' : ` (${outcomes.join(', ')})`}`,
    `${formatInteger(counts.processes)} ${counts.processes === 1 ? 'process' : 'processes'}`,
    pluralize(counts.keys, 'key'),
    ...(counts.otherEvents === 0 ? [] : [pluralize(counts.otherEvents, 'other event')]),
    ...(model === null ? [] : [`model ${model}`]),
    ...(examined ? [`${examined.text} examined`] : []),
  ].join(', ')
}

/** How often an anomaly occurs, and whether it matters: `found 3 times, forbidden`. */
export function occurrenceText({ count, isForbidden }: Anomaly): string {
  const times = count === 1 ? 'once' : `${formatInteger(count)} times`
  return `found ${times}, ${isForbidden ? 'forbidden' : 'allowed'}`
}

export function forbiddenFirst({ anomalies }: TransactionReport): Anomaly[] {
  return anomalies.toSorted((a, b) => Number(b.isForbidden) - Number(a.isForbidden))
}

/** The process of a transaction and its outcome, where they say anything. */
export function originOf({ process, outcome }: ReportedTransaction): string[] {
  return [
    ...(process === null ? [] : [`process ${scalarText(process)}`]),
    ...(outcome === 'ok' ? [] : [outcome]),
  ]
}

export function linesText({ invocationLine, completionLine }: ReportedTransaction): string {
  const lines = [...new Set([invocationLine, completionLine])].filter((line) => line !== null)
  return `${lines.length === 1 ? 'line' : 'lines'} ${lines.join(', ')}`
}

export function omittedText(count: number): string {
  return `… and ${formatInteger(count - maxShownSteps)} more, which --json lists.`
}
