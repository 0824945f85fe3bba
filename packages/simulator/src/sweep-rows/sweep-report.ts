import {
  confidence,
  type Estimate,
  mean,
  median,
  proportion,
  quantile,
} from '@quorate/primitives/intervals'
import type { Evidence } from '@quorate/protocol-api/contract/evidence'
import { type PropertyStatus, statusOf } from '@quorate/protocol-api/contract/verdict'
import { variantNamed } from '@quorate/protocols/catalogue'
import type { Verdict } from '../experiments/report.ts'
import { fingerprint } from '../experiments/scenario/fingerprint.ts'
import { replayCommand } from '../experiments/scenario/replay-command.ts'
import { isWithinRates, type RateReport, ratesOf } from './rates.ts'
import type { RunRow } from './run-row.ts'
import type { ShrunkRow } from './shrunk-row.ts'
import type { Sweep, SweepPlan, SweepPoint } from './sweep.ts'
import { commonPlacement, placementAt } from './sweep-placement.ts'
import { evidenceOf, sweepVerdictOf, unexercisedOf, weaklyExercisedOf } from './sweep-verdict.ts'

/** One metric, over the runs of a point that report it. */
interface Measure {
  readonly runs: number
  readonly mean: Estimate
  readonly median: Estimate
  readonly least: number
  readonly most: number
}

/** The number of runs that ended with a verdict, and their share with its confidence interval. */
interface Share extends Estimate {
  readonly count: number
}

export interface PointReport {
  readonly settings: SweepPoint['settings']
  readonly label: string
  /** The name of each node's region. Null if each seed draws it; absent if the network has one region. */
  readonly placement?: readonly string[] | null
  readonly runs: number
  /** Absent while no run has ended. */
  readonly verdicts?: { readonly [verdict in Verdict]: Share }
  /** For each property, the number of runs in which it was violated or inconclusive, if any. */
  readonly properties: readonly {
    readonly name: string
    readonly violated: number
    readonly undecided: number
    readonly status: PropertyStatus
  }[]
  /** The properties that are judged by their rate. Absent if the protocol has none. */
  readonly rates?: readonly RateReport[]
  /** The runs that did not reach the scenario's `rate`, and the command that repeats the first. Absent if there are none. */
  readonly missedRate?: { readonly runs: number; readonly replay: string }
  readonly measures: { readonly [name in MeasureName]?: Measure }
  /** Quantiles of the runs' median latencies: the minimum, then 5%, 10% and so on. */
  readonly latencyQuantilesMs?: readonly number[]
}

/** A failed run, with the command that reproduces it and its shrunk form. */
export interface FailureReport {
  readonly point: number
  readonly run: number
  readonly seed: number
  readonly property: string | null
  readonly because: string
  readonly replay: string
  readonly shrunk?: Omit<ShrunkRow, 'run'>
}

/** A run whose simulation threw an error. It has no verdict. */
export interface CrashedRun {
  readonly run: number
  readonly message: string
  /** True if the error is in a user's protocol; absent if it is in Quorate. */
  readonly inProtocol?: true
  /** True if the protocol's code was stopped, because it did not return or filled the heap. */
  readonly isStopped?: true
}

/**
 * The report on a sweep, as `quorate sweep --json` prints it. It does not depend on which workers did the
 * runs, or in what order.
 */
