import { styleText } from 'node:util'
import { percentText, secondsText } from '@quorate/core/base/quantity'
import { metrics } from '@quorate/core/user-chains/incentives/revenue'
import { inColumns, labelled, labelledCommand } from '@quorate/engines/output/text-layout'
import { styledAs } from '@quorate/engines/output/verdict-style'
import { type Answer, answersOf } from '@quorate/engines/user-chains/answers'
import { type Finding, findingsOf, harmlessText } from '@quorate/engines/user-chains/findings'
import type { IncentivesReport } from '@quorate/engines/user-chains/incentives-report'
import {
  curveCaption,
  curveRows,
  gammaText,
  metricNames,
  thresholdText,
  upperBound,
} from '@quorate/engines/user-chains/incentives-wording'
import { paceRows } from '@quorate/engines/user-chains/pace-report'
import {
  type PaymentsReport,
  paymentsCaption,
  paymentsRows,
  paymentsTable,
} from '@quorate/engines/user-chains/payments-report'
import { asTyped } from '../run/run-text.ts'

const questionWidth = 25
const labelWidth = 24
const marks = { violated: '×', inconclusive: '…' } as const

export function incentivesText(report: IncentivesReport, columns: number): string {
  const { protocol, seed, pace, payments, blocks, wallSeconds } = report
  const searched = blocks > 0 ? `${(blocks / 1e6).toFixed(1)} million blocks in ` : ''
  const paragraphs = [
    answersOf(report).map((answer) => answerLine(answer, columns)),
    ...findingsOf(report).map((finding) => findingLines(finding, columns)),
    [heading('The pace'), ...paceRows(pace).map(([label, text]) => row(label, text, columns))],
    ...(payments
      ? [
          cheatingLines(report, columns),
          paymentLines(payments, columns),
          notTriedLines(report, columns),
        ]
      : []),
    [`${protocol}, seed ${seed}: ${searched}${secondsText(wallSeconds * 1e6, { decimals: 1 })}`],
  ]
  return `${paragraphs.map((lines) => lines.join('\n')).join('\n\n')}\n`
}

const heading = (text: string) => styleText('bold', text)
const row = (label: string, text: string, columns: number) =>
  labelled(`  ${label}`, labelWidth, text, columns)
const indented = (text: string, columns: number) => labelled('', 2, text, columns)
const tableOf = (rows: readonly string[][]) => inColumns(rows.map((cells) => ['', ...cells]))

function answerLine({ question, answer, verdict }: Answer, columns: number): string {
  if (!verdict) return heading(labelled(question, questionWidth, answer, columns))
  return styledAs(
    verdict,
    labelled(question, questionWidth, `${marks[verdict]} ${answer}`, columns),
  )
}

function findingLines({ title, sentences, commands }: Finding, columns: number): string[] {
  return [
    heading(labelled('', 0, title, columns)),
    ...sentences.map((sentence) => indented(sentence, columns)),
    ...commands.map((command) => labelledCommand('', 2, asTyped(command), columns)),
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
      labelledCommand('', labelWidth, asTyped(attack.command), columns),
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

function paymentLines(payments: PaymentsReport, columns: number): string[] {
  const rows = paymentsRows(payments).map(([label, text]) => row(label, text, columns))
  return [
    heading('Payments'),
    ...rows,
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
