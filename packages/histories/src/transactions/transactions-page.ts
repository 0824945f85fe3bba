import { basename } from 'node:path'
import { element, escaped } from '@quorate/reports/diagram/markup'
import { page, type Section } from '@quorate/reports/pages/page'
import {
  type Anomaly,
  type AnomalyExample,
  type Dependency,
  forbids,
  type IsolationLevel,
  type TransactionReport,
} from '../isolation/index.ts'
import { drawingStyle, exampleDrawing } from './example-drawing.ts'
import {
  contentText,
  forbiddenFirst,
  maxShownSteps,
  occurrenceText,
  omittedText,
  verdictMarks,
  verdictText,
} from './report-wording.ts'

const style = `${drawingStyle}
.txn-levels{min-width:min(100%,760px)}.txn-levels a{color:inherit}
.txn-held{color:var(--t2)}.txn-violated{color:var(--fault)}.txn-inconclusive{color:var(--ink-2)}
.txn-example{display:flex;flex-wrap:wrap;gap:12px 36px;align-items:center;margin:16px 0}
.txn-reasons{flex:1 1 320px;max-width:62ch;overflow-wrap:anywhere}.txn-reasons p{margin:0}
.txn-reasons .txn-case{margin:12px 0 6px;font-weight:650}
.txn-reasons ol{list-style:none;margin:0 0 12px;padding:0;display:grid;gap:10px}
.txn-reasons b{display:block;font:650 12px/20px ui-monospace,SFMono-Regular,Menlo,Consolas,monospace}
.txn-more summary{cursor:pointer;color:var(--ink-2)}
.txn-legend{display:grid;grid-template-columns:auto 1fr;gap:4px 16px;margin:0}.txn-legend dd{margin:0}.txn-legend dt{font-weight:650}
`

/** Each level, and its variants with the order within processes and in real time. */
const levelRows: readonly (readonly IsolationLevel[])[] = [
  ['read-uncommitted', 'strong-session-read-uncommitted', 'strong-read-uncommitted'],
  ['read-committed', 'strong-session-read-committed', 'strong-read-committed'],
  ['cursor-stability'],
  ['consistent-view'],
  ['repeatable-read'],
  ['snapshot-isolation', 'strong-session-snapshot-isolation', 'strong-snapshot-isolation'],
  ['serializable', 'strong-session-serializable', 'strict-serializable'],
]

const edgeMeanings = {
  ww: 'The second transaction wrote a later version of a key than the first.',
  wr: 'The second transaction read what the first wrote.',
  rw: 'The first transaction read a key without seeing what the second wrote to it.',
  process: 'One client ran the first transaction, and later the second.',
  realtime: 'The first transaction completed before the second was invoked.',
} as const

/** A page with the isolation levels of a history, and a picture of each anomaly. */
export function transactionsPage(file: string, report: TransactionReport): string {
  const { verdict, detail } = verdictText(report)
  return page(
    `${file === '-' ? 'standard input' : basename(file)}: ${verdict.slice(2)}`,
    `${verdict}${detail}. Checked: ${contentText(report)}.`,
    transactionsSections(report),
    'The anomalies: Adya, 1999. The method: Kingsbury and Alvaro, 2020. Drawn by quorate transactions.',
  )
}

/** The parts of the page, with their own style sheet, so that another page can embed them. */
export function transactionsSections(report: TransactionReport): Section[] {
  const hasCycles = report.anomalies.some(
    ({ examples }) => (examples[0]?.cycle ?? examples[0]?.cases) !== undefined,
  )
  return [
    levelsSection(report),
    ...forbiddenFirst(report).map(anomalySection),
    ...(hasCycles ? [legendSection()] : []),
  ]
}