export interface SweepReport {
  readonly schema: 'quorate.sweep/2'
  readonly sweep: Sweep
  readonly hash: string
  readonly plannedRuns: number
  readonly doneRuns: number
  readonly complete: boolean
  readonly confidence: number
  /**
   * The verdict on the whole sweep. Even if every run held, the verdict is inconclusive in two cases: clients made
   * requests and nothing was decided, or a `sometimes` condition was never reached.
   */
  readonly verdict: Verdict
  /** Why the verdict is inconclusive. */
  readonly because?: string
  /** For each situation that Quorate tracks and each `sometimes` condition, the number of runs that reached it. */
  readonly evidence: readonly Evidence[]
  /**
   * For each property, the number of runs that exercised it, and its status over all runs. A property that is judged by
   * its rate counts as violated only if it exceeds that rate.
   */
  readonly exercised: readonly (Evidence & { readonly status: PropertyStatus })[]
  /**
   * The parts of the protocol's declaration that no run exercised, such as `the goal 'totality'`. Absent if all of them
   * were exercised.
   */
  readonly unexercised?: readonly string[]
  /**
   * The properties that no run could easily have violated, such as linearizability in runs without reads. Absent if
   * there are none.
   */
  readonly weaklyExercised?: readonly string[]
  /** The kinds of fault that were injected in at least one run. Absent if no run had a fault. */
  readonly faultKinds?: readonly string[]
  /** The first `note` of a run, which says whether the faults from time 0 applied to `start()`. */
  readonly note?: string
  readonly verdicts: { readonly [verdict in Verdict]: number }
  /**
   * The number of runs that failed. A run fails if it has a violation, or if its verdict is not the verdict that the
   * scenario expects. A violation does not count as long as its property stays within its rate bound.
   */
  readonly failed: number
  /**
   * The name of each node's region. Null if the placement differs between points, or if each seed draws its own. Absent
   * if the network has one region.
   */
  readonly placement?: readonly string[] | null
  readonly points: readonly PointReport[]
  /** The first failures of each property at each point. */
  readonly failures: readonly FailureReport[]
  readonly crashed: readonly (CrashedRun & { readonly replay: string })[]
  /** For each file of a user's protocol, the lines that ran in none of the runs in which coverage was collected. */
  readonly linesNeverRun?: { readonly [file: string]: readonly number[] }
  /**
   * The number of runs in which line coverage was collected. For a protocol that makes a single decision, these are all
   * runs. For other protocols, they are a sample.
   */
  readonly coveredRuns?: number
  /** A hash of every event of every run. */
  readonly runsHash: string
}

const measureOf = {
  latencyP50Ms: ({ latencyMs }: RunRow) => latencyMs?.p50,
  latencyP99Ms: ({ latencyMs }: RunRow) => latencyMs?.p99,
  longestOutageMs: ({ longestOutageMs }: RunRow) => longestOutageMs,
  messagesPerDecision: ({ messages, decisions }: RunRow) => ratio(messages, decisions),
  bytesPerDecision: ({ bytes, decisions }: RunRow) => ratio(bytes, decisions),
  decisions: ({ decisions }: RunRow) => decisions,
  virtualSeconds: ({ virtualSeconds }: RunRow) => virtualSeconds,
  events: ({ events }: RunRow) => events,
  faults: ({ faults }: RunRow) => faults,
  chainHeight: ({ chain }: RunRow) => chain?.height,
  staleRate: ({ chain }: RunRow) => chain?.staleRate,
  maxReorgDepth: ({ chain }: RunRow) => chain?.maxReorgDepth,
  byzantineShare: ({ chain }: RunRow) => chain?.byzantineShare,
} as const

export type MeasureName = keyof typeof measureOf

/**
 * The most failures that are listed and shrunk: `listedEach` per property and point, and `listedInAll` in
 * total.
 */
const listedEach = 2
const listedInAll = 12

/**
 * Whether a run failed: it does not show what its scenario expects or, if that expects nothing,
 * shows a violation.
 */
export function hasFailed({ verdict, asExpected }: RunRow): boolean {
  return asExpected === undefined ? verdict === 'violated' : !asExpected
}

/** The runs that have ended, by point. */
function rowsByPoint(plan: SweepPlan, rows: readonly (RunRow | undefined)[]): RunRow[][] {
  const byPoint = plan.points.map((): RunRow[] => [])
  for (const row of rows) if (row) byPoint[plan.pointOf(row.run)]?.push(row)
  return byPoint
}

