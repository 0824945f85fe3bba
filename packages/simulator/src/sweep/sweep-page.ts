import type { Estimate } from '@quorate/primitives/intervals'
import { formatInteger, pluralize } from '@quorate/primitives/quantity'
import { maxOf, minOf } from '@quorate/protocol-api'
import { explanationMarkup } from '@quorate/reports/pages/explanation-page'
import { intervalChart } from '@quorate/reports/pages/interval-chart'
import { lineChart } from '@quorate/reports/pages/line-chart'
import { figure, figures, items, page, type Section, table } from '@quorate/reports/pages/page'
import { linesNeverRunText } from '@quorate/user-code/loader/lines-never-run'
import { sizeText } from '../experiments/index.ts'
import {
  fieldName,
  type PointReport,
  type SweepReport,
  seedsText,
  valueText,
} from '../sweep-rows/index.ts'
import type { SweepResult } from './sweep.ts'
import {
  type Column,
  columnsOfSweep,
  coverageTitle,
  evidenceRows,
  figureText,
  intervalsText,
  missedRateRows,
  missedRateText,
  missedRateTitle,
  rateSentences,
  shareText,
} from './sweep-columns.ts'
import { placementRows } from './sweep-placements.ts'

/** The max lines per plot; more would be hard to tell apart. */
const maxLines = 8
const maxPlots = 6
const maxRows = 40

/** Renders a sweep as a self-contained HTML page with plots. */
export function sweepPage(report: SweepResult): string {
  const { sweep, doneRuns, plannedRuns, complete, hash, runsHash } = report
  const points = report.points.length
  const seeds = seedsText(sweep.seeds)
  const what =
    points === 1 ? seeds.replace('s', 'S') : `${formatInteger(points)} points, each with ${seeds}`
  const doubt = complete && report.because ? ` The sweep is inconclusive: ${report.because}.` : ''
  const lead = `${verdictSentence(report)}${doubt} ${what}.`
  const partial = complete
    ? ''
    : ` It was interrupted: ${formatInteger(doneRuns)} of ${formatInteger(plannedRuns)} runs.`
  const sections: Section[] = [
    ...explanationSection(report),
    {
      title: 'Every point',
      text: [intervalsText(report), ...rateSentences(report)].join(' '),
      content: table('The points of the sweep', ...pointTable(report)),
    },
    ...missedRateSection(report),
    ...evidenceSection(report),
    ...placementSection(report),
    ...verdictSection(report),
    ...variedSections(report),
    ...distributionSection(report),
    ...failureSection(report),
    ...crashSection(report),
    {
      title: 'To repeat this sweep',
      text: 'The sweep as a file: save it, and give its name to quorate sweep. The results are the same, run for run.',
      content: items([{ title: '', sentences: [], commands: [JSON.stringify(sweep)] }]),
    },
  ]
  const foot = `Sweep ${hash}; the hash of all results is ${runsHash}.`
  return page(
    `${sweep.scenario.protocol}: ${pluralize(plannedRuns, 'run')}`,
    lead + partial,
    sections,
    foot,
  )
}

function verdictSentence({ doneRuns, verdicts, sweep, failed }: SweepReport): string {
  const { held, violated, inconclusive } = verdicts
  if (sweep.scenario.expect !== undefined)
    return `${formatInteger(doneRuns - failed)} of ${formatInteger(doneRuns)} runs were ${sweep.scenario.expect.verdict}, as expected.`
  const rest = [
    ...(violated > 0 ? [`${formatInteger(violated)} violated a property`] : []),
    ...(inconclusive > 0 ? [`${formatInteger(inconclusive)} were inconclusive`] : []),
  ]
  const but = rest.length > 0 ? `; ${rest.join(', ')}` : ''
  return `${formatInteger(held)} of ${formatInteger(doneRuns)} runs held${but}.`
}

function pointTable(report: SweepReport): [string[], string[][]] {
  const columns = columnsOfSweep(report)
  const open = report.verdicts.inconclusive > 0
  const heads = ['', 'runs', 'held', 'violated', ...(open ? ['inconclusive'] : [])]
  return [
    [...heads, ...columns.map(heading)],
    report.points.map((point) => [
      point.label || 'all runs',
      formatInteger(point.runs),
      ...(['held', 'violated', ...(open ? (['inconclusive'] as const) : [])] as const).map(
        (verdict) => (point.verdicts ? shareText(point.verdicts[verdict]) : '–'),
      ),
      ...columns.map((column) => figureText(point, column)),
    ]),
  ]
}

function heading({ title, unit }: Column): string {
  return unit === '' ? title : `${title}, ${unit}`
}

function missedRateSection(report: SweepReport): Section[] {
  const points = missedRateRows(report).map(({ text, replay }) => ({
    title: text,
    sentences: [],
    commands: [`npx ${replay}`],
  }))
  if (points.length === 0) return []
  return [{ title: missedRateTitle, text: missedRateText, content: items(points) }]
}

