import type { Job } from '@quorate/jobs/job'
import { pluralize, secondsText, wallTime } from '@quorate/primitives/quantity'
import { addAll } from '@quorate/protocol-api'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { optionalPart } from '@quorate/user-code/watchdog/watchdog'
import { propertyResult } from '../history/properties.ts'
import {
  type CheckedRun,
  firstViolation,
  type RunListeners,
  type Shrunk,
  type SystemTestPlan,
  type TestProperty,
  type TestRun,
  testReportOf,
} from '../index.ts'
import { reportOfStoredPlan, worstVerdict } from '../results/report.ts'
import { confirmAndShrink } from './confirm-and-shrink.ts'
import { runSeedsInThreads } from './parallel-seeds.ts'
import type { ProgramRunner } from './program-runner.ts'
import { type SeedResult, seedResultOf } from './seed-result.ts'
import { type FinishedRun, finishSeed, type SeedOutcome, severityOf } from './seed-runs.ts'
import type { TestOptions } from './test-options.ts'
import type { FurtherPlans, Plans } from './test-plans.ts'

/** What `quorate test` found. */
export interface TestOutcome {
  readonly isVirtual: boolean
  readonly isStoredPlan: boolean
  /** One for each seed that ran to its end. */
  readonly seeds: readonly SeedOutcome[]
  /** The run that is shown and stored: the first with the worst verdict. */
  readonly shown: CheckedRun | undefined
  /** For a violation in virtual time: whether a second run of its seed gave the same trace. */
  readonly isReplayable?: boolean
  readonly shrunk?: Shrunk
}

export interface SessionOptions {
  readonly runs: number
  readonly planOf: Plans
  readonly furtherPlansOf: FurtherPlans
  /** The command that runs one seed again. */
  replayOf(seed: number): string
  /** Its later runs are other schedules of one plan, and matter only if they fail. */
  readonly isStoredPlan: boolean
  readonly droppedInRealTime: readonly string[]
  /** With a budget: when to start no more seeds, and the options for the threads that run them. */
  readonly search?: { readonly seconds: number; readonly options: TestOptions } | undefined
  readonly maxShrinkSeconds: number
  readonly listeners: RunListeners
  readonly job: Job
}

interface Searched extends Pick<TestOutcome, 'seeds' | 'shown'> {
  /** Present if the shown run repeats one of a thread: the trace hash of that run. */
  readonly earlierHash?: string | undefined
}

/** Runs each seed. The first violation is run again to see whether it can be replayed, and then shrunk. */
export async function runTests(
  runner: ProgramRunner,
  options: SessionOptions,
): Promise<TestOutcome> {
  const { job } = options
  const { signal } = job
  const searched = await runSeeds(runner, options)
  const { seeds } = searched
  const allRuns = seeds.flatMap(({ runs }) => runs)
  const shown = searched.shown && unlessAborted(searched.shown, signal)
  const outcome = {
    isVirtual: runner.isVirtual,
    isStoredPlan: options.isStoredPlan,
    seeds,
    shown:
      shown && withProperties(shown, [...acrossSeeds(shown, allRuns), ...dropped(runner, options)]),
  }
  const violation = shown && firstViolation(shown.report)
  if (!shown || !violation || !runner.isVirtual || signal.aborted) return outcome
  // A missed pass mark needs no replay, and a node that spins or floods would take as long again.
  if (violation.isNotShrinkable) return outcome
  return { ...outcome, ...(await confirmAndShrink(runner, shown, searched.earlierHash, options)) }
}

function unlessAborted(shown: CheckedRun, signal: AbortSignal): CheckedRun {
  if (shown.report.verdict !== 'held' || !signal.aborted) return shown
  const detail = 'aborted before all seeds had run'
  return withProperties(shown, [
    { name: 'the test finishes', verdict: 'inconclusive', detail, needsOneSeed: true },
  ])
}

