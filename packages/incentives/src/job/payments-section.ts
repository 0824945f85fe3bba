import { percentText } from '@quorate/primitives/quantity'
import { element } from '@quorate/reports/diagram/markup'
import { lineChart } from '@quorate/reports/pages/line-chart'
import { figure, figures, items, type Section, table } from '@quorate/reports/pages/page'
import { isMeasured } from '@quorate/user-chains/double-spend/chance-text'
import { questionTexts } from './answers.ts'
import {
  type Chance,
  type PaymentsReport,
  paymentsAnswer,
  paymentsCaption,
  paymentsRows,
  paymentsTable,
} from './payments-report.ts'

/** The chart has five hues. */
const plottedShares = [0.1, 0.2, 0.3, 0.4, 0.51]

/** The part of the page about double spending. */
export function paymentsSection(
  payments: PaymentsReport,
  command?: string,
  budgetFactor = 1,
): Section {
  const [[first = '', ...columns] = [], ...rows] = paymentsTable(payments)
  const head = [first, ...columns.map((name) => (/^\d/.test(name) ? `depth ${name}` : name))]
  const details = paymentsRows(payments).map(([label, text], i, all) => ({
    title: label.replace(/^./, (letter) => letter.toUpperCase()),
    sentences: [text],
    // The last row describes the attack that the command runs.
    commands: command && i === all.length - 1 ? [`npx ${command}`] : [],
  }))
  // A curve of lower bounds would look like the chances themselves.
  const plots = payments.longRaces ? [] : [plotOf(payments)]
  return {
    title: questionTexts.payments,
    text: paymentsAnswer(payments, budgetFactor),
    content:
      figures([...plots, element('div', {}, items(details))]) + table(paymentsCaption, head, rows),
  }
}

function plotOf({ attackers, depths }: PaymentsReport): string {
  const series = attackers
    .filter(({ hashShare }) => plottedShares.includes(hashShare))
    .map(({ hashShare, byDepth }) => ({
      name: `${percentText(hashShare)} of the hash power`,
      style: 'line' as const,
      points: depths.flatMap((depth, i) => {
        const chance = byDepth[i] as Chance
        if (!isMeasured(chance)) return []
        return [{ x: depth, y: 100 * chance.value, low: 100 * chance.low, high: 100 * chance.high }]
      }),
    }))
  const isDeep = series.some(({ points }) => points.some(({ x }) => x > 50))
  const title = 'The chance that the best attack undoes a payment'
  const caption =
    'The bars are 95% confidence intervals. A line ends where reversals were too rare to measure, and the table then gives an upper bound.'
  const chart = lineChart({
    title,
    caption,
    x: { label: 'confirmations', scale: isDeep ? 'log' : 'linear' },
    y: { label: 'chance (%)', scale: 'log' },
    series,
    namesBelow: true,
  })
  return figure(title, caption, chart)
}