function evidenceSection(report: SweepReport): Section[] {
  const rows = evidenceRows(report)
  if (rows.length === 0) return []
  const title = 'Reached'
  const lines = linesNeverRunText(report.linesNeverRun ?? {})
  const coverage = lines.length === 0 ? '' : ` ${coverageTitle(report)}: ${lines.join('; ')}.`
  const text = `The verdict says nothing about a situation that no run reached.${coverage}`
  return [{ title, text, content: table(title, ['situation', 'reached'], rows) }]
}

function placementSection(report: SweepReport): Section[] {
  const rows = placementRows(report)
  if (rows.length === 0) return []
  const title = 'Regions of the nodes'
  return [{ title, text: 'Nodes are numbered from 0.', content: table(title, ['', 'nodes'], rows) }]
}

/** Summarizes the verdicts, unless all runs held. */
function verdictSection(report: SweepReport): Section[] {
  const { verdicts, doneRuns, points } = report
  if (verdicts.held === doneRuns || points.length > maxRows) return []
  const of = (['held', 'violated', 'inconclusive'] as const).filter((name) => verdicts[name] > 0)
  const charts = of.map((verdict, hue) => {
    const title = verdict === 'held' ? 'Held' : verdict === 'violated' ? 'Violated' : 'Inconclusive'
    const caption = 'the share of the runs of a point, with its 95% interval'
    const x = { label: '% of the runs', scale: 'linear', from: [0, 100] } as const
    const rows = points.map((point) => ({
      name: point.label || 'all runs',
      ...(point.verdicts ? toChartPoint(point.verdicts[verdict], 100) : { value: Number.NaN }),
      text: point.verdicts ? shareText(point.verdicts[verdict]) : '–',
      hue,
    }))
    return figure(title, caption, intervalChart({ title, caption, x, rows }))
  })
  const properties = propertyRows(report)
  return [
    {
      title: 'Verdicts',
      text: 'How the runs of each point ended, and which properties were violated.',
      content:
        figures(charts) +
        (properties.length === 0
          ? ''
          : table('Properties', ['property', 'point', 'violated', 'undecided'], properties)),
    },
  ]
}

function propertyRows({ points }: SweepReport): string[][] {
  return points.flatMap(({ label, properties }) =>
    properties.map(({ name, violated, undecided }) => [
      name,
      label || 'all runs',
      formatInteger(violated),
      formatInteger(undecided),
    ]),
  )
}

/** One section per varied field, showing how the metrics change with it. */
function variedSections(report: SweepReport): Section[] {
  return Object.entries(report.sweep.vary)
    .filter(([, values]) => values.length > 1)
    .map(([field, values]) => ({
      title: `By ${fieldName(field)}`,
      text: variedText(report, field),
      content: figures(
        columnsOfSweep(report).map((column) =>
          values.every((value) => typeof value === 'number')
            ? curve(report, field, column)
            : intervals(report, field, column),
        ),
      ),
    }))
}

function variedText(report: SweepReport, field: string): string {
  const others = groupByOtherFields(report, field).size
  if (others > maxLines)
    return `Each with its 95% interval. Of ${others} combinations of the rest, the first ${maxLines} are drawn.`
  return 'Each with its 95% interval, unless that is smaller than the mark.'
}

/** Groups the points that differ only in this field. The key names the values of the other fields. */
function groupByOtherFields({ points }: SweepReport, field: string): Map<string, PointReport[]> {
  const series = new Map<string, PointReport[]>()
  for (const point of points) {
    const name = Object.entries(point.settings)
      .filter(([other]) => other !== field)
      .map(([other, value]) => `${fieldName(other)} ${valueText(value)}`)
      .join(', ')
    series.set(name, [...(series.get(name) ?? []), point])
  }
  return series
}

function curve(report: SweepReport, field: string, column: Column): string {
  const series = [...groupByOtherFields(report, field)]
    .slice(0, maxLines)
    .map(([name, points]) => ({
      name,
      style: 'line' as const,
      points: points.flatMap((point) => {
        const estimate = point.measures[column.name]?.[column.by]
        if (!estimate) return []
        const { value: y, ...interval } = toChartPoint(estimate)
        return [{ x: point.settings[field] as number, y, ...interval }]
      }),
    }))
  const { title, caption } = captionOf(column)
  const only = report.sweep.vary[field] as number[]
  const x = { label: fieldName(field), scale: scaleOver(only), only }
  const y = { label: heading(column), scale: scaleFor(report, column) }
  return figure(title, caption, lineChart({ title, caption, x, y, series }))
}

