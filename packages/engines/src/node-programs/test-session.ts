import { pluralize, wallTime } from '@quorate/core/experiments'
import {
  type CheckedRun,
  EscapedAdapter,
  firstViolation,
  type RunListeners,
  type Shrunk,
  shrinkTest,
  type TestPlan,
  type TestProperty,
  type TestRun,
  testReportOf,
} from '@quorate/core/maelstrom'
import { worstVerdict } from '@quorate/core/maelstrom/results/report'
import { propertyResult } from '@quorate/core/maelstrom/workloads/properties'
import { addAll } from '@quorate/core/model'
import { examined } from '@quorate/core/model/verdict'
import type { Job } from '../job.ts'
import type { ProgramRunner } from './program-runner.ts'
import { type SeedResult, seedResultOf } from './seed-result.ts'
import { runSeedsInThreads } from './seed-threads.ts'
import type { TestOptions } from './test-options.ts'
import type { Plans } from './test-plans.ts'

/** What `quorate test` found. */
export interface TestOutcome {
  readonly isVirtual: boolean
  /** One for each seed that ran to its end. */
  readonly seeds: readonly SeedResult[]
  /** The run that is shown and stored: the first with the worst verdict. */
  readonly shown: CheckedRun | undefined
  /** For a violation in virtual time: whether a second run of its seed gave the same trace. */
  readonly isReplayable?: boolean
  readonly shrunk?: Shrunk
}

export interface SessionOptions {
  readonly runs: number
  readonly planOf: Plans
  /** With a budget: when to start no more seeds, and the options for the threads that run them. */
  readonly search?: { readonly seconds: number; readonly options: TestOptions } | undefined
  readonly maxShrinkSeconds: number
  readonly listeners: RunListeners
  readonly job: Job
}

const severity = { held: 0, inconclusive: 1, violated: 2 }

/** Runs each seed. The first violation is run again to see whether it can be replayed, and then shrunk. */
export async function runTests(
  runner: ProgramRunner,
  options: SessionOptions,
): Promise<TestOutcome> {
  const { job } = options
  const { signal } = job
  const { seeds, shown } = await runSeeds(runner, options)
  const outcome = {
    isVirtual: runner.isVirtual,
    seeds,
    shown: shown && withSometimes(shown, seeds),
  }
  const violation = shown && firstViolation(shown.report)
  if (!shown || !violation || !runner.isVirtual || signal.aborted) return outcome
  // A missed pass mark needs no replay, and a node that spins or floods would take as long again.
  if (violation.isNotShrinkable) return outcome

  const attempt = async (plan: TestPlan, doing: string) => {
    try {
      const run = await runner.runVirtually(plan, {}, () => job.progress(() => doing))
      return signal.aborted ? undefined : run
    } catch (error) {
      if (error instanceof EscapedAdapter) return undefined
      throw error
    }
  }
  const again = await attempt(shown.run.plan, `running seed ${shown.report.seed} again`)
  if (signal.aborted) return outcome
  const isReplayable = again?.trace.hash === shown.run.trace.hash
  if (!isReplayable || options.maxShrinkSeconds === 0) return { ...outcome, isReplayable }
  const deadlineMs = performance.now() + 1_000 * options.maxShrinkSeconds
  const shrunk = await shrinkTest(shown, async (plan) =>
    performance.now() > deadlineMs
      ? undefined
      : await attempt(
          plan,
          `shrinking: trying ${plan.requests.length} requests and ${plan.faults.length} faults`,
        ),
  )
  return { ...outcome, isReplayable, shrunk }
}

