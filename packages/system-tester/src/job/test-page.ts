import type { TransactionReport } from '@quorate/histories/isolation'
import { transactionsSections } from '@quorate/histories/transactions/transactions-page'
import { element, escaped } from '@quorate/reports/diagram/markup'
import { diagramSection } from '@quorate/reports/pages/diagram-page'
import { explanationPage } from '@quorate/reports/pages/explanation-page'
import { type LineChart, lineChart } from '@quorate/reports/pages/line-chart'
import { figure, figures, type Section, table } from '@quorate/reports/pages/page'
import { detailSections, summaryPage } from '@quorate/reports/pages/summary-page'
import { functionText } from '../function-coverage/coverage-text.ts'
import { type CheckedRun, diagramOfTest, type HistoryEvent, parseTestFault } from '../index.ts'
import { HostNames } from '../results/host-names.ts'
import { lastLines } from '../results/log-excerpt.ts'
import { testDetails } from './test-details.ts'
import { coverageOf, type Finding, sizeText } from './test-finding.ts'
import { testSummary } from './test-summary.ts'

const maxMoments = 80
const logLines = 100
const intervals = 40

/** The report on a test, as one HTML file. */
export function testPage(finding: Finding): string {
  const { shown, shrunk, explanation } = finding
  const diagram = explanation ? undefined : diagramOfTest(shown, maxMoments)
  const ofRun = [
    diagram && diagram.moments.length > 0 && diagramSection(diagram),
    operationsSection(shown),
    logsSection(shown),
  ]
  const sections = [
    ...anomalySections(shrunk ?? shown),
    shrunk && {
      title: 'The run before shrinking',
      text: `It was shrunk from ${sizeText(shown)} to ${sizeText(shrunk)}. The rest of this page is about the whole run.`,
      content: '',
    },
    coverageSection(finding),
    ...detailSections(testDetails(finding)),
    ...ofRun,
  ].filter((section) => section !== false && section !== undefined)
  return explanation
    ? explanationPage(explanation, sections, finding.replay)
    : summaryPage((maxItems) => testSummary(finding, maxItems), sections, finding.replay)
}

/** For a workload of transactions: the isolation levels that its history satisfies, and a picture of each anomaly. */
function anomalySections({ report: { details } }: CheckedRun): Section[] {
  return details && 'transactions' in details
    ? transactionsSections(details.transactions as TransactionReport)
    : []
}

function coverageSection(finding: Finding): Section | false {
  const { functionsNeverRun = [], hostsWithoutCoverage = [] } = coverageOf(finding) ?? {}
  const title = `Functions that ${hostsWithoutCoverage.length > 0 ? 'may never have run' : 'never ran'}`
  const rows = functionsNeverRun.map((one) => [functionText(one)])
  return (
    rows.length > 0 && {
      title,
      text: 'The verdict says nothing about this code. The functions within these are not listed.',
      content: table(title, ['function'], rows),
    }
  )
}

function operationsSection(shown: CheckedRun): Section | false {
  const { report } = shown
  const counts = Object.entries(report.operations.byFunction).map(
    ([f, { invoked, ok, fail, info }]) => [f, ...[invoked, ok, fail, info].map(String)],
  )
  return (
    counts.length > 0 && {
      title: 'Operations',
      text: 'An operation whose outcome is unknown may still take effect. The whole history is in history.jsonl.',
      content:
        figures(charts(shown)) +
        table('Operations', ['function', 'invoked', 'ok', 'failed', 'unknown'], counts),
    }
  )
}

function logsSection({ run }: CheckedRun): Section | undefined {
  const names = new HostNames(run)
  const logs = [...run.nodes.values()]
    .filter(({ log }) => log.trim() !== '')
    .map(({ name, log }) =>
      element(
        'details',
        {},
        element('summary', {}, escaped(names.of(name))) +
          element('pre', {}, escaped(lastLines(log, logLines).join('\n'))),
      ),
    )
  const text = 'The last lines of each node. The folder node-logs has them all.'
  return logs.length > 0 ? { title: 'Standard error', text, content: logs.join('') } : undefined
}

/** The rate and the latency of the operations before the final reads, by the interval in which they ended. */
function charts({ run: { plan, clients } }: CheckedRun): string[] {
  const endSeconds = plan.endMicros / 1e6
  const count = Math.max(1, Math.min(intervals, Math.floor(clients.history.length / 20)))
  const width = endSeconds / count
  const buckets = Array.from(
    { length: count },
    (): { type: HistoryEvent['type']; latencyMs: number }[] => [],
  )
  const invokedMicros = new Map<number, number>()
  for (const { type, process, timeMicros, isFinal } of clients.history) {
    if (type === 'invoke') invokedMicros.set(process, timeMicros)
    else if (!isFinal)
      buckets[Math.min(count - 1, Math.floor(timeMicros / 1e6 / width))]?.push({
        type,
        latencyMs: (timeMicros - (invokedMicros.get(process) ?? 0)) / 1e3,
      })
  }
  const series = (
    name: string,
    measure: (bucket: (typeof buckets)[number]) => number | undefined,
  ) => ({
    name,
    style: 'line' as const,
    points: buckets.flatMap((bucket, i) => {
      const y = measure(bucket)
      return y === undefined ? [] : [{ x: (i + 0.5) * width, y }]
    }),
  })
  const rateOf = (name: string, wanted: HistoryEvent['type']) =>
    series(name, (bucket) => bucket.filter(({ type }) => type === wanted).length / width)
  const quantile = (name: string, share: number) =>
    series(name, (bucket) => {
      const sorted = bucket
        .filter(({ type }) => type === 'ok')
        .map(({ latencyMs }) => latencyMs)
        .sort((one, other) => one - other)
      return sorted[Math.floor(share * (sorted.length - 1))]
    })
  const spans = plan.faults
    .map((spec) => parseTestFault(spec, plan.settings.nodeIds))
    .map(({ atMicros, forMicros = plan.endMicros }) => ({
      from: atMicros / 1e6,
      to: Math.min(endSeconds, (atMicros + forMicros) / 1e6),
      label: '',
    }))
  const shaded = spans.filter(({ from, to }, i) => from < to && from !== spans[i - 1]?.from)
  const common = { x: { label: 'seconds', scale: 'linear' }, shaded, namesBelow: true } as const
  const faults = shaded.length > 0 ? ' Faults are shaded.' : ''
  const latencies = [quantile('median', 0.5), quantile('max', 1)]
  return [
    chartFigure({
      ...common,
      title: 'Rate',
      caption: `Operations that ended, by their outcome.${faults}`,
      y: { label: 'per second', scale: 'linear' },
      series: [rateOf('ok', 'ok'), rateOf('failed', 'fail'), rateOf('unknown', 'info')],
    }),
    chartFigure({
      ...common,
      title: 'Latency',
      caption: `From a request to its successful reply.${faults}`,
      y: { label: 'ms', scale: 'linear' },
      series: latencies,
    }),
  ]
}

function chartFigure(chart: LineChart): string {
  const series = chart.series.filter(({ points }) => points.some(({ y }) => y > 0))
  return series.length > 0
    ? figure(chart.title, chart.caption, lineChart({ ...chart, series }))
    : ''
}