function intervals(report: SweepReport, field: string, column: Column): string {
  const values = report.sweep.vary[field] ?? []
  const rows = [...groupByOtherFields(report, field)].slice(0, maxLines).flatMap(([name, points]) =>
    points.map((point) => {
      const estimate = point.measures[column.name]?.[column.by]
      return {
        name: [name, valueText(point.settings[field])].filter((part) => part !== '').join(', '),
        ...(estimate ? toChartPoint(estimate) : { value: Number.NaN }),
        text: figureText(point, column),
        hue: values.indexOf(point.settings[field]),
      }
    }),
  )
  const { title, caption } = captionOf(column)
  const x = { label: heading(column), scale: scaleFor(report, column) }
  return figure(title, caption, intervalChart({ title, caption, x, rows }))
}

/** An estimate for a chart, with its interval if it has one. */
function toChartPoint({ value, low, high }: Estimate, times = 1) {
  if (low === null || high === null) return { value: value * times }
  return { value: value * times, low: low * times, high: high * times }
}

/** Logarithmic if the greatest value is more than 20 times the least. */
function scaleFor({ points }: SweepReport, { name, by }: Column): 'linear' | 'log' {
  const drawn = points.flatMap(({ measures }) => {
    const { value, high } = measures[name]?.[by] ?? { value: Number.NaN, high: null }
    return [value, high ?? value]
  })
  return scaleOver(drawn.filter((value) => Number.isFinite(value)))
}

function scaleOver(values: readonly number[]): 'linear' | 'log' {
  const least = minOf(values)
  return least > 0 && maxOf(values) > 20 * least ? 'log' : 'linear'
}

function captionOf({ name, title, unit, by }: Column): { title: string; caption: string } {
  const what =
    name === 'latencyP50Ms'
      ? 'Median latency'
      : name === 'latencyP99Ms'
        ? '99th percentile of latency'
        : `${title[0]?.toUpperCase()}${title.slice(1)}`
  const of = by === 'median' ? 'the median over the runs' : 'the mean over the runs'
  return { title: what, caption: unit === '' ? of : `${unit}; ${of}` }
}

/**
 * Plots how latency varies from seed to seed. A plot has a line for each value of the first varied field;
 * the other fields have a plot for each combination.
 */
function distributionSection(report: SweepReport): Section[] {
  const [field = ''] = Object.keys(report.sweep.vary)
  const all = [...groupByOtherFields(report, field)].filter(([, points]) =>
    points.some(({ latencyQuantilesMs }) => latencyQuantilesMs),
  )
  if (all.length === 0) return []
  const caption = 'the share of the runs whose median latency is at most this many ms'
  const plots = all.slice(0, maxPlots).map(([name, points]) => {
    const title = name || 'Median latency of a run'
    const series = points.slice(0, maxLines).map(({ settings, latencyQuantilesMs = [] }) => ({
      name: field in settings ? `${fieldName(field)} ${valueText(settings[field])}` : '',
      style: 'curve' as const,
      points: latencyQuantilesMs.map((x, i) => ({ x, y: i * 5 })),
    }))
    const chart = lineChart({
      title,
      caption,
      x: { label: 'ms', scale: 'log' },
      y: { label: '% of the runs', scale: 'linear' },
      series,
      namesBelow: series.length > 1,
    })
    return figure(title, caption, chart)
  })
  const first = all.length > maxPlots ? ` The first ${maxPlots} of ${all.length} are drawn.` : ''
  return [
    {
      title: 'Variation between runs',
      text: `The distribution over the seeds: the steeper the curve, the less the runs vary.${first}`,
      content: figures(plots),
    },
  ]
}

function explanationSection({ explanation }: SweepResult): Section[] {
  if (!explanation) return []
  const content = explanationMarkup(explanation)
  return [{ title: 'The first failure, shrunk', text: explanation.summary, content }]
}

function failureSection({ failures, failed, points }: SweepReport): Section[] {
  if (failed === 0) return []
  const all = failures.map(({ point, seed, because, replay, shrunk }) => ({
    title: `Seed ${seed}${points[point]?.label ? `, ${points[point].label}` : ''}`,
    sentences: [
      because,
      ...(shrunk
        ? [
            `Shrunk from ${sizeText(shrunk.from)} to ${sizeText(shrunk.to)}${shrunk.smallest ? ', which is minimal' : ', where the search ended'}. ${shrunk.because}`,
          ]
        : []),
    ],
    commands: [replay, ...(shrunk ? [shrunk.replay] : [])].map((command) => `npx ${command}`),
  }))
  return [
    {
      title: pluralize(failed, 'failure'),
      text:
        failed === failures.length
          ? 'Each with the command that reproduces it, and its shrunk form.'
          : 'The first of each kind at each point, with the command that reproduces it, and its shrunk form.',
      content: items(all),
    },
  ]
}

function crashSection({ crashed }: SweepReport): Section[] {
  if (crashed.length === 0) return []
  return [
    {
      title: `${pluralize(crashed.length, 'run')} without a result`,
      text: 'The simulator itself failed in these runs. Please report that, unless it ran out of memory.',
      content: items(
        crashed.map(({ message, replay }) => ({
          title: message.split('\n')[0] ?? '',
          sentences: [],
          commands: [`npx ${replay}`],
        })),
      ),
    },
  ]
}
