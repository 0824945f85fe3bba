/**
 * Tells a program that cannot be loaded or started from one that fails its test. Only the second gets a verdict. The
 * decision uses what the harness has recorded, and never a program's log or the wording of an error.
 */
import type { SystemTestPlan, TestRun } from '../index.ts'
import { hasBegun, type SetupError } from './evidence.ts'
import { exitError } from './exit-error.ts'
import { unservedError } from './unserved-errors.ts'

/** The program, and how to run it again. */
export interface Trial {
  /** The ports that a system has given to its hosts. */
  readonly ports: readonly number[]
  /** Whether all nodes have become ready in any run. */
  readonly hasStarted: boolean
  readonly signal: AbortSignal
  /** Runs a plan in virtual time. */
  run(plan: SystemTestPlan, mustEnd?: (run: TestRun) => boolean): Promise<TestRun>
  /** Starts one node in real time. */
  exitsWithoutInput(withinMs: number): Promise<boolean>
}

/** How many other seeds are tried before a failure counts as a setup error. */
const seedsOfRun = 3
/** A start is short, so more seeds can be tried for it. */
const seedsOfStart = 6

/** The setup error of a run, if it recurs with other seeds and without faults. */
export async function confirmedSetupError(
  run: TestRun,
  trial: Trial,
): Promise<SetupError | undefined> {
  const error = setupErrorOf(run, trial)
  if (error === undefined || trial.signal.aborted) return undefined
  if (error.confirmation === 'run') return await errorWithoutFaults(run, trial)
  return (await failsAtEveryStart(run, trial)) ? error : undefined
}

function setupErrorOf(run: TestRun, { ports }: Trial): SetupError | undefined {
  if (run.failure) return exitError(run, run.failure, ports)
  return run.connections && !run.plan.isFurtherRun ? unservedError(run, ports) : undefined
}

async function errorWithoutFaults(failed: TestRun, trial: Trial): Promise<SetupError | undefined> {
  const endMicros = Math.max(failed.plan.endMicros, failed.failure ? failed.timeline.testMicros : 0)
  let error: SetupError | undefined
  for (const plan of plansWithoutFaults(failed.plan, seedsOfRun)) {
    error = setupErrorOf(await trial.run({ ...plan, endMicros }), trial)
    if (!error || trial.signal.aborted) return undefined
  }
  return error
}

/** A failure that depends on the seed is a race, and one that needs `init` is a bug in its handler. Both are violations. */
async function failsAtEveryStart(failed: TestRun, trial: Trial): Promise<boolean> {
  if (trial.hasStarted) return false
  // On a busy machine, the second start may take much longer than the first.
  if (failed.realTime)
    return trial.exitsWithoutInput(1_000 + (3 * failed.timeline.nowMicros) / 1_000)
  const failedNodes = new Map<number, string>()
  for (const other of plansWithoutFaults(failed.plan, seedsOfStart)) {
    const run = await trial.run({ ...other, requests: [], endMicros: 0 }, hasBegun)
    const hadMessage = run.nodes.get(run.failure?.node ?? '')?.step !== undefined
    if (!run.failure || hasBegun(run) || (hadMessage && !run.connections)) return false
    // Nodes that are due at the same time run in a fixed order, so only the seed can choose which one fails.
    const { nowMicros } = run.timeline
    if ((failedNodes.get(nowMicros) ?? run.failure.node) !== run.failure.node) return false
    failedNodes.set(nowMicros, run.failure.node)
  }
  return true
}

/** Plans for the next seeds. They also have no delays, so that a node's asynchronous start ends before its first message. */
function plansWithoutFaults(
  { delays: _delays, ...plan }: SystemTestPlan,
  length: number,
): SystemTestPlan[] {
  const seeds = Array.from({ length }, (_, index) => plan.seed + index + 1)
  return seeds.map((seed) => ({ ...plan, seed, faults: [] }))
}
