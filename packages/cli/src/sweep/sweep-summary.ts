import { formatInteger, percentText, pluralize } from '@quorate/primitives/quantity'
import { unexercisedText } from '@quorate/properties/specification/declared-checks'
import type { ParameterDeclaration } from '@quorate/protocol-api'
import { maxOf } from '@quorate/protocol-api'
import { extendsBuiltIn } from '@quorate/protocol-api/contract/built-in-parts'
import { examined, statusOf } from '@quorate/protocol-api/contract/verdict'
import { type Summary, type SummaryItem, shortList } from '@quorate/reports/output/summary'
import { fitsWhole, maxSummaryLines, summaryText } from '@quorate/reports/output/summary-text'
import { cutAtWord } from '@quorate/reports/output/text-layout'
import { shortNumber } from '@quorate/reports/pages/number-text'
import { type Plan, planOf } from '@quorate/simulator/experiments'
import { allColumns, rateSentences } from '@quorate/simulator/sweep/sweep-columns'
import {
  type MeasureName,
  type PointReport,
  SweepPlan,
  type SweepReport,
  seedsText,
} from '@quorate/simulator/sweep-rows'
import { linesNeverRunText } from '@quorate/user-code/loader/lines-never-run'
import { notTriedRows } from '../run/not-tried.ts'

/** A sweep that held, on one screen. It has a row for as many points as fit. */
export function sweepSummaryText(report: SweepReport): string {
  const plans = somePlans(report)
  const notTried = [
    ...notTriedRows(plans, report.faultKinds !== undefined),
    ...notVariedRows(plans),
  ]
  const summaryWith = (points: number) => (maxItems: number) =>
    summaryOf(report, notTried, points, maxItems)
  let points = Math.min(report.points.length, maxSummaryLines)
  while (points > 0 && !fitsWhole(summaryWith(points))) points -= 1
  return summaryText(summaryWith(points))
}

/** A setting that the seeds draw shows within this many of them. */
const maxPlannedSeeds = 50

/** The plans of the first runs of each point. They differ within a point only in what the seeds draw. */
function somePlans({ sweep }: SweepReport): Plan[] {
  const plan = new SweepPlan(sweep)
  const seeds = sweep.drawSettings || sweep.scenario.chaos ? maxPlannedSeeds : 1
  const planned = plan.points.map(() => 0)
  const plans: Plan[] = []
  for (let run = 0; run < plan.runs; run += 1) {
    const point = plan.pointOf(run)
    planned[point] = (planned[point] ?? 0) + 1
    if (planned[point] <= seeds) plans.push(planOf(plan.scenarioOf(run)))
  }
  return plans
}

/** Only `check` draws from `valuesToTry`, so a reader who has declared some must learn that this sweep has not. */
function notVariedRows(plans: readonly Plan[]): Summary['rows'] {
  const [first] = plans
  if (!first || extendsBuiltIn(first.protocol.node)) return []
  const fixed = Object.entries<ParameterDeclaration>(first.protocol.node.schema.parameters)
    .filter(([, { valuesToTry }]) => valuesToTry?.length)
    .filter(([name]) =>
      plans.every(({ parameters }) => parameters[name] === first.parameters[name]),
    )
    .map(([name]) => name)
  return fixed.length > 0
    ? [['Not varied', `${shortList(fixed, 3)} (--vary param.${fixed[0]}=…)`]]
    : []
}

function summaryOf(
  report: SweepReport,
  notTried: Summary['rows'],
  points: number,
  maxItems: number,
): Summary {
  const { faultKinds = [], evidence, linesNeverRun = {} } = report
  const unreached = evidence.filter(({ reached }) => !reached).map(({ name }) => name)
  const lists: [label: string, items: readonly string[], maxItems: number][] = [
    ['Faults', faultKinds, Math.max(maxItems, 5)],
    // Without faults, `Not tried` gives the reason.
    ['Not reached', faultKinds.length > 0 ? unreached : [], maxItems],
    ['Never ran', linesNeverRunText(linesNeverRun).map((one) => cutAtWord(one, 56)), maxItems],
  ]
  const hidden = report.points.length - points
  const more = hidden > 0 ? `${pluralize(hidden, 'more point')}, ` : ''
  return {
    verdict: report.verdict,
    headline: headlineOf(report),
    notes: notesOf(report, maxItems),
    groups: [{ items: propertyItems(report, maxItems) }],
    rows: [
      ...report.points.slice(0, points).map(pointRow),
      ...lists.flatMap(([label, items, max]) =>
        items.length > 0 ? [[label, shortList(items, max)] as const] : [],
      ),
      ...notTried,
    ],
    footer: [
      sampleText(report),
      `Add --details for ${more}confidence intervals and every property.`,
    ],
  }
}