/** Makes a function that tells the user of the first violation, since confirming and shrinking it may take minutes. */
function announcer({ job, replayOf }: SessionOptions): (result: SeedResult | undefined) => void {
  let isAnnounced = false
  return (result) => {
    if (isAnnounced || result?.verdict !== 'violated') return
    isAnnounced = true
    const { seed, property = '', detail } = result
    const why = detail === undefined ? '' : `\n  ${detail}`
    job.notify(`Seed ${seed} violates '${property}'.${why}\n  To repeat it: ${replayOf(seed)}`)
  }
}

async function runSeeds(runner: ProgramRunner, options: SessionOptions): Promise<Searched> {
  const { runs, search, listeners, job, isStoredPlan } = options
  const seeds: SeedOutcome[] = []
  let shown: FinishedRun | undefined
  let earlierHash: string | undefined
  const shownSeverity = () => (shown ? severityOf(shown.result) : Number.NEGATIVE_INFINITY)
  const show = (ran: FinishedRun | undefined, hash?: string) => {
    if (ran && severityOf(ran.result) > shownSeverity()) [shown, earlierHash] = [ran, hash]
  }
  const announce = announcer(options)
  const isWanted = (index: number) =>
    index < (isStoredPlan && !runner.isVirtual ? 1 : runs) &&
    !job.signal.aborted &&
    (index === 0 || job.wallSeconds < (search?.seconds ?? Number.POSITIVE_INFINITY))
  const searchLine = (done: number) => searchProgress(done, options)
  const isLogging = Object.values(listeners).some(Boolean)
  while (isWanted(seeds.length)) {
    const index = seeds.length
    const isQuiet = isStoredPlan && index > 0
    const ran = await keepingViolation(seeds, job, () =>
      runSeed(runner, options, index, isQuiet ? {} : listeners),
    )
    if (ran === undefined) break
    seeds.push(ran.outcome)
    // In real time, the result itself follows at once.
    if (runner.isVirtual) announce(ran.outcome)
    show(ran.deciding)
    const isViolated = ran.outcome.verdict === 'violated'
    if (isViolated && isQuiet && isLogging) await runSeed(runner, options, index, listeners)
    // As in Maelstrom, nobody waits in real time for more runs after a failure.
    if (isViolated && (search || isStoredPlan || !runner.isVirtual)) break
    if (!search || !runner.isVirtual || isLogging || !isWanted(seeds.length)) continue
    const workerData = { options: search.options, templates: runner.templates }
    addAll(seeds, await runSeedsInThreads(workerData, seeds.length, isWanted, job, searchLine))
    announce(seeds.at(-1))
    // Only a run in this thread can be shown and stored.
    const worst = seeds.reduce((max, one) => (severityOf(one) > severityOf(max) ? one : max))
    const at = seeds.indexOf(worst)
    const planOf = () => worst.furtherPlan ?? options.planOf(at, true)
    if (severityOf(worst) > shownSeverity())
      show(
        await keepingViolation(seeds, job, () => runPlan(runner, options, at, planOf, listeners)),
        worst.traceHash,
      )
    if (seeds.at(-1)?.verdict === 'violated') break
  }
  const unrepeated = seeds.find((one) => severityOf(one) > Math.max(0, shownSeverity()))
  const more = unrepeated ? [failureOf(unrepeated)] : []
  return { seeds, shown: shown && withProperties(shown, more), earlierHash }
}

/** Once a seed is violated, a run that the watchdog stops ends the search, and leaves the verdict as it is. */
function keepingViolation<T>(seeds: readonly SeedResult[], job: Job, run: () => Promise<T>) {
  const isViolated = seeds.some(({ verdict }) => verdict === 'violated')
  return isViolated ? optionalPart('a later run did not end', job.notify, run) : run()
}

/**
 * Runs a seed in this thread.
 * @returns undefined if the job is aborted during the seed's first run
 */
