import { styleText } from 'node:util'
import { metrics } from '@quorate/incentives/attacks/revenue'
import { type Finding, findingsOf, harmlessText } from '@quorate/incentives/job/findings'
import type { IncentivesReport } from '@quorate/incentives/job/incentives-report'
import {
  curveCaption,
  curveRows,
  cutShortText,
  gammaText,
  metricNames,
  thresholdText,
  upperBound,
} from '@quorate/incentives/job/incentives-wording'
import { paceRows } from '@quorate/incentives/job/pace-report'
import {
  type PaymentsReport,
  paymentsCaption,
  paymentsRows,
  paymentsTable,
} from '@quorate/incentives/job/payments-report'
import { percentText, secondsText } from '@quorate/primitives/quantity'
import { inColumns, labelled } from '@quorate/reports/output/text-layout'
import { commandLine } from './incentives-summary.ts'

const labelWidth = 24

/** What `--details` prints after the three answers. */
export function detailsText(report: IncentivesReport, columns: number): string {
  const { protocol, seed, pace, payments, curve, blocks, wallSeconds } = report
  const searched = blocks > 0 ? `${(blocks / 1e6).toFixed(1)} million blocks in ` : ''
  const cutShort = cutShortText(report)
  const paragraphs = [
    ...(cutShort ? [[labelled('', 0, cutShort, columns)]] : []),
    ...findingsOf(report).map((finding) => findingLines(finding, columns)),
    [heading('The pace'), ...paceRows(pace).map(([label, text]) => row(label, text, columns))],
    ...(curve.length > 0 ? [cheatingLines(report, columns)] : []),
    ...(payments ? [paymentLines(payments, report, columns), notTriedLines(report, columns)] : []),
    [`${protocol}, seed ${seed}: ${searched}${secondsText(wallSeconds * 1e6, { decimals: 1 })}`],
  ]
  return paragraphs.map((lines) => `\n${lines.join('\n')}\n`).join('')
}

const heading = (text: string) => styleText('bold', text)
const row = (label: string, text: string, columns: number) =>
  labelled(`  ${label}`, labelWidth, text, columns)
const indented = (text: string, columns: number) => labelled('', 2, text, columns)
const tableOf = (rows: readonly string[][]) => inColumns(rows.map((cells) => ['', ...cells]))

function findingLines({ title, sentences, commands }: Finding, columns: number): string[] {
  return [
    heading(labelled('', 0, title, columns)),
    ...sentences.map((sentence) => indented(sentence, columns)),
    ...commands.map((command) => commandLine(command, 2)),
  ]
}

function cheatingLines(report: IncentivesReport, columns: number): string[] {
  const { attacks } = report
  const thresholdRows = metrics.flatMap((metric) => {
    const attack = attacks[metric]
    const result = row(metricNames[metric], thresholdText(report, metric), columns)
    if (!attack) return [result]
    if (metric === 'income' && attack.command === attacks.share?.command)
      return [result, row('', 'The attack is the same.', columns)]
    // An attack's own revenue is not shown: the table has that of the same hash power, from other seeds.
    return [
      result,
      row('', attack.explanation, columns),
      row(
        '',
        `To see it with ${percentText(attack.hashShare, { maxDecimals: 2 })} (--open shows it in the lab):`,
        columns,
      ),
      commandLine(attack.command, labelWidth),
    ]
  })
  const harmless = harmlessText(report)
  return [
    heading('Cheating'),
    ...thresholdRows,
    row('ties', gammaText(report), columns),
    ...(harmless ? [row('timestamps', harmless, columns)] : []),
    '',
    indented(curveCaption, columns),
    tableOf(curveRows(report)),
  ]
}

function paymentLines(
  payments: PaymentsReport,
  { doubleSpend }: IncentivesReport,
  columns: number,
): string[] {
  const rows = paymentsRows(payments).map(([label, text]) => row(label, text, columns))
  return [
    heading('Payments'),
    ...rows,
    ...(doubleSpend
      ? [
          row(
            '',
            `To see it undo a final block with ${percentText(doubleSpend.hashShare)}:`,
            columns,
          ),
          commandLine(doubleSpend.command, labelWidth),
        ]
      : []),
    '',
    indented(paymentsCaption, columns),
    tableOf(paymentsTable(payments)),
  ]
}

function notTriedLines({ notTried }: IncentivesReport, columns: number): string[] {
  return [
    heading('Not tried'),
    indented(upperBound, columns),
    ...notTried.map((text) => labelled('  - ', 4, text, columns)),
  ]
}
