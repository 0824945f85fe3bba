import type { Outcome, RecordedProtocol } from '@quorate/lab-recorder'
import { formatInteger, formatNumber, pluralize, timeSpan } from '@quorate/primitives/quantity'

/** A column whose run has ended. */
export interface FinishedRun {
  readonly title: string
  readonly protocol: Pick<RecordedProtocol, 'shape' | 'blockIntervalMicros'>
  readonly outcome: Outcome
}

export interface ResultRow {
  readonly title: string
  /** Empty for a run that has not ended. */
  readonly cells: readonly string[]
}

type Figures = { readonly [title: string]: (run: FinishedRun) => string }

/** What one decision is. A protocol that agrees on nothing has no decisions. */
const decisionUnits = { log: 'command', decision: 'value', chain: 'block', none: undefined }

const results: Figures = {
  decisions: ({ protocol, outcome }) => {
    const unit = decisionUnits[protocol.shape]
    return unit ? pluralize(outcome.report.metrics.decisions, unit) : '–'
  },
  'messages per decision': ({ protocol, outcome }) => {
    const each = outcome.report.metrics.messagesPerDecision
    return each === null || !decisionUnits[protocol.shape] ? '–' : formatNumber(each)
  },
  'median latency': ({ outcome }) => latencyText(outcome.report.metrics.latencyMs?.p50),
  'maximum latency': ({ outcome }) => latencyText(outcome.report.metrics.latencyMs?.max),
}

/** These are normally the same in every column, so the table has them only if they differ. */
const conditions: Figures = {
  // The latency of such a request ends when its client gives up, so it understates an outage.
  'requests that timed out': ({ outcome }) => formatInteger(outcome.report.metrics.givenUp),
  duration: ({ outcome }) => timeSpan(Math.round(outcome.report.virtualSeconds * 1e6)),
  'faults that took effect': ({ outcome }) => formatInteger(outcome.faults.length),
  'Byzantine nodes': ({ outcome }) => formatInteger(outcome.report.byzantine?.length ?? 0),
}

/** The figures of the table, with a cell for each run. */
export function resultRows(runs: readonly (FinishedRun | undefined)[]): ResultRow[] {
  const rowsOf = (figures: Figures) =>
    Object.entries(figures).map(([title, textOf]) => ({
      title,
      cells: runs.map((run) => (run ? textOf(run) : '')),
    }))
  const differs = ({ cells }: ResultRow) => new Set(cells.filter((cell) => cell !== '')).size > 1
  return [...rowsOf(results), ...rowsOf(conditions).filter(differs)]
}

function latencyText(ms: number | undefined): string {
  return ms === undefined ? '–' : `${formatNumber(ms)} ms`
}
