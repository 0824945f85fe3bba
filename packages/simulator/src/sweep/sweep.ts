import { availableParallelism } from 'node:os'
import { jobOptionShapes, type OptionShapes, validOptions } from '@quorate/jobs/input/options'
import { type Job, type JobOptions, runJob } from '@quorate/jobs/job'
import { pluralize } from '@quorate/primitives/quantity'
import { UsageError } from '@quorate/primitives/usage-error'
import { variantNamed } from '@quorate/protocols'
import type { Explanation } from '@quorate/reports/explanation/explanation'
import { refuseSharedState } from '@quorate/user-code/loader/shared-state'
import { loadForThreads } from '@quorate/user-code/loader/user-protocol'
import { buildId, currentBuild } from '@quorate/user-code/program'
import { explainShrunk } from '../run/explained-run.ts'
import { parseFlagValue, parseFlagValues, type WithFlagValues } from '../run/flag-values.ts'
import { networkNamed, withNetworkFile } from '../run/scenario-file.ts'
import { type Sweep, SweepPlan, type SweepReport, sweepFrom } from '../sweep-rows/index.ts'
import type { Engine } from './engine.ts'
import { ResultsFile } from './results-file.ts'
import { runSweep } from './run-sweep.ts'
import { SweepResults } from './sweep-results.ts'
import { ThreadsEngine } from './threads-engine.ts'

/** The options of `sweep`. */
export interface SweepOptions extends JobOptions {
  /**
   * A file to which results are appended. A later sweep resumes from the results in this file. By default, no file is
   * written.
   */
  readonly results?: string | undefined
  /** The number of threads (default: one per core). */
  readonly threads?: number | undefined
  /** The URL of a Redis or Valkey server. The runs then go to `quorate worker`s instead of threads. */
  readonly redis?: string | undefined
}

/** What `quorate sweep --json` prints. */
export interface SweepResult extends SweepReport {
  /** Why the first of the shrunk failures violates its property. */
  readonly explanation?: Explanation
}

export const maxSweepThreads = 1_024

const optionShapes: OptionShapes<SweepOptions> = {
  results: { type: 'string' },
  threads: { type: 'integer', minimum: 1, maximum: maxSweepThreads },
  redis: { type: 'string' },
  ...jobOptionShapes,
}

/**
 * Runs a scenario with many seeds and settings, as `quorate sweep` does with a sweep file. Give your own protocol as a
 * file name. If the sweep is aborted, the report has the runs that were done.
 */
export async function sweep(
  given: {
    readonly scenario: WithFlagValues<Sweep['scenario']>
    /** The number of seeds. It is the same as `seeds: '1-n'`. */
    readonly runs?: number
  } & Partial<Omit<Sweep, 'scenario'>>,
  options: SweepOptions = {},
): Promise<SweepResult> {
  validOptions(options, optionShapes)
  const parsed = sweepFrom({ ...withSeeds(given), scenario: parseFlagValues(given.scenario) })
  const vary = Object.fromEntries(
    Object.entries(parsed.vary).map(([field, values]) => [
      field,
      values.map((value) => parseFlagValue(field, value)),
    ]),
  )
  const scenario = withNetworkFile(parsed.scenario, options.onNotice)
  const valid = withVariedNetworkFiles({ ...parsed, vary, scenario }, [], options.onNotice)
  return runJob(options, async (job) => {
    await loadForThreads(protocolsOf(valid), job.notify)
    return sweepAll(new SweepPlan(valid), options, job)
  })
}

function protocolsOf({ scenario, vary }: Sweep): string[] {
  return [scenario.protocol, ...((vary.protocol ?? []) as string[])]
}

/** @throws UsageError for an invalid number of runs, or one beside a range of seeds */
function withSeeds({ runs, ...rest }: { readonly runs?: number; readonly seeds?: string }): object {
  if (runs === undefined) return rest
  validOptions({ runs }, { runs: { type: 'integer', minimum: 1 } })
  if (rest.seeds !== undefined) throw new UsageError('give either seeds or runs, not both')
  return { ...rest, seeds: `1-${runs}` }
}

/**
 * Reads the files among the networks that a sweep varies.
 * @param folders where they may be, in order of preference
 */
export function withVariedNetworkFiles(
  given: Sweep,
  folders: readonly string[] = [],
  notify?: Job['notify'],
): Sweep {
  const network = given.vary.network?.map((value) =>
    typeof value === 'string' ? networkNamed(value, folders, notify) : value,
  )
  return network ? { ...given, vary: { ...given.vary, network } } : given
}

interface SweepAllOptions extends SweepOptions {
  /** Use no results of an earlier command, neither from the file nor from Redis. */
  readonly startsOver?: boolean
}

/** Does what is left of a sweep. */
export async function sweepAll(
  plan: SweepPlan,
  options: SweepAllOptions,
  job: Job,
): Promise<SweepResult> {
  for (const name of protocolsOf(plan.sweep)) refuseSharedState(variantNamed(name).protocol)
  const path = options.results
  const file =
    path === undefined ? undefined : new ResultsFile(path, plan, buildId(), options.startsOver)
  const results = new SweepResults(plan, file)
  if (file) {
    if (!results.complete) file.begin()
    job.notify(
      results.done === 0
        ? `Results are kept in ${path}`
        : `${path} has ${results.done} of ${plan.runs} runs`,
    )
    if (file.others > 0)
      job.notify(`Ignoring ${pluralize(file.others, 'result')} from another version of the code`)
  }
  try {
    if (!results.complete) {
      const engine = await engineOf(plan, options, job)
      // This follows the connection to Redis, so that a command that cannot connect keeps the earlier results.
      if (file && options.startsOver) await startOver(file, engine, job)
      await runSweep(plan, results, engine, job)
    }
  } finally {
    file?.close()
  }
  return withExplanation(results.report())
}

async function startOver(file: ResultsFile, engine: Engine, job: Job): Promise<void> {
  try {
    file.setEarlierResultsAside()
    await file.durable()
  } catch (error) {
    await engine.close()
    throw error
  }
  job.notify(`To resume after an interruption, add --results ${file.path}`)
}

function withExplanation(report: SweepReport): SweepResult {
  const { shrunk, replay = '' } = report.failures.find((failure) => failure.shrunk) ?? {}
  const explanation = shrunk && explainShrunk(shrunk.scenario, shrunk.replay, replay)
  return explanation ? { ...report, explanation } : report
}

async function engineOf(
  plan: SweepPlan,
  { redis, threads, startsOver }: SweepAllOptions,
  job: Job,
): Promise<Engine> {
  if (redis === undefined) return new ThreadsEngine(threads ?? availableParallelism())
  // Imported only here, since it takes long to load.
  const { BullmqEngine } = await import('./bullmq/bullmq-engine.ts')
  return BullmqEngine.connected(redis, plan, currentBuild(), job, startsOver)
}