async function runSeed(
  runner: ProgramRunner,
  options: SessionOptions,
  index: number,
  listeners: RunListeners,
) {
  const run = (planOf: () => SystemTestPlan) => runPlan(runner, options, index, planOf, listeners)
  const first = await run(() => options.planOf(index, runner.isVirtual))
  return first && (await finishSeed(first, options.furtherPlansOf, (plan) => run(() => plan)))
}

/** @returns undefined if the job is aborted */
async function runPlan(
  runner: ProgramRunner,
  { runs, search, job, isStoredPlan }: SessionOptions,
  index: number,
  planOf: () => SystemTestPlan,
  listeners: RunListeners,
): Promise<FinishedRun | undefined> {
  const startMs = performance.now()
  const which = search ? `run ${index + 1}: ` : runs > 1 ? `run ${index + 1} of ${runs}: ` : ''
  const progress = (running: TestRun) => job.progress(() => which + progressText(running))
  const run = await runner.run(planOf, listeners, progress)
  if (job.signal.aborted) return undefined
  const report = isStoredPlan ? reportOfStoredPlan(run) : testReportOf(run)
  return { run, report, result: seedResultOf(run, report, startMs) }
}

/** A seed that failed in a thread still counts as failed if its second run holds or is interrupted. */
function failureOf({ seed, verdict, property = '', detail }: SeedResult): TestProperty {
  const why = `${detail}. That was seed ${seed}, whose second run was different or did not end`
  return { name: property, verdict, detail: why, isNotShrinkable: true }
}

/** An assertion that must sometimes hold needs only one seed in which it does, and so does evidence. */
function acrossSeeds({ report }: CheckedRun, seeds: readonly SeedResult[]): TestProperty[] {
  const names = new Set(seeds.flatMap(({ sometimes }) => Object.keys(sometimes)))
  const assertions = [...names].map((name) => {
    const { length } = seeds.filter(({ sometimes }) => sometimes[name] === true)
    const undecided = length === 0 ? 'no run has reached it' : undefined
    return propertyResult(`sometimes: ${name}`, examined(length, 'run'), undefined, undecided)
  })
  const needed = new Map(seeds.flatMap(({ evidence }) => Object.entries(evidence)))
  const ofOtherSeeds = [...needed].flatMap(([name, why]): TestProperty[] => {
    if (report.properties.some((one) => one.name === name)) return []
    const { length } = seeds.filter(({ evidence }) => evidence[name] === true)
    const undecided = length === 0 ? `${why}` : undefined
    return [
      {
        ...propertyResult(name, examined(length, 'run'), undefined, undecided),
        needsOneSeed: true,
      },
    ]
  })
  return [...assertions, ...(report.verdict === 'violated' ? [] : ofOtherSeeds)]
}

function dropped(
  runner: ProgramRunner,
  { droppedInRealTime: kinds }: SessionOptions,
): TestProperty[] {
  if (runner.isVirtual || kinds.length === 0) return []
  const detail = `${kinds.join(' and ')} were left out, since the test ran in real time. If you can do without them, give --real-time or --faults`
  return [
    { name: 'every kind of fault is tried', verdict: 'inconclusive', detail, needsOneSeed: true },
  ]
}

function withProperties({ run, report }: CheckedRun, more: readonly TestProperty[]): CheckedRun {
  const properties = [...report.properties, ...more]
  return { run, report: { ...report, verdict: worstVerdict(properties), properties } }
}

function progressText({ timeline, plan, clients }: TestRun): string {
  const time = secondsText(timeline.testMicros, { decimals: 0 })
  const phase =
    timeline.testMicros > plan.endMicros
      ? 'waiting for the nodes to recover'
      : `of ${secondsText(plan.endMicros, { maxDecimals: 6 })}`
  return `${time} ${phase}, ${clients.invoked.size} operations`
}

function searchProgress(done: number, { search, job, runs }: SessionOptions): string {
  const seconds = Math.max(0, Math.round((search?.seconds ?? 0) - job.wallSeconds))
  const left = Number.isFinite(seconds) ? wallTime(seconds) : runs - done
  return `${pluralize(done, 'seed')} without a violation, ${left} left`
}
