import { percentText } from '@quorate/primitives/quantity'
import { lineChart } from '@quorate/reports/pages/line-chart'
import { figure, figures, items, page, type Section, table } from '@quorate/reports/pages/page'
import { type Metric, metrics } from '../attacks/revenue.ts'
import { maxHashShare } from '../attacks/thresholds.ts'
import { answersOf, questionTexts } from './answers.ts'
import { type Finding, findingsOf, harmlessText } from './findings.ts'
import type { IncentivesReport } from './incentives-report.ts'
import {
  curveRows,
  cutShortText,
  gainOf,
  gammaText,
  metricNames,
  thresholdText,
  upperBound,
} from './incentives-wording.ts'
import { paceSection } from './pace-section.ts'
import { paymentsSection } from './payments-section.ts'

const howToWatch = 'Add --open to a command to watch it in the lab.'

/** The report as a page with plots that opens from a file. */
export function incentivesPage(report: IncentivesReport): string {
  const { protocol, seed, pace, payments, notTried } = report
  const answers = answersOf(report).map(({ question, answer }) => sentenceItem(answer, question))
  const findings = findingsOf(report)
  const sections: Section[] = [{ title: 'The answers', text: '', content: listOf(answers) }]
  if (findings.length > 0)
    sections.push({ title: 'What is wrong', text: howToWatch, content: listOf(findings) })
  sections.push(paceSection(pace))
  if (report.curve.length > 0) sections.push(cheatingSection(report))
  if (payments)
    sections.push(paymentsSection(payments, report.doubleSpend?.command, report.budgetFactor), {
      title: 'Not tried',
      text: `${upperBound} ${cutShortText(report) ?? ''}`.trim(),
      content: listOf(notTried.map((text) => sentenceItem(text))),
    })
  return page(`Incentives of ${protocol}`, '', sections, `Seed ${seed}.`)
}

const sentenceItem = (sentence: string, title = ''): Finding => ({
  title,
  sentences: [sentence],
  commands: [],
})

const listOf = (all: readonly Finding[]) =>
  items(all.map((one) => ({ ...one, commands: one.commands.map((command) => `npx ${command}`) })))

function cheatingSection(report: IncentivesReport): Section {
  const [head = [], ...rows] = curveRows(report)
  const plots = metrics
    .filter((metric) => report.curve.some((point) => point[metric]))
    .map((metric) => plotOf(report, metric))
  const attacks = metrics.map((metric): Finding => {
    const attack = report.attacks[metric]
    return {
      title: `By ${metricNames[metric]}: ${thresholdText(report, metric)}`,
      sentences: attack ? [attack.explanation] : [],
      commands: attack ? [attack.command] : [],
    }
  })
  const harmless = harmlessText(report)
  return {
    title: questionTexts.cheating,
    text: `How much more than honest mining the best attack earns at each hash power, measured on fresh seeds. ${gammaText(report)} ${howToWatch}`,
    content:
      figures(plots) +
      listOf(harmless ? [...attacks, sentenceItem(harmless)] : attacks) +
      table('Revenue', head, rows),
  }
}

function plotOf(report: IncentivesReport, metric: Metric): string {
  const points = report.curve.flatMap(({ hashShare, honest, [metric]: best }) => {
    if (!best || honest <= 0) return []
    const x = 100 * hashShare
    const gain = (revenue: number) => 100 * gainOf(revenue, honest)
    // Where no attack pays, the best strategy is honest mining.
    return best.pays
      ? { x, y: gain(best.value), low: gain(best.low), high: gain(best.high) }
      : { x, y: 0 }
  })
  const threshold = report.thresholds[metric]
  const [title, caption] = [`By ${metricNames[metric]}`, thresholdText(report, metric)]
  const chart = lineChart({
    title,
    caption,
    x: { label: 'hash power (%)', scale: 'linear' },
    y: { label: 'gain over honest mining (%)', scale: 'linear' },
    series: [{ name: 'gain', style: 'line', points }],
    shaded:
      threshold === null
        ? []
        : [
            {
              from: 100 * threshold,
              to: 100 * maxHashShare,
              label: `from ${percentText(threshold, { maxDecimals: 2 })}`,
            },
          ],
  })
  return figure(title, caption, chart)
}