/** @param rows of one point */
function ratesAt(plan: SweepPlan, rows: readonly RunRow[]): RateReport[] {
  if (!rows[0]) return []
  const { rateBounds = [] } = variantNamed(plan.scenarioOf(rows[0].run).protocol).protocol
  return ratesOf(rateBounds, rows)
}

/** The failed runs, in order, without those that the protocol's rate bounds allow. */
function failuresOf(plan: SweepPlan, rows: readonly (RunRow | undefined)[]): RunRow[] {
  return rowsByPoint(plan, rows)
    .flatMap((ofPoint) => {
      const rates = ratesAt(plan, ofPoint)
      return ofPoint.filter((row) => hasFailed(row) && !isWithinRates(row, rates))
    })
    .sort((left, right) => left.run - right.run)
}

/** The failures that are worth a closer look: the first of each property at each point. */
export function listedFailures(plan: SweepPlan, rows: readonly (RunRow | undefined)[]): RunRow[] {
  const seen = new Map<string, number>()
  const listed: RunRow[] = []
  for (const row of failuresOf(plan, rows)) {
    const kind = `${plan.pointOf(row.run)} ${row.violated?.[0] ?? ''}`
    const count = seen.get(kind) ?? 0
    seen.set(kind, count + 1)
    if (count < listedEach) listed.push(row)
    if (listed.length === listedInAll) break
  }
  return listed
}

/**
 * Builds the report on a sweep, which may be unfinished.
 * @param rows the result of each run, by run number. It is undefined for a run that is not done yet.
 * @param shrunk the shrunk failures, by run number
 */
export function sweepReport(
  plan: SweepPlan,
  rows: readonly (RunRow | undefined)[],
  shrunk: ReadonlyMap<number, ShrunkRow> = new Map(),
  crashed: readonly CrashedRun[] = [],
): SweepReport {
  const byPoint = rowsByPoint(plan, rows)
  const done = byPoint.flat()
  const replay = (run: number) => replayCommand(plan.scenarioOf(run))
  const points = byPoint.map((ofPoint, point) => pointReport(plan, point, ofPoint))
  const placement = commonPlacement(points.map((point) => point.placement))
  const failed = failuresOf(plan, rows).length
  const evidence = evidenceOf(done, 'evidence')
  const faultKinds = [...new Set(done.flatMap((row) => row.faultKinds ?? []))]
  const note = done.find((row) => row.note)?.note
  return {
    schema: 'quorate.sweep/2',
    sweep: plan.sweep,
    hash: plan.hash,
    plannedRuns: plan.runs,
    doneRuns: done.length,
    complete: done.length === plan.runs,
    confidence,
    ...sweepVerdictOf(plan, done, failed, evidence),
    evidence,
    exercised: exercisedOf(done, points),
    ...unexercisedOf(done),
    ...weaklyExercisedOf(done),
    ...(faultKinds.length > 0 && { faultKinds }),
    ...(note && { note }),
    verdicts: {
      held: countOf(done, 'held'),
      violated: countOf(done, 'violated'),
      inconclusive: countOf(done, 'inconclusive'),
    },
    failed,
    ...(placement !== undefined && { placement }),
    points,
    failures: listedFailures(plan, rows).map(({ run, seed, violated, verdict, because }) => ({
      point: plan.pointOf(run),
      run,
      seed,
      property: violated?.[0] ?? null,
      because: because ?? `it ${verdict}`,
      replay: replay(run),
      ...shrunkOf(shrunk.get(run)),
    })),
    crashed: [...crashed]
      .sort((left, right) => left.run - right.run)
      .map((each) => ({ ...each, replay: replay(each.run) })),
    runsHash: fingerprint(
      Array.from({ length: plan.runs }, (_, run) => rows[run]?.traceHash ?? null),
    ),
  }
}

function shrunkOf(row: ShrunkRow | undefined): Pick<FailureReport, 'shrunk'> {
  if (!row) return {}
  const { run: _, ...shrunk } = row
  return { shrunk }
}

