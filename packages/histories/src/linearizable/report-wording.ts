import { formatInteger, pluralize } from '@quorate/primitives/quantity'
import { oneLine } from '@quorate/primitives/usage-error'
import { operationText } from '../readers/history-text.ts'
import { certaintyOf, type HistoryReport, recordedOf, type Verdict } from './history-report.ts'

// The sentences that the terminal's text and the page share.

export const verdictNames: Readonly<Record<Verdict, string>> = {
  linearizable: '✓ linearizable',
  violated: '× not linearizable',
  inconclusive: '… inconclusive',
}

/** Describes the history's contents, and how it was parsed. */
export function contentText(report: HistoryReport): string {
  const { recorded, model, format, guessed, initial, parts, codes, nilReadsLeftOut } = report
  const { operations, clients, faults } = recorded
  const open = operations.filter(({ outcome }) => outcome === 'info').length
  const guess = (what: 'model' | 'format') => (guessed.includes(what) ? ' (guessed)' : '')
  return [
    `${pluralize(operations.length, 'operation')} of ${pluralize(clients.length, 'client')}`,
    ...(open === 0 ? [] : [`${formatInteger(open)} of them pending`]),
    ...(faults.length === 0 ? [] : [pluralize(faults.length, 'fault')]),
    `model ${model}${report.isVersioned ? ' with versions' : ''}${guess('model')}${initial === undefined ? '' : `, initially ${initial}`}`,
    ...(nilReadsLeftOut === 0 ? [] : [`${pluralize(nilReadsLeftOut, 'read')} of nil left out`]),
    `format ${format}${guess('format')}`,
    ...(codes.length === 0 ? [] : [`functions by number: ${codes.join(', ')}`]),
    ...(parts.length < 2 ? [] : [pluralize(parts.length, 'part')]),
  ].join(', ')
}

/** The reason for the verdict, on the same line. */
export function shortReason(report: HistoryReport): string {
  return oneLine(reasonOf(report))
}

function reasonOf(report: HistoryReport): string {
  const { outcome } = report
  switch (outcome.verdict) {
    case 'linearizable':
      return ''
    case 'inconclusive':
      return `: ${outcome.reason}`
    case 'violated': {
      if (outcome.unplaced === undefined) {
        return `: ${outcome.part} has no order; the time ran out before it was known where it fails`
      }
      const { process, returnLine } = recordedOf(report, outcome.unplaced)
      const operation = operationText(recordedOf(report, outcome.unplaced))
      return `: ${outcome.part}, line ${returnLine}, process ${process}: ${operation}`
    }
  }
}

export function certaintyText(report: HistoryReport): string {
  const { certainty, oddsOfCollision = 0 } = certaintyOf(report)
  switch (certainty) {
    case undefined:
      if (report.examined.count === 0) return 'none: this history tests nothing'
      return 'none: it may be linearizable or not'
    case 'exact':
      if (report.outcome.verdict === 'linearizable') {
        return 'exact: a linearization was found and verified'
      }
      return report.outcome.states === 0
        ? 'exact: the call and return times rule out every order'
        : 'exact: every order was ruled out, comparing whole states'
    case 'by hash':
      return `by hash: every order was ruled out, by states compared by 64 bits of hash; the odds that this missed one are below ${oddsOfCollision.toExponential(0)}`
  }
}
