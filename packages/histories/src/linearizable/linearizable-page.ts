import { pluralize, secondsText } from '@quorate/primitives/quantity'
import { capitalize } from '@quorate/protocol-api/text/caption-text'
import { element, escaped } from '@quorate/reports/diagram/markup'
import { page, type Section, table } from '@quorate/reports/pages/page'
import { operationText } from '../readers/history-text.ts'
import type { RecordedOperation } from '../readers/recorded-history.ts'
import { drawingStyle, historyDrawing, short } from './history-drawing.ts'
import { type Drawn, type HistoryLayout, historyLayout } from './history-layout.ts'
import { doubtsOf, type HistoryReport, recordedOf, whyUnplaced } from './history-report.ts'
import { certaintyText, contentText, shortReason, verdictNames } from './report-wording.ts'

/** At most this many parts of a history without a violation are drawn. */
const maxParts = 3
const maxLabelLength = 24

/**
 * A page with a picture of a history: what happened just before a violation, or the beginnings of the
 * largest parts.
 */
export function linearizablePage(report: HistoryReport): string {
  const { file, outcome } = report
  const drawn = drawnParts(report)
  return page(
    `${file}: ${verdictNames[outcome.verdict].slice(2)}`,
    `${verdictNames[outcome.verdict]}${shortReason(report)}.`,
    [
      ...drawn.flatMap((part) => partSections(report, part)),
      {
        title: 'The check',
        text: `${capitalize(contentText(report))}. ${capitalize(report.examined.text)} examined. ${pluralize(outcome.states, 'state')} searched in ${secondsText(report.seconds * 1e6, { decimals: 2 })}.`,
        content: [`Certainty: ${certaintyText(report)}.`, ...doubtsOf(report).map(doubtSentence)]
          .map((text) => element('p', {}, escaped(text)))
          .join(''),
      },
    ],
    'Linearizability: Herlihy and Wing, 1990. The search: Wing and Gong, 1993; Lowe, 2017. Drawn by quorate linearizable.',
  )
}

interface DrawnPart extends Drawn {
  readonly name: string
}

function drawnParts(report: HistoryReport): readonly DrawnPart[] {
  const { outcome, recorded } = report
  const parts = report.parts.map(({ name, operations }) => ({
    name,
    operations: operations.map((operation) => recordedOf(report, operation)),
  }))
  const drawn = (
    { name, operations }: Pick<DrawnPart, 'name' | 'operations'>,
    order: readonly { readonly command: unknown }[],
    unplaced?: RecordedOperation,
  ): DrawnPart => ({
    name,
    history: recorded,
    operations,
    order: order.map((operation) => recordedOf(report, operation)),
    unplaced,
    labelOf: labelsOf(operations),
  })
  if (outcome.verdict === 'violated') {
    const part = parts.find(({ name }) => name === outcome.part) ?? {
      name: outcome.part,
      operations: recorded.operations,
    }
    return outcome.unplaced === undefined
      ? [drawn(part, [])]
      : [drawn(part, outcome.longestOrder, recordedOf(report, outcome.unplaced))]
  }
  const largest = [...parts].sort((a, b) => b.operations.length - a.operations.length)
  const orders = new Map(
    outcome.verdict === 'linearizable'
      ? outcome.orders.map(({ name, order }) => [name, order])
      : [],
  )
  return largest.slice(0, maxParts).map((part) => drawn(part, orders.get(part.name) ?? []))
}

/** The labels of operations. They leave out the key if all operations have the same. */
function labelsOf(
  operations: readonly RecordedOperation[],
): (operation: RecordedOperation) => string {
  const keys = new Set(operations.map(({ key }) => JSON.stringify(key)))
  const shown = (operation: RecordedOperation) =>
    keys.size > 1 ? operation : { ...operation, key: undefined }
  return (operation) => short(operationText(shown(operation)), maxLabelLength)
}

function partSections(report: HistoryReport, part: DrawnPart): Section[] {
  const layout = historyLayout(part)
  const { outcome } = report
  const isLocated = outcome.verdict === 'violated' && outcome.unplaced !== undefined
  const title = isLocated ? `Where it fails: ${part.name}` : capitalize(part.name)
  const what = isLocated
    ? `${capitalize(whyUnplaced(report, outcome))}.`
    : `${pluralize(part.operations.length, 'operation')}.`
  return [
    {
      title,
      text: `${what}${leftOutText(layout)}`,
      content:
        element('style', {}, drawingStyle) +
        historyDrawing(layout, `${part.name}: operations by process, in the order of events`) +
        element('p', {}, escaped(legend(layout, part))),
    },
    {
      title: 'The same as a table',
      text: 'In the order of calls; the order found is the one that the marks show.',
      content: tableOf(part, layout),
    },
  ]
}

function leftOutText({ leftOut: { before, after, open } }: HistoryLayout): string {
  const parts = [
    ...(before > 0 ? [`${pluralize(before, 'operation')} answered earlier`] : []),
    ...(after > 0 ? [`${pluralize(after, 'operation')} called later`] : []),
    ...(open > 0 ? [`${pluralize(open, 'operation')} left pending earlier`] : []),
  ]
  return parts.length === 0 ? '' : ` Left out of the picture: ${parts.join(', ')}.`
}

function legend({ bars, faults }: HistoryLayout, { order }: DrawnPart): string {
  const parts = [
    'From left to right: calls and answers in their order; widths are not durations.',
    'A bar is an operation from its call to its answer.',
    ...(order.length > 0 ? ['◆ with a number: where it takes effect in the order found.'] : []),
    ...(bars.some(({ operation }) => operation.return === undefined)
      ? ['Dashed, without an end, with ?: never answered, it may take effect at any time or never.']
      : []),
    ...(bars.some(({ isUnplaced }) => isUnplaced)
      ? ['× in a heavy frame: fits nowhere in the orders tried.']
      : []),
    ...(faults.length > 0 ? ['▼ with a dotted line: a fault.'] : []),
  ]
  return parts.join(' ')
}

function tableOf({ name, order, unplaced }: DrawnPart, { bars }: HistoryLayout): string {
  const numbers = new Map(order.map((operation, index) => [operation, index + 1]))
  const rows = bars.map(({ operation }) => [
    operationText(operation),
    operation.process,
    `line ${operation.callLine}`,
    operation.return === undefined ? 'never' : `line ${operation.returnLine}`,
    operation === unplaced ? 'fits nowhere' : String(numbers.get(operation) ?? 'not in it'),
  ])
  return table(
    `The operations of the picture: ${name}`,
    ['operation', 'process', 'called', 'answered', 'position in the order'],
    rows,
  )
}

function doubtSentence(doubt: string): string {
  return `Unless: ${doubt}.`
}
