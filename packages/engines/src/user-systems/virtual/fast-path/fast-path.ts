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

/** A run on the fast path. */
export interface FastRun {
  readonly run: TestRun
  /** The paths of the files that its nodes have loaded, and the names of the modules of Node.js. */
  readonly modules: readonly string[]
}

/** The plan must run in processes. */
export interface GaveUp {
  /** A clause to follow "because". */
  readonly reason: string
}

/** Called every few hundred events. It returns false to end the run early. */
type Proceed = (run: TestRun) => Promise<boolean>

/** Node.js reads these variables when a process starts. */
const startUpVariables = /^(NODE_(?!ENV$)|UV_|TZ$|LANG$|LC_|OPENSSL_|SSL_)/
const preload = /(^|\s)(-r|--(require|import|(experimental-)?loader))\b/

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
 * each node and two context switches per step. Its callers compare its runs with runs in processes.
 */
export class FastPath {
  readonly #obstacle: string | undefined
  readonly #programs: ReadonlyMap<string, NodeProgram>
  readonly #groups: ProcessGroups
  readonly #settings: AdapterSettings
  #process: ReplayedProcess | undefined

  constructor(
    programs: ReadonlyMap<string, NodeProgram>,
    groups: ProcessGroups,
    settings: AdapterSettings,
  ) {
    this.#programs = programs
    this.#groups = groups
    this.#settings = settings
    this.#obstacle = startUpObstacle(programs.values())
  }

  /** @param proceed if it ends the run early, the run's isolation is not checked */
  async run(plan: TestPlan, proceed: Proceed): Promise<FastRun | GaveUp> {
    if (this.#obstacle !== undefined) return { reason: this.#obstacle }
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
      if (!isWanted) return { run, modules: [] }
      end = await child.runEnd()
      if (end?.traceHash === run.trace.hash) return { run, modules: end.modules }
      end = undefined
    } catch (error) {
      if (!(error instanceof EscapedAdapter)) throw error
    } finally {
      if (!end || end.isSpent) await this.stop()
    }
    const reason = child.reason ?? 'a node failed or spun, or wrote to the real standard output'
    debuglog('quorate')(`seed ${plan.seed} left the fast path, because ${reason}`)
    return { reason }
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
