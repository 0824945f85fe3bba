import { debuglog } from 'node:util'
import {
  EscapedAdapter,
  runInVirtualTime,
  type TestPlan,
  type TestRun,
} from '@quorate/core/user-systems/index'
import type { ProcessGroups } from '../../process-groups.ts'
import type { AdapterSettings } from '../lockstep/adapter.ts'
import type { NodeProgram, RunEnd } from './messages.ts'
import { ReplayedProcess } from './replayed-process.ts'
import { isSelfContained } from './self-contained.ts'

/** A run in processes, which the fast path must reproduce before it is trusted. */
export interface Reference {
  readonly plan: TestPlan
  readonly traceHash: string
}

/** Called every few hundred events. It returns false to end the run early. */
type Proceed = (run: TestRun) => Promise<boolean>

/** Node.js reads these variables when a process starts. */
const startUpVariables = /^(NODE_(?!ENV$)|UV_|TZ$|LANG$|LC_|OPENSSL_|SSL_)/
const preload = /(^|\s)(-r|--(require|import|(experimental-)?loader))\b/
/** Each failure costs the start of a process, so the fast path must complete this many runs for each but the first. */
const runsPerFailure = 2

/** Finds an option or a variable that takes effect only when a process starts, which rules out the fast path. */
function startUpObstacle(programs: Iterable<NodeProgram>): string | undefined {
  if (preload.test(process.env.NODE_OPTIONS ?? '')) return 'NODE_OPTIONS loads a module'
  for (const { launch } of programs) {
    const [setting] = [
      ...launch.options,
      ...Object.keys(launch.env).filter((name) => startUpVariables.test(name)),
    ]
    if (setting !== undefined) return `a node starts with ${setting}`
  }
  return undefined
}

/**
 * Runs all the nodes of a JavaScript program in one child process, together with a harness. That saves the start of
 * each node and two context switches per step. It only ever offers a run: a failure must be confirmed in processes.
 */
export class FastPath {
  /** Why it is no longer used, as a clause to follow "because". */
  obstacle: string | undefined
  readonly #programs: ReadonlyMap<string, NodeProgram>
  readonly #groups: ProcessGroups
  readonly #settings: AdapterSettings
  #process: ReplayedProcess | undefined
  #isVerified = false
  #isSelfContained: boolean | undefined
  #completed = 0
  #failed = 0
  #lastFailure: string | undefined

  constructor(
    programs: ReadonlyMap<string, NodeProgram>,
    groups: ProcessGroups,
    settings: AdapterSettings,
  ) {
    this.#programs = programs
    this.#groups = groups
    this.#settings = settings
    this.obstacle = startUpObstacle(programs.values())
  }

  /** Whether the next plan is worth a try. Without a reference, only a self-contained program is trusted. */
  isUsable(hasReference: boolean): boolean {
    if (this.obstacle !== undefined) return false
    if (hasReference) return true
    this.#isSelfContained ??= [...this.#programs.values()].every(isSelfContained)
    return this.#isSelfContained
  }

  /** Repeats a run in processes, unless that has been done. @returns whether the trace was the same */
  async verify({ plan, traceHash }: Reference, proceed: Proceed): Promise<boolean> {
    if (this.#isVerified) return true
    const run = await this.run(plan, proceed)
    this.#isVerified = run?.trace.hash === traceHash
    if (this.#isVerified) debuglog('quorate')(`the fast path is verified by seed ${plan.seed}`)
    else if (run) this.refute()
    else this.obstacle = this.#lastFailure
    return this.#isVerified
  }

  /** A run in processes has contradicted the fast path. */
  refute(): void {
    this.obstacle = 'a seed gave another trace in one process'
  }

  /**
   * @param proceed if it ends the run early, the run's isolation is not checked
   * @returns undefined if the plan must run in processes
   */
  async run(plan: TestPlan, proceed: Proceed): Promise<TestRun | undefined> {
    this.#process ??= this.#startProcess(plan)
    const child = this.#process
    let end: RunEnd | undefined
    let isWanted = true
    try {
      child.send(plan)
      const run = await runInVirtualTime(plan, child.program, {
        async proceed(running) {
          isWanted = await proceed(running)
          return isWanted
        },
      })
      if (!isWanted) return run
      end = await child.runEnd()
      if (end?.traceHash === run.trace.hash) {
        this.#completed += 1
        return run
      }
      end = undefined
    } catch (error) {
      if (!(error instanceof EscapedAdapter)) throw error
    } finally {
      if (!end || end.isSpent) await this.stop()
    }
    this.#failed += 1
    this.#lastFailure =
      child.reason ?? 'a node failed or spun, or wrote to the real standard output'
    debuglog('quorate')(`seed ${plan.seed} left the fast path, because ${this.#lastFailure}`)
    if (this.#failed > 1 + this.#completed / runsPerFailure) this.obstacle = this.#lastFailure
    return undefined
  }

  /** Ends the process, and waits for its exit. The next run starts a new one. */
  async stop(): Promise<void> {
    const child = this.#process
    this.#process = undefined
    await child?.stop()
  }

  #startProcess({ settings: { workload } }: TestPlan): ReplayedProcess {
    const programs = [...this.#programs].map(([name, { launch, host, usesLoader }]) => [
      name,
      { launch, host, usesLoader },
    ])
    const { directory } = this.#settings
    const setup = {
      programs: Object.fromEntries(programs),
      directory,
      workload,
      cwd: process.cwd(),
    }
    return new ReplayedProcess(this.#groups, setup, this.#settings)
  }
}
