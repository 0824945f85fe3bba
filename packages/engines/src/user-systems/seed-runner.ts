import { secondsText } from '@quorate/core/base/quantity'
import { pluralize, wallTime } from '@quorate/core/experiments'
import {
  type CheckedRun,
  type RunListeners,
  type TestProperty,
  type TestRun,
  testReportOf,
} from '@quorate/core/user-systems/index'
import { reportOfFaultsAlone, worstVerdict } from '@quorate/core/user-systems/results/report'
import type { Job } from '../job.ts'
import { runSeedsInThreads } from './parallel-seeds.ts'
import type { ProgramRunner } from './program-runner.ts'
import { type SeedResult, seedResultOf } from './seed-result.ts'
import { SeedSchedule, type SeedTask } from './seed-schedule.ts'
import type { TestOptions } from './test-options.ts'
import type { Plans } from './test-plans.ts'

export interface SessionOptions {
  readonly runs: number
  readonly planOf: Plans
  /** Its later runs are other schedules of one plan, and matter only if they fail. */
  readonly isStoredPlan: boolean
  readonly droppedInRealTime: readonly string[]
  /** With a budget: when to start no more seeds, and the options for the threads that run them. */
  readonly search?: { readonly seconds: number; readonly options: TestOptions } | undefined
  readonly maxShrinkSeconds: number
  readonly usesFastPath: boolean
  readonly listeners: RunListeners
  readonly job: Job
}

/** A seed that only lacks evidence is the least telling, since another may have it. */
function severityOf({ verdict, lacksOnlyEvidence }: SeedResult): number {
  return lacksOnlyEvidence ? -1 : { held: 0, inconclusive: 1, violated: 2 }[verdict]
}

/** Starting the fast path's process costs about as much as starting this many nodes. */
const minNodeStarts = 10

type RanSeed = CheckedRun & { readonly result: SeedResult }

/** Runs the seeds of a test, in this thread and in others. */
export class SeedRunner {
  readonly #runner: ProgramRunner
  readonly #options: SessionOptions
  readonly #schedule: SeedSchedule
  readonly #isLogging: boolean
  /** The seeds that have run in processes in this thread. Only such a run can be shown and stored. */
  readonly #ranHere = new Set<number>()
  #shown: (RanSeed & { readonly index: number }) | undefined
  #hasAnnouncedViolation = false
  #hasAnnouncedObstacle = false