function pointReport(plan: SweepPlan, point: number, rows: readonly RunRow[]): PointReport {
  const { settings, label } = plan.points[point] as SweepPoint
  const placement = placementAt(plan, point)
  const share = (verdict: Verdict): Share => {
    const count = countOf(rows, verdict)
    return { count, ...proportion(count, rows.length) }
  }
  const measures: { [name in MeasureName]?: Measure } = {}
  for (const name of Object.keys(measureOf) as MeasureName[]) {
    const values = valuesOf(rows, name)
    if (values.length > 0) measures[name] = measured(values)
  }
  const rates = ratesAt(plan, rows)
  const latency = valuesOf(rows, 'latencyP50Ms')
  return {
    settings,
    label,
    ...(placement !== undefined && { placement }),
    runs: rows.length,
    ...(rows.length === 0
      ? {}
      : {
          verdicts: {
            held: share('held'),
            violated: share('violated'),
            inconclusive: share('inconclusive'),
          },
        }),
    properties: propertiesOf(rows, rates),
    ...(rates.length > 0 && { rates }),
    ...missedRateOf(plan, rows),
    measures,
    ...(latency.length === 0
      ? {}
      : { latencyQuantilesMs: Array.from({ length: 21 }, (_, i) => quantile(latency, i / 20)) }),
  }
}

function missedRateOf(plan: SweepPlan, rows: readonly RunRow[]): Pick<PointReport, 'missedRate'> {
  const missed = rows.filter((row) => row.missedRate)
  const [first] = missed
  if (!first) return {}
  return { missedRate: { runs: missed.length, replay: replayCommand(plan.scenarioOf(first.run)) } }
}

/** In ascending order. */
function valuesOf(rows: readonly RunRow[], name: MeasureName): number[] {
  return rows
    .map(measureOf[name])
    .filter((value) => value !== undefined)
    .sort((left, right) => left - right)
}

function measured(ascending: readonly number[]): Measure {
  const { value, low, high } = mean(ascending)
  return {
    runs: ascending.length,
    // Nothing that is measured is ever negative.
    mean: { value, low: low === null ? null : Math.max(0, low), high },
    median: median(ascending),
    least: ascending[0] as number,
    most: ascending.at(-1) as number,
  }
}

function exercisedOf(
  rows: readonly RunRow[],
  points: readonly PointReport[],
): SweepReport['exercised'] {
  const ofPoints = points.flatMap(({ properties }) => properties)
  return evidenceOf(rows, 'examined').map((evidence) => {
    const nameIf = (wanted: PropertyStatus) =>
      ofPoints.find(({ name, status }) => name === evidence.name && status === wanted)?.name
    const examined = { count: evidence.runs ?? 0 }
    const status = statusOf({
      violation: nameIf('violated'),
      undecided: nameIf('inconclusive'),
      examined,
    })
    return { ...evidence, status }
  })
}

function propertiesOf(
  rows: readonly RunRow[],
  rates: readonly RateReport[],
): PointReport['properties'] {
  const counts = new Map<string, { violated: number; undecided: number }>()
  const count = (name: string, how: 'violated' | 'undecided') => {
    const of = counts.get(name) ?? { violated: 0, undecided: 0 }
    of[how]++
    counts.set(name, of)
  }
  for (const { violated = [], undecided = [] } of rows) {
    for (const name of violated) count(name, 'violated')
    for (const name of undecided) count(name, 'undecided')
  }
  return [...counts]
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([name, { violated, undecided }]) => {
      const isViolated = rates.find(({ property }) => property === name)?.exceeded ?? violated > 0
      const status = statusOf({
        violation: isViolated ? name : undefined,
        undecided: undecided > 0 ? name : undefined,
        examined: { count: rows.length },
      })
      return { name, violated, undecided, status }
    })
}

function countOf(rows: readonly RunRow[], verdict: Verdict): number {
  return rows.reduce((count, row) => count + (row.verdict === verdict ? 1 : 0), 0)
}

function ratio(amount: number, decisions: number): number | undefined {
  return decisions === 0 ? undefined : amount / decisions
}
