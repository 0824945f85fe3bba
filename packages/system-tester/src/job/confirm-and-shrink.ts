import type { Job } from '@quorate/jobs/job'
import { pluralize, wallTime } from '@quorate/primitives/quantity'
import { optionalPart } from '@quorate/user-code/watchdog/watchdog'
import {
  type CheckedRun,
  EscapedAdapter,
  type Shrunk,
  type SystemTestPlan,
  shrinkTest,
  type TestRun,
} from '../index.ts'
import type { ProgramRunner } from './program-runner.ts'

interface Limits {
  readonly maxShrinkSeconds: number
  readonly job: Job
}

/** A smaller plan can provoke a flood. An attempt with this many times the events of the first run is abandoned. */
const maxEventsFactor = 4
/** The second run of a seed may take this long, or as long as shrinking may. */
const minReplaySeconds = 30

/**
 * Runs a violation again to see whether it can be replayed, and then shrinks it.
 * @param earlierHash the trace hash of an earlier run of the same plan, which saves that run
 */
export async function confirmAndShrink(
  runner: ProgramRunner,
  failing: CheckedRun,
  earlierHash: string | undefined,
  limits: Limits,
): Promise<{ readonly isReplayable?: boolean; readonly shrunk?: Shrunk }> {
  const { maxShrinkSeconds, job } = limits
  const isReplayable = await optionalPart('the run was not repeated', job.notify, async () => {
    const again = earlierHash === undefined ? await runAgain(runner, failing, limits) : undefined
    if (again === 'too slow') return undefined
    return (earlierHash ?? again?.trace.hash) === failing.run.trace.hash
  })
  if (job.signal.aborted || isReplayable === undefined) return {}
  if (!isReplayable || maxShrinkSeconds === 0) return { isReplayable }
  const shrunk = await optionalPart('the run was not shrunk', job.notify, () =>
    shrink(runner, failing, limits),
  )
  return { isReplayable, ...(shrunk && { shrunk }) }
}

async function runAgain(
  runner: ProgramRunner,
  { run, report: { seed } }: CheckedRun,
  { maxShrinkSeconds, job }: Limits,
): Promise<TestRun | 'too slow' | undefined> {
  const seconds = Math.max(minReplaySeconds, maxShrinkSeconds)
  const deadlineMs = performance.now() + 1_000 * seconds
  let isCut = false
  const again = await runPlan(runner, run.plan, job, `running seed ${seed} again`, () => {
    isCut = performance.now() > deadlineMs
    return isCut
  })
  if (!isCut) return again
  const consequence =
    maxShrinkSeconds === 0
      ? 'it is not known whether the seed repeats. Lower --rate or --for'
      : 'it is not shrunk. Lower --rate or --for, or raise --shrink-seconds'
  job.notify(`A second run of seed ${seed} took over ${wallTime(seconds)}, so ${consequence}.`)
  return 'too slow'
}

async function shrink(
  runner: ProgramRunner,
  failing: CheckedRun,
  { maxShrinkSeconds, job }: Limits,
): Promise<Shrunk> {
  const deadlineMs = performance.now() + 1_000 * maxShrinkSeconds
  const isLate = () => job.signal.aborted || performance.now() > deadlineMs
  // A run that a fact has ended early says little about the length of one that goes on to its recovery.
  const maxEvents = maxEventsFactor * failing.run.trace.length + 10_000
  const isTooLong = ({ trace }: TestRun) => trace.length > maxEvents
  const mustEnd = (run: TestRun) => isLate() || isTooLong(run)
  return await shrinkTest(failing, async (plan) => {
    if (isLate()) return undefined
    const doing = `shrinking: trying ${pluralize(plan.requests.length, 'request')} and ${pluralize(plan.faults.length, 'fault')}`
    const run = await runPlan(runner, plan, job, doing, mustEnd)
    if (run === undefined || isLate()) return undefined
    return isTooLong(run) ? 'abandoned' : run
  })
}

/** @returns undefined if the program escapes, or the job is aborted */
async function runPlan(
  runner: ProgramRunner,
  plan: SystemTestPlan,
  job: Job,
  doing: string,
  mustEnd?: (run: TestRun) => boolean,
): Promise<TestRun | undefined> {
  try {
    const run = await runner.runVirtually(plan, {}, () => job.progress(() => doing), mustEnd)
    return job.signal.aborted ? undefined : run
  } catch (error) {
    if (error instanceof EscapedAdapter) return undefined
    throw error
  }
}
