import { styleText } from 'node:util'
import {
  type Anomaly,
  type AnomalyExample,
  type Dependency,
  isolationLevels,
  type TransactionReport,
  type TransactionVerdict,
} from '@quorate/histories/isolation'
import {
  contentText,
  forbiddenFirst,
  linesText,
  maxShownSteps,
  occurrenceText,
  omittedText,
  originOf,
  verdictText,
} from '@quorate/histories/transactions/report-wording'
import { shownOperations } from '@quorate/histories/transactions/shown-operations'
import { oneLine } from '@quorate/primitives/usage-error'
import { maxOf } from '@quorate/protocol-api'
import { labelled } from '@quorate/reports/output/text-layout'
import { styledAs } from '@quorate/reports/output/verdict-style'

const labelWidth = 16
const maxOperationCharacters = 120
const maxShownCases = 8

/** One history, for a person to read: the verdict first, then the evidence. */
export function transactionsText(file: string, report: TransactionReport, columns: number): string {
  const name = oneLine(file)
  const heading = labelled(name, name.length + 2, contentText(report), columns)
  const lines = [
    styleText('bold', name) + heading.slice(name.length),
    verdictLine(report),
    ...summaryLines(report, columns),
    ...forbiddenFirst(report).flatMap((anomaly) => anomalyLines(anomaly, columns)),
  ]
  return `${lines.join('\n')}\n`
}

/** Several histories, a line each. */
export function overviewLine(file: string, report: TransactionReport, width: number): string {
  return `${oneLine(file).padEnd(width)}  ${verdictLine(report)}\n`
}

function verdictLine(report: TransactionReport): string {
  const { verdict, detail } = verdictText(report)
  return styledAs(report.verdict, verdict) + detail
}

/** The verdicts of all isolation levels, and the notes. */
function summaryLines(report: TransactionReport, columns: number): string[] {
  const row = (label: string, text: string) => labelled(`  ${label}`, labelWidth, text, columns)
  const levelsRow = (label: string, verdict: TransactionVerdict) => {
    const levels = isolationLevels.filter((level) => report.levels[level] === verdict)
    if (levels.length === 0) return []
    const text =
      levels.length === isolationLevels.length ? 'every isolation level' : levels.join(', ')
    return row(label, text)
  }
  return [
    levelsRow('satisfies', 'held'),
    levelsRow('violates', 'violated'),
    levelsRow('undecided', 'inconclusive'),
    report.notes.map((note) => row('note', note)),
  ].flat()
}

function anomalyLines(anomaly: Anomaly, columns: number): string[] {
  const [example] = anomaly.examples
  return [
    '',
    `${styleText('bold', anomaly.type)}  ${occurrenceText(anomaly)}`,
    labelled('', 2, anomaly.definition, columns),
    ...(example === undefined ? [] : exampleLines(example, columns)),
  ]
}

function exampleLines(
  { transactions, cycle, cases = [], explanation }: AnomalyExample,
  columns: number,
): string[] {
  const shown = transactions.slice(0, maxShownSteps)
  const nameWidth = maxOf(shown.map(({ name }) => name.length))
  const transactionRows = shown.map((transaction): Row => {
    const origin = oneLine([...originOf(transaction), linesText(transaction)].join(', '))
    const operations = shownOperations(transaction, maxOperationCharacters).map(({ text }) => text)
    return [`${transaction.name.padEnd(nameWidth)}  ${origin}`, operations.join(', ')]
  })
  const edgeLines = (edges: readonly Dependency[], indent: string) =>
    aligned(
      edges
        .slice(0, maxShownSteps)
        .map(
          ({ from, kind, to, explanation }): Row => [
            `${indent}${from.padEnd(nameWidth)} ─${kind}→ ${to}`,
            explanation,
          ],
        ),
      columns,
    )
  const omittedCases = cases.length - maxShownCases
  return [
    ...aligned(transactionRows, columns),
    ...(cycle === undefined ? [labelled('', 4, explanation, columns)] : edgeLines(cycle, '')),
    ...(transactions.length > maxShownSteps ? [`    ${omittedText(transactions.length)}`] : []),
    ...cases
      .slice(0, maxShownCases)
      .flatMap((one) => [
        labelled('', 4, `${one.condition}:`, columns),
        ...edgeLines(one.cycle, '  '),
        ...(one.cycle.length > maxShownSteps ? [`      ${omittedText(one.cycle.length)}`] : []),
      ]),
    ...(omittedCases > 0 ? [`    … and ${omittedCases} more, which --json and --html list.`] : []),
  ]
}

type Row = readonly [label: string, text: string]

function aligned(rows: readonly Row[], columns: number): string[] {
  const width = maxOf(rows.map(([label]) => label.length)) + 6
  return rows.map(([label, text]) => labelled(`    ${label}`, width, text, columns))
}