  constructor(runner: ProgramRunner, options: SessionOptions) {
    const { runs, planOf, search, isStoredPlan, listeners, usesFastPath } = options
    this.#runner = runner
    this.#options = options
    this.#isLogging = Object.values(listeners).some(Boolean)
    this.#schedule = new SeedSchedule({
      usesFastPath:
        usesFastPath &&
        // Only the first seed of a stored plan is logged.
        (isStoredPlan || !this.#isLogging) &&
        (runs - 1) * planOf(0, true).settings.nodeIds.length >= minNodeStarts,
      isWanted: (index) => this.#isWanted(index),
      // As in Maelstrom, nobody waits in real time for more runs after a failure.
      stopsAtViolation: () => search !== undefined || isStoredPlan || !runner.isVirtual,
    })
  }

  async runAll(): Promise<{ seeds: SeedResult[]; shown: CheckedRun | undefined }> {
    const { search, job } = this.#options
    while (!job.signal.aborted) {
      if (search && this.#runner.isVirtual && !this.#isLogging) await this.#runInThreads(search)
      const task = this.#schedule.takeTask(true) ?? this.#taskToShow()
      if (task === undefined || job.signal.aborted) break
      await (task.isFastPath ? this.#runOnFastPath(task.index) : this.#runInProcesses(task.index))
    }
    const seeds = [...this.#schedule.results.values()]
    let shown: CheckedRun | undefined = this.#shown
    if (!this.#shown || !shown) return { seeds, shown }
    if (shown.report.verdict === 'held' && job.signal.aborted) {
      const detail = 'aborted before all seeds had run'
      shown = withProperties(shown, [
        { name: 'the test finishes', verdict: 'inconclusive', detail },
      ])
    }
    const shownSeverity = Math.max(0, severityOf(this.#shown.result))
    const unrepeated = seeds.find((one) => severityOf(one) > shownSeverity)
    return { seeds, shown: withProperties(shown, unrepeated ? [failureOf(unrepeated)] : []) }
  }

  #isWanted(index: number): boolean {
    const { runs, search, isStoredPlan, job } = this.#options
    return (
      index < (isStoredPlan && !this.#runner.isVirtual ? 1 : runs) &&
      !job.signal.aborted &&
      job.wallSeconds < (search?.seconds ?? Number.POSITIVE_INFINITY)
    )
  }

  async #runInThreads(search: NonNullable<SessionOptions['search']>): Promise<void> {
    const { job } = this.#options
    await runSeedsInThreads(search.options, this.#schedule, job, ({ index }) => {
      job.progress(() => searchProgress(this.#schedule.results.size, this.#options))
      const { obstacle } = this.#schedule
      if (obstacle === undefined || this.#hasAnnouncedObstacle || !this.#isWanted(index + 1)) return
      this.#hasAnnouncedObstacle = true
      job.notify(
        `The search cannot use the fast path, because ${obstacle}. Each node gets its own process, which is several times slower.`,
      )
    })
  }

  /** The first seed with the worst verdict, unless it has run here. */
  #taskToShow(): SeedTask | undefined {
    const results = [...this.#schedule.results]
    if (results.length === 0) return undefined
    const [index, worst] = results.reduce((max, one) =>
      severityOf(one[1]) > severityOf(max[1]) ? one : max,
    )
    if (this.#ranHere.has(index)) return undefined
    this.#announce(worst)
    return { index, isFastPath: false }
  }

  async #runOnFastPath(index: number): Promise<void> {
    const { planOf, job } = this.#options
    const startMs = performance.now()
    const fast = await this.#runner.runOnFastPath(planOf(index, true), this.#progressOf(index))
    if (job.signal.aborted) return
    this.#schedule.noteFastPath(
      index,
      'reason' in fast
        ? fast
        : { result: this.#checked(fast.run, startMs).result, modules: fast.modules },
    )
  }

  async #runInProcesses(index: number): Promise<void> {
    const { isStoredPlan, listeners } = this.#options
    const isQuiet = isStoredPlan && index > 0
    const ran = await this.#run(index, isQuiet ? {} : listeners)
    if (ran === undefined) return
    const { result } = ran
    this.#ranHere.add(index)
    this.#schedule.noteProcesses(index, result)
    this.#announce(result)
    const shown = this.#shown
    if (!shown || (severityOf(result) - severityOf(shown.result) || shown.index - index) > 0)
      this.#shown = { ...ran, index }
    if (result.verdict === 'violated' && isQuiet && this.#isLogging)
      await this.#run(index, listeners)
  }

  /** @returns undefined if the job is aborted */
  async #run(index: number, listeners: RunListeners): Promise<RanSeed | undefined> {
    const runner = this.#runner
    const { planOf, job } = this.#options
    const startMs = performance.now()
    const plan = () => planOf(index, runner.isVirtual)
    const run = await runner.run(plan, listeners, this.#progressOf(index))
    return job.signal.aborted ? undefined : this.#checked(run, startMs)
  }

  /** Tells the user of the first violation, since confirming and shrinking it may take minutes. */
  #announce({ seed, verdict, property, detail }: SeedResult): void {
    // In real time, the result itself follows at once.
    if (this.#hasAnnouncedViolation || verdict !== 'violated' || !this.#runner.isVirtual) return
    this.#hasAnnouncedViolation = true
    this.#options.job.notify(`Seed ${seed} violates '${property}': ${detail}`)
  }

  #progressOf(index: number): (run: TestRun) => void {
    const { runs, search, job } = this.#options
    const which = search ? `run ${index + 1}: ` : runs > 1 ? `run ${index + 1} of ${runs}: ` : ''
    return (run) => job.progress(() => which + progressText(run))
  }

  #checked(run: TestRun, startMs: number): RanSeed {
    const hasOnlyFaults = this.#options.isStoredPlan && run.plan.requests.length === 0
    const report = hasOnlyFaults ? reportOfFaultsAlone(run) : testReportOf(run)
    return { run, report, result: seedResultOf(report, run.trace.hash, startMs) }
  }
}

/** A seed that failed in a thread still counts as failed if its second run holds or is interrupted. */
function failureOf({ seed, verdict, property = '', detail }: SeedResult): TestProperty {
  const why = `${detail}. That was seed ${seed}, whose second run was different or did not end`
  return { name: property, verdict, detail: why, isNotShrinkable: true }
}

export function withProperties(
  { run, report }: CheckedRun,
  more: readonly TestProperty[],
): CheckedRun {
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
