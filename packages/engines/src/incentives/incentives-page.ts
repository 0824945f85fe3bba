import { type Metric, metrics } from '@quorate/core/incentives/revenue'
import { lineChart } from '../pictures/line-chart.ts'
import { figure, figures, items, page, table } from '../pictures/page.ts'
import type { IncentivesReport } from './incentives-report.ts'
import {
  conclusionOf,
  curveRows,
  gammaText,
  metricNames,
  percent,
  thresholdText,
  upperBound,
} from './incentives-wording.ts'

/** The report as a page with plots that opens from a file. */
export function incentivesPage(report: IncentivesReport): string {
  const { protocol, seed, attacks, violation, curve } = report
  const [head = [], ...rows] = curveRows(report)
  const findings = metrics.map((metric) => ({
    title: `By ${metricNames[metric]}: ${thresholdText(report, metric)}`,
    attack: attacks[metric],
  }))
  if (violation)
    findings.unshift({
      title: `With ${percent(violation.hashShare)}, ${violation.message}`,
      attack: { ...violation, revenue: 0 },
    })
  const plots = metrics
    .filter((metric) => curve.some((point) => point[metric]))
    .map((metric) => plotOf(report, metric))
  const sections = [
    {
      title: 'Revenue against hash power',
      text: 'The best way to cheat that was found at each share, measured on fresh seeds. It pays where it is above honest mining.',
      content: figures(plots) + table('Revenue', head, rows),
    },
    {
      title: 'The attacks',
      text: 'Add --open to a command to watch it in the lab.',
      content: items(
        findings.map(({ title, attack }) => ({
          title,
          sentences: attack ? [attack.explanation] : [],
          commands: attack ? [`npx ${attack.command}`] : [],
        })),
      ),
    },
    {
      title: 'Not tried',
      text: upperBound,
      content: items(report.notTried.map((title) => ({ title, sentences: [], commands: [] }))),
    },
  ]
  return page(
    `Incentives of ${protocol}`,
    `${conclusionOf(report).answer} ${gammaText(report)}`,
    sections,
    `Seed ${seed}.`,
  )
}

function plotOf(report: IncentivesReport, metric: Metric): string {
  const { curve } = report
  const cheating = curve.flatMap(({ hashShare, [metric]: best }) =>
    best
      ? [{ x: 100 * hashShare, y: 100 * best.value, low: 100 * best.low, high: 100 * best.high }]
      : [],
  )
  const honest = curve.map(({ hashShare, honest }) => ({ x: 100 * hashShare, y: 100 * honest }))
  const [title, caption] = [`By ${metricNames[metric]}`, thresholdText(report, metric)]
  const chart = lineChart({
    title,
    caption,
    x: { label: 'hash power (%)', scale: 'linear' },
    y: { label: `${metricNames[metric]} (%)`, scale: 'linear' },
    series: [
      { name: 'cheating', style: 'line', points: cheating },
      { name: 'honest', style: 'curve', points: honest },
    ],
  })
  return figure(title, caption, chart)
}