async function runSeeds(
  runner: ProgramRunner,
  { runs, planOf, search, listeners, job }: SessionOptions,
): Promise<Pick<TestOutcome, 'seeds' | 'shown'>> {
  const seeds: SeedResult[] = []
  let shown: CheckedRun | undefined
  const isWorse = ({ verdict }: Pick<SeedResult, 'verdict'>) =>
    !shown || severity[verdict] > severity[shown.report.verdict]
  const isWanted = (index: number) =>
    index < runs &&
    !job.signal.aborted &&
    (index === 0 || job.wallSeconds < (search?.seconds ?? Number.POSITIVE_INFINITY))
  const searchLine = (done: number) =>
    `${pluralize(done, 'seed')} without a violation, ${wallTime(Math.max(0, Math.round((search?.seconds ?? 0) - job.wallSeconds)))} left`
  const runHere = async (index: number): Promise<void> => {
    const startMs = performance.now()
    const which = search ? `run ${index + 1}: ` : runs > 1 ? `run ${index + 1} of ${runs}: ` : ''
    const run = await runner.run(
      () => planOf(index, runner.isVirtual),
      listeners,
      (running) => job.progress(() => which + progressText(running)),
    )
    if (job.signal.aborted) return
    const report = testReportOf(run)
    // Keeps the thread's result, in case the violation does not repeat.
    seeds[index] ??= seedResultOf(report, run.trace.hash, startMs)
    if (isWorse(report)) shown = { run, report }
  }
  const isLogging = Object.values(listeners).some(Boolean)
  while (isWanted(seeds.length)) {
    await runHere(seeds.length)
    // As in Maelstrom, nobody waits in real time for more runs after a failure.
    if (shown?.report.verdict === 'violated' && (search || !runner.isVirtual)) break
    if (!search || !runner.isVirtual || isLogging || !isWanted(seeds.length)) continue
    addAll(seeds, await runSeedsInThreads(search.options, seeds.length, isWanted, job, searchLine))
    // Only a run in this thread can be shown and stored.
    const worst = ['violated', 'inconclusive']
      .map((verdict) => seeds.findIndex((one) => one.verdict === verdict))
      .find((index) => index >= 0)
    if (worst !== undefined && isWorse(seeds[worst] as SeedResult)) await runHere(worst)
    if (seeds.at(-1)?.verdict === 'violated') break
  }
  if (shown?.report.verdict === 'held' && job.signal.aborted) {
    const detail = 'aborted before all seeds had run'
    shown = withProperties(shown, [{ name: 'the test finishes', verdict: 'inconclusive', detail }])
  }
  return { seeds, shown: shown && withUnrepeated(shown, seeds) }
}

/** A seed that failed in a thread still counts as failed if its second run holds or is interrupted. */
function withUnrepeated(shown: CheckedRun, seeds: readonly SeedResult[]): CheckedRun {
  const failed = seeds.find(({ verdict }) => severity[verdict] > severity[shown.report.verdict])
  if (!failed) return shown
  const { seed, verdict, property = '', detail } = failed
  const why = `${detail}. That was seed ${seed}, whose second run was different or did not end`
  return withProperties(shown, [{ name: property, verdict, detail: why, isNotShrinkable: true }])
}

/** An assertion that must sometimes hold needs only one seed in which it does. */
function withSometimes(shown: CheckedRun, seeds: readonly SeedResult[]): CheckedRun {
  const names = new Set(seeds.flatMap(({ sometimes }) => Object.keys(sometimes)))
  const properties = [...names].map((name) => {
    const { length } = seeds.filter(({ sometimes }) => sometimes[name] === true)
    const undecided = length === 0 ? 'no run has reached it' : undefined
    return propertyResult(`sometimes: ${name}`, examined(length, 'run'), undefined, undecided)
  })
  return withProperties(shown, properties)
}

function withProperties({ run, report }: CheckedRun, more: readonly TestProperty[]): CheckedRun {
  const properties = [...report.properties, ...more]
  return { run, report: { ...report, verdict: worstVerdict(properties), properties } }
}

function progressText({ timeline, plan, clients }: TestRun): string {
  const seconds = timeline.testMicros / 1e6
  const phase =
    timeline.testMicros > plan.endMicros
      ? 'waiting for the nodes to recover'
      : `of ${plan.endMicros / 1e6} s`
  return `${seconds.toFixed(0)} s ${phase}, ${clients.invoked.size} operations`
}
