import { jobOptionShapes, type OptionShapes, validOptions } from '@quorate/jobs/input/options'
import { type Job, type JobOptions, runJob } from '@quorate/jobs/job'
import type { Explanation } from '@quorate/reports/explanation/explanation'
import { loadProtocols, pinProtocol } from '@quorate/user-code/loader/user-protocol'
import { optionalPart, stoppable } from '@quorate/user-code/watchdog/watchdog'
import {
  Experiment,
  type Plan,
  planOf,
  type RunReport,
  replayCommand,
  type Scenario,
  type ShrinkOptions,
  type Shrunk,
  withDrawnSettings,
} from '../experiments/index.ts'
import { explainShrunk, explainUnshrunk, withoutCommand } from './explained-run.ts'
import { parseFlagValues, type WithFlagValues } from './flag-values.ts'
import { runReport, runToVerdict } from './run-to-end.ts'
import { withNetworkFile } from './scenario-file.ts'
import { shrinkToEnd } from './shrink-to-end.ts'

/** The options of `run`. */
export interface RunOptions extends JobOptions {
  /** Whether to shrink a failing run. The default is true, unless the scenario expects the violation. */
  readonly shrink?: boolean | undefined
  /**
   * If true, a chaos run uses its seed to draw the settings that the scenario leaves out, as
   * `quorate run PROTOCOL --chaos` does.
   */
  readonly drawSettings?: boolean | undefined
}

const optionShapes: OptionShapes<RunOptions> = {
  shrink: { type: 'boolean' },
  drawSettings: { type: 'boolean' },
  ...jobOptionShapes,
}

/** What `quorate run --json` prints. */
export interface RunResult extends RunReport {
  /** The minimal scenario that still shows the violation. */
  readonly shrunk?: Shrunk
  /** Why the property is violated: in the shrunk run, if there is one. A very long run has this only if it was shrunk. */
  readonly explanation?: Explanation
}

/**
 * Simulates a scenario, as `quorate run` does with a scenario file. Its protocol is a name, a file or the
 * result of `defineProtocol`. If the run is aborted, the report covers what has happened so far.
 */
export async function run(
  scenario: WithFlagValues<Parameters<typeof planOf>[0]>,
  options: RunOptions = {},
): Promise<RunResult> {
  validOptions(options, optionShapes)
  return runJob(options, async (job) => {
    const { protocol } = scenario
    if (typeof protocol === 'string') await loadProtocols([protocol], job.notify)
    const given = withNetworkFile(parseFlagValues(scenario), job.notify) as Scenario
    // Settings are drawn by the protocol's name, and planning registers a declaration under it.
    const name = () =>
      typeof protocol === 'string' ? protocol : planOf({ protocol }).protocol.name
    const plan = planOf(
      options.drawSettings ? withDrawnSettings({ ...given, protocol: name() }) : given,
    )
    if (typeof protocol !== 'string') await pinProtocol(plan.protocol.name)
    const { result } = await runPlan(plan, {
      shrink: options.shrink,
      keep: given,
      withJob: (act) => stoppable(() => act(job)),
    })
    if (typeof protocol === 'string' || !result.explanation) return result
    // No command can name a protocol that was given as an object.
    return { ...result, explanation: withoutCommand(result.explanation) }
  })
}

/** What the command and the function do differently in a run. */
interface RunCaller extends Pick<RunOptions, 'shrink'> {
  readonly recordTrace?: boolean
  /** Where the shrinking starts (default: the plan's scenario, which also has the settings that a planted bug needs). */
  readonly shrinkFrom?: Scenario
  /** What the user has set, which is not shrunk. */
  readonly keep: ShrinkOptions['keep']
  /** The commands that repeat the run and the shrunk run, if they are not those of the scenarios. */
  readonly replay?: string
  readonly shrunkReplay?: string | undefined
  /** Provides a job for the simulation, and another for the shrinking and the explanation. */
  withJob<T>(act: (job: Job) => Promise<T>): Promise<T>
  /** Called before the shrinking, which may take long. */
  onVerdict?(experiment: Experiment): void
}

/** Simulates a plan, and shrinks its violation. A scenario that expects its violation is often shrunk already. */
export async function runPlan(
  plan: Plan,
  caller: RunCaller,
): Promise<{ readonly result: RunResult; readonly interrupted?: 'simulation' | 'shrinking' }> {
  const { experiment, ended } = await caller.withJob(async (job) => {
    const experiment = new Experiment(plan, { recordTrace: caller.recordTrace ?? false })
    return { experiment, ended: await runToVerdict(experiment, job) }
  })
  const report = runReport(experiment, ended)
  caller.onVerdict?.(experiment)
  if (ended.interrupted) return { result: report, interrupted: 'simulation' }
  const { shrink = report.asExpected !== true, shrinkFrom = plan.scenario } = caller
  if (report.verdict !== 'violated') return { result: report }
  const { replay = report.replay, shrunkReplay, keep } = caller
  // The explanation calls the user's code too, so it belongs to the job.
  const { shrunk, interrupted, explanation } = await caller.withJob(async (job) => {
    const { shrunk, interrupted } = shrink ? await shrinkToEnd(shrinkFrom, job, { keep }) : {}
    const explanation = await optionalPart('the violation was not explained', job.notify, () =>
      shrunk
        ? explainShrunk(shrunk.scenario, shrunkReplay ?? replayCommand(shrunk.scenario), replay)
        : explainUnshrunk(experiment, replay),
    )
    return { shrunk, interrupted, explanation }
  })
  return {
    result: { ...report, ...(shrunk && { shrunk }), ...(explanation && { explanation }) },
    ...(interrupted && { interrupted: 'shrinking' }),
  }
}
