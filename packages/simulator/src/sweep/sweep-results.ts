import { isDeepStrictEqual } from 'node:util'
import { UsageError } from '@quorate/primitives/usage-error'
import { type LinesNeverRun, mergeLinesNeverRun } from '@quorate/user-code/loader/lines-never-run'
import {
  type CrashedRun,
  hasFailed,
  listedFailures,
  type RunRow,
  type ShrunkRow,
  type SweepPlan,
  type SweepReport,
  sweepReport,
} from '../sweep-rows/index.ts'
import type { ResultSink } from './engine.ts'
import { checkBelongs, type ResultsFile } from './results-file.ts'
import { isCovered } from './run-coverage.ts'
import { type Crash, type Result, type Task, taskOf } from './task.ts'

/** The results of a running sweep, in memory and, if it has one, in its file. */
export class SweepResults implements ResultSink {
  readonly #plan: SweepPlan
  readonly #file: ResultsFile | undefined
  readonly #rows: (RunRow | undefined)[]
  readonly #shrunk = new Map<number, ShrunkRow>()
  readonly #crashed = new Map<number, CrashedRun>()
  #linesNeverRun: LinesNeverRun = {}
  readonly #hopeless = new AbortController()
  done = 0
  failed = 0

  constructor(plan: SweepPlan, file?: ResultsFile) {
    this.#plan = plan
    this.#file = file
    this.#rows = new Array<RunRow | undefined>(plan.runs)
    for (const result of file?.earlier ?? []) this.#take(result)
  }

  /** @throws UsageError if a run gave a different result before, or the disk is full */
  keep(results: readonly Result[]): void {
    const added = results
      .filter((result) => result.kind !== 'crashed')
      .filter((result) => this.#take(result))
    this.#file?.append(added)
    for (const result of results) if (result.kind === 'crashed') this.#crash(result)
  }

  async durable(): Promise<void> {
    await this.#file?.durable()
  }

  /**
   * Aborted by an endless loop, or by a user's code that fills the heap before any run has ended. Each further run
   * would probably take as long to fail.
   */
  get hopeless(): AbortSignal {
    return this.#hopeless.signal
  }

  get crashed(): number {
    return this.#crashed.size
  }

  /**
   * One of the runs from an earlier command, if there are any. It is repeated before all others and
   * must give the same result, so that results of two different programs are not mixed.
   */
  *repeatedRun(): Generator<Task> {
    const again = this.#rows.findIndex((row) => row !== undefined)
    if (again !== -1) yield this.#task('run', again)
  }

  /** The runs that are still to be done. */
  *missingRuns(): Generator<Task> {
    for (let run = 0; run < this.#plan.runs; run++)
      if (!this.#rows[run]) yield this.#task('run', run)
  }

  /**
   * The failures that are still to be shrunk. Chosen only when all runs are done, so that it is always
   * the same ones.
   */
  *missingShrinks(): Generator<Task> {
    if (this.done < this.#plan.runs) return
    for (const { run, violated } of listedFailures(this.#plan, this.#rows))
      if (violated && !this.#shrunk.has(run)) yield this.#task('shrink', run)
  }

  /** Whether there is nothing left to do. */
  get complete(): boolean {
    return this.done === this.#plan.runs && this.missingShrinks().next().done === true
  }

  report(): SweepReport {
    const report = sweepReport(this.#plan, this.#rows, this.#shrunk, [...this.#crashed.values()])
    const linesNeverRun = this.#linesNeverRun
    if (Object.keys(linesNeverRun).length === 0) return report
    const covered = this.#rows.filter(
      (row) =>
        row && isCovered({ kind: 'run', run: row.run, scenario: this.#plan.givenOf(row.run) }),
    )
    return { ...report, linesNeverRun, coveredRuns: covered.length }
  }

  #task(kind: Task['kind'], run: number): Task {
    return taskOf(kind, run, this.#plan.givenOf(run), this.#plan.scenarioOf(run))
  }

  /** @returns whether it adds anything */
  #take(result: Exclude<Result, { kind: 'crashed' }>): boolean {
    checkBelongs(result, this.#plan)
    if (result.kind === 'shrink') {
      const known = this.#shrunk.has(result.row.run)
      this.#shrunk.set(result.row.run, result.row)
      return !known
    }
    const { row } = result
    const earlier = this.#rows[row.run]
    if (earlier && !isDeepStrictEqual(earlier, row)) throw this.#conflict(row, earlier)
    const before = this.#linesNeverRun
    if (result.linesNeverRun) this.#linesNeverRun = mergeLinesNeverRun(before, result.linesNeverRun)
    // A run that was done twice may bring the coverage of other runs.
    if (earlier) return !isDeepStrictEqual(before, this.#linesNeverRun)
    this.#rows[row.run] = row
    this.#crashed.delete(row.run)
    this.done++
    if (hasFailed(row)) this.failed++
    return true
  }

  #conflict({ run, traceHash }: RunRow, earlier: RunRow): UsageError {
    const hashes =
      traceHash === earlier.traceHash ? '' : ` (trace hash ${traceHash}, not ${earlier.traceHash})`
    const cause = this.#file
      ? `${this.#file.path} comes from another version of the program; name another file with --results`
      : 'the protocol must depend only on its host and its inputs'
    return new UsageError(`run ${run} gives a different result than before${hashes}: ${cause}`)
  }

  #crash({ run, message, inProtocol, stop }: Crash): void {
    if (this.#rows[run] || this.hopeless.aborted) return
    const cause = { ...(inProtocol && { inProtocol }), ...(stop && { isStopped: true as const }) }
    this.#crashed.set(run, { run, message, ...cause })
    if (stop === 'endless loop' || (stop === 'full heap' && this.done === 0)) this.#hopeless.abort()
  }
}
