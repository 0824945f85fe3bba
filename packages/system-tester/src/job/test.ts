import { once } from 'node:events'
import { mkdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { flagWords } from '@quorate/jobs/input/option-table'
import { jobOptionShapes, validOptions } from '@quorate/jobs/input/options'
import { budgetSecondsOf } from '@quorate/jobs/input/time-budget'
import { type Job, type JobOptions, runJob } from '@quorate/jobs/job'
import { shellWord } from '@quorate/primitives/shell-word'
import { UsageError } from '@quorate/primitives/usage-error'
import { OutputFile } from '@quorate/reports/output/output-file'
import { optionalPart, stoppable } from '@quorate/user-code/watchdog/watchdog'
import { type RunListeners, workloadNamed } from '../index.ts'
import { explainTest } from '../results/explain-test.ts'
import { loadSystem } from '../system-files/system-file.ts'
import { junitReport, junitReportOfError } from './junit-report.ts'
import { optionWarnings } from './option-warnings.ts'
import { planText } from './plan-file.ts'
import { ProgramRunner } from './program-runner.ts'
import { runsOfShard, shardIn } from './shard.ts'
import { type TestResult, testJson, testResult } from './test-document.ts'
import type { Finding } from './test-finding.ts'
import {
  isSearch,
  optionsReplacedByPlan,
  primaryOptions,
  type TestOptions,
  testOptions,
  validTestOptions,
  withDefaults,
} from './test-options.ts'
import { testPage } from './test-page.ts'
import {
  droppedInRealTime,
  furtherPlansOf,
  plansOf,
  seedCountOf,
  untriedRunKinds,
} from './test-plans.ts'
import { runTests } from './test-session.ts'
import { TestStore } from './test-store.ts'

/**
 * Tests a system, or a program that speaks Maelstrom's protocol, as `quorate test` does. If the test is aborted, the result
 * has the seeds that were done.
 * @throws the signal's reason if it is aborted before the first run has ended
 */
export async function test(given: TestOptions, options: JobOptions = {}): Promise<TestResult> {
  validOptions(options, jobOptionShapes)
  const valid = validTestOptions(given)
  return runJob(options, async (job) => {
    // The command refuses these, but programs have always been able to give them.
    for (const name of optionsReplacedByPlan(valid))
      job.notify(`${name} has no effect beside plan, which describes the whole run`)
    const tested = await testProgram(valid, { replayOf: (seed) => commandOf(valid, seed) }, job)
    if (tested === undefined) throw job.signal.reason
    tested.store()
    return testResult(tested.finding)
  })
}

export interface TestCaller {
  /** The command that runs one seed again. */
  replayOf(seed: number): string
  readonly listeners?: RunListeners
}

/**
 * Runs the seeds of a test. The caller stores the result, so that it can show the verdict first.
 * @returns undefined if the job was aborted before a run had ended
 */
export async function testProgram(
  written: TestOptions,
  caller: TestCaller,
  job: Job,
): Promise<Tested | undefined> {
  const junit = written.junit === undefined ? undefined : junitFile(written.junit)
  try {
    return await runProgram(written, caller, job, junit)
  } catch (error) {
    // CI must not publish the report of an earlier run.
    if (error instanceof UsageError) junit?.write(Buffer.from(junitReportOfError(error.message)))
    throw error
  }
}

interface Tested {
  readonly finding: Finding
  store(): void
}

async function runProgram(
  written: TestOptions,
  { replayOf, listeners = {} }: TestCaller,
  job: Job,
  junit: OutputFile | undefined,
): Promise<Tested | undefined> {
  const given = primaryOptions(written)
  const options = withDefaults(given)
  const { bin = '', args = [], realTime: isRealTime = false } = options
  const { signal, notify } = job
  const search = searchOf(given)
  const loaded = await loadUnlessAborted(given, signal)
  if (!loaded) return undefined
  const { system, planOf } = loaded
  // Bad settings are refused before anything starts.
  const shard = given.shard === undefined ? undefined : shardIn(given.shard)
  const firstPlan = await stoppable(() => planOf(0, true))
  const runs = runsOfShard(shardIn(given.shard), seedCountOf(given, system))
  for (const warning of optionWarnings(given, firstPlan, system?.randomFaults)) notify(warning)
  const workload = workloadNamed(firstPlan.settings.workload).name
  const runner = new ProgramRunner({ program: system ?? bin, args, isRealTime, signal, notify })
  try {
    const store =
      given.store === undefined ? undefined : new TestStore(given.store, workload, notify, shard)
    await runner.prepare()
    const outcome = await stoppable(() =>
      runTests(runner, {
        runs,
        planOf,
        furtherPlansOf: furtherPlansOf(given, system),
        replayOf,
        isStoredPlan: given.plan !== undefined,
        droppedInRealTime: droppedInRealTime(given),
        search,
        maxShrinkSeconds: options.shrink ? options.shrinkSeconds : 0,
        listeners,
        job,
      }),
    )
    const { shown, shrunk } = outcome
    if (shown === undefined) return undefined
    const replay = replayOf(shown.report.seed)
    const shrunkReplay = store && planCommand(given, store.path, shrunk)
    const subject = given.system ?? [bin, ...args].join(' ')
    const explanation = await optionalPart('the violation was not explained', notify, () =>
      explainTest(shrunk ?? shown, subject),
    )
    const finding: Finding = {
      ...outcome,
      shown,
      wallSeconds: job.wallSeconds,
      interrupted: signal.aborted,
      realTimeReason: runner.realTimeReason,
      services: [...(system?.notes ?? []), ...runner.notes],
      replay,
      shrunkReplay,
      explanation: explanation && { ...explanation, command: (shrunk && shrunkReplay) ?? replay },
      untriedRunKinds: untriedRunKinds(given, system, outcome),
      storePath: store?.path,
      shard,
    }
    const write = () => {
      junit?.write(Buffer.from(junitReport(finding, replayOf)))
      store?.write(shown.run, storedFiles(finding))
    }
    return { finding, store: write }
  } catch (error) {
    if (!signal.aborted) throw error
    return undefined
  } finally {
    runner.close()
  }
}

function searchOf(given: TestOptions) {
  const seconds = given.budget === undefined ? Infinity : budgetSecondsOf(given.budget)
  return isSearch(given) ? { seconds, options: given } : undefined
}

function storedFiles(finding: Finding) {
  return {
    'results.json': testJson(finding),
    'report.html': testPage(finding),
    ...(finding.shrunk && { 'shrunk.json': planText(finding.shrunk.run.plan) }),
  }
}

/** A file may wait for ever while it loads, so an abort does not wait for it. */
function loadUnlessAborted(given: TestOptions, signal: AbortSignal) {
  const load = async () => {
    const system = given.system === undefined ? undefined : await loadSystem(given.system)
    return { system, planOf: await plansOf(given, system) }
  }
  return Promise.race([load(), once(signal, 'abort').then(() => undefined)])
}

/** A fresh checkout in CI seldom has the folder for reports, so it is created, as test runners do. */
function junitFile(path: string): OutputFile {
  try {
    mkdirSync(dirname(path), { recursive: true })
  } catch {
    // `OutputFile` says why it cannot write there.
  }
  return new OutputFile(path)
}

/** The command that runs the shrunk plan of a stored test. */
export function planCommand(
  options: TestOptions,
  storePath: string,
  shrunk: Finding['shrunk'],
  ...flags: string[]
): string {
  // A plan that is not yet minimal would be shrunk further, and so give another report.
  const asItIs = shrunk?.isMinimal === false ? ['--no-shrink'] : []
  return command(['--plan', join(storePath, 'shrunk.json'), ...asItIs, ...flags], options)
}

/** The command that has these options as its flags, for one seed. */
function commandOf(options: TestOptions, seed: number): string {
  const given = primaryOptions(options)
  const leftOut = ['bin', 'runs', 'shard', 'shrink', 'junit', ...optionsReplacedByPlan(given)]
  const kept = Object.entries(given).filter(([name]) => !leftOut.includes(name))
  const ofSeed = { ...Object.fromEntries(kept), seed, ...(isSearch(given) && { runs: 1 }) }
  return command(flagWords(testOptions, ofSeed), options)
}

function command(flags: readonly string[], { system, bin = '', args = [] }: TestOptions): string {
  const program = ['--bin', bin, ...(args.length > 0 ? ['--', ...args] : [])]
  const words = system === undefined ? [...flags, ...program] : [system, ...flags]
  return ['quorate', 'test', ...words].map(shellWord).join(' ')
}