function headlineOf({ sweep, points, doneRuns, verdicts, unexercised }: SweepReport): string {
  const { protocol, expect } = sweep.scenario
  const runs = pluralize(doneRuns, 'run')
  const passed = verdicts.held === doneRuns ? runs : `${formatInteger(verdicts.held)} of ${runs}`
  const outcome = expect
    ? `gave the expected verdict, ${expect.verdict}, in ${runs}`
    : `passed ${passed}`
  const subject = sweep.vary.protocol ? 'the protocols' : protocol
  const each = points.length === 1 ? '' : `${formatInteger(points.length)} points, each with `
  const doubt = unexercised ? `, but ${unexercisedText(unexercised)}` : ''
  return `${subject} ${outcome} (${each}${seedsText(sweep.seeds)})${doubt}`
}

/** Explains the violations that a rate bound allows. */
function notesOf(report: SweepReport, maxItems: number): string[] {
  const points = report.points.map((point) => ({
    ...point,
    rates: (point.rates ?? []).filter(({ violated }) => violated > 0),
  }))
  const note = report.note ? [cutAtWord(`Note that ${report.note}.`, maxItems * 76)] : []
  return [...rateSentences({ ...report, points }).slice(0, maxItems), ...note]
}

function propertyItems(report: SweepReport, maxItems: number): SummaryItem[] {
  const { exercised, weaklyExercised = [], points } = report
  const failed = points.flatMap(({ properties }) => properties.map(({ name }) => name))
  const idle = exercised.filter(({ reached }) => !reached).map(({ name }) => name)
  const others = [...idle, ...weaklyExercised, ...failed]
  const held = exercised.filter(({ name }) => !others.includes(name))
  const [rarest] = held.toSorted((left, right) => (left.runs ?? 0) - (right.runs ?? 0))
  const { runs = 0, name } = rarest ?? {}
  const item = (names: readonly string[], how: string): SummaryItem[] =>
    names.length > 0
      ? [{ status: 'not exercised', text: `${shortList(names, maxItems)}: ${how}` }]
      : []
  const count = examined(held.length, 'property', 'properties')
  const passed: SummaryItem = {
    status: statusOf({ examined: count }),
    text: count.text,
    limit:
      runs < report.doneRuns
        ? `but only ${pluralize(runs, 'run')} exercised ‘${name}’`
        : 'exercised in every run',
  }
  return [
    ...(held.length > 0 ? [passed] : []),
    ...item(weaklyExercised, 'barely exercised'),
    ...item(idle, 'not exercised'),
  ]
}

/** The figures of a point's row, each with the text of its value. */
const figureTexts: { readonly [name in MeasureName]?: (value: number) => string } = {
  latencyP50Ms: (value) => `${shortNumber(value)} ms`,
  latencyP99Ms: (value) => `${shortNumber(value)} ms`,
  longestOutageMs: (value) => `${shortNumber(value)} ms`,
  staleRate: (value) => percentText(value),
  maxReorgDepth: (value) => `${shortNumber(value)} blocks`,
  byzantineShare: (value) => `share ${percentText(value)}`,
}

/** A longer label would leave no room for the figures beside it. */
const maxLabelLength = 28

function pointRow({ label, measures, missedRate, runs }: PointReport, index: number) {
  const figures = allColumns.flatMap(({ name, title, by }) => {
    const [measure, text] = [measures[name], figureTexts[name]]
    return measure && text
      ? `${title === 'p50' ? 'latency p50' : title} ${text(measure[by].value)}`
      : []
  })
  const missed = missedRate ? [`rate not reached in ${pluralize(missedRate.runs, 'run')}`] : []
  const text = [...figures, ...missed].join(', ') || pluralize(runs, 'run')
  if (label.length > maxLabelLength) return [`Point ${index + 1}`, `${label}: ${text}`] as const
  return [label || 'Typical run', text] as const
}

/** The share of all seeds that may fail although these have passed. */
function sampleText({ points, confidence, sweep }: SweepReport): string {
  if (sweep.scenario.expect) return 'These runs are a sample, not a proof.'
  const share = maxOf(points.map(({ verdicts }) => 1 - (verdicts?.held.low ?? 0)))
  const atMost = percentText(share, { significantDigits: 2 })
  return `A sample, not a proof: up to ${atMost} of all seeds may fail (${percentText(confidence)} confidence).`
}