function levelsSection(report: TransactionReport): Section {
  const heads = [
    'level',
    'alone',
    'with process order (strong session)',
    'with real time (strong, strict)',
  ]
  const rows = levelRows.map((levels) =>
    element(
      'tr',
      {},
      element('th', { scope: 'row' }, levels[0]) +
        [0, 1, 2].map((i) => levelCell(report, levels[i])).join(''),
    ),
  )
  const head = element(
    'tr',
    {},
    heads.map((text) => element('th', { scope: 'col' }, text)).join(''),
  )
  return {
    title: 'Isolation levels',
    text: ['A violated level names the most severe anomaly that it forbids.', ...report.notes].join(
      ' ',
    ),
    content:
      element('style', {}, style) +
      element(
        'div',
        {
          class: 'wide',
          tabindex: 0,
          role: 'region',
          'aria-label': 'The verdict for each isolation level',
        },
        element(
          'table',
          { class: 'txn-levels' },
          element('thead', {}, head) + element('tbody', {}, rows.join('\n')),
        ),
      ),
  }
}

function levelCell(report: TransactionReport, level: IsolationLevel | undefined): string {
  if (level === undefined) return element('td', {})
  const verdict = report.levels[level]
  const type = report.anomalies.find((anomaly) => forbids(level, anomaly.type))?.type
  const text = type === undefined ? verdict : element('a', { href: `#anomaly-${type}` }, type)
  return element(
    'td',
    { class: `short txn-${verdict}`, title: level },
    `${verdictMarks[verdict]} ${text}`,
  )
}

function anomalySection(anomaly: Anomaly): Section {
  const { type, definition } = anomaly
  const [first = '', ...others] = anomaly.examples.map((example, i) =>
    exampleMarkup(example, `${type}, example ${i + 1}`),
  )
  const summary = element(
    'summary',
    {},
    others.length === 1 ? 'Another example' : `${others.length} more examples`,
  )
  const more =
    others.length === 0
      ? ''
      : element('details', { class: 'txn-more' }, summary + others.join('\n'))
  return {
    title: `${type}: ${occurrenceText(anomaly)}`,
    text: definition,
    content: element(
      'div',
      { id: `anomaly-${type}`, style: 'scroll-margin-top:96px' },
      first + more,
    ),
  }
}

function exampleMarkup(example: AnomalyExample, label: string): string {
  const { cycle, cases = [], transactions, explanation } = example
  const omitted = transactions.length > maxShownSteps ? `${omittedText(transactions.length)} ` : ''
  const reasons = [
    cycle === undefined ? '' : cycleMarkup(cycle),
    element('p', {}, escaped(omitted + explanation)),
    ...cases.flatMap((one) => [
      element('p', { class: 'txn-case' }, escaped(`${one.condition}:`)),
      cycleMarkup(one.cycle),
      one.cycle.length > maxShownSteps ? element('p', {}, omittedText(one.cycle.length)) : '',
    ]),
  ]
  return element(
    'div',
    { class: 'txn-example' },
    exampleDrawing(example, label) + element('div', { class: 'txn-reasons' }, reasons.join('')),
  )
}

function cycleMarkup(cycle: readonly Dependency[]): string {
  const steps = cycle.slice(0, maxShownSteps).map((edge, i) => {
    const title = escaped(`${i + 1} ${edge.kind}: ${edge.from} → ${edge.to}`)
    const heading = element('b', { class: `txn-${edge.kind}` }, title)
    return element('li', {}, heading + escaped(edge.explanation))
  })
  return element('ol', {}, steps.join(''))
}

function legendSection(): Section {
  const entries = Object.entries(edgeMeanings).map(
    ([kind, meaning]) => element('dt', { class: `txn-${kind}` }, kind) + element('dd', {}, meaning),
  )
  return {
    title: 'How to read a cycle',
    text: 'Each row is a transaction, with its reads (r) and its writes (append, w) from left to right. An arrow says that one transaction must precede another, so no serial order can explain a cycle.',
    content: element('dl', { class: 'txn-legend' }, entries.join('')),
  }
}
