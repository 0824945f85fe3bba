// Hosts load this module too, so it gets Node.js's modules with `getBuiltinModule`.

import type { Profiler, Session } from 'node:inspector'
import { isLibraryFile } from '@quorate/user-code/loader/library-name'

/** What V8 knows of one of the user's files. It leaves out the functions within a function that has not run. */
export interface ScriptFunctions {
  readonly url: string
  /** The length of the text that V8 compiled, if the script was loaded during the recording. */
  readonly length: number | undefined
  readonly functions: readonly RecordedFunction[]
}

export interface RecordedFunction {
  /** Empty for an anonymous function. */
  readonly name: string
  /** Offsets in the text that V8 compiled. */
  readonly start: number
  readonly end: number
  readonly hasRun: boolean
}

/** The processor time after which a process counts as one that computes much. */
const busyMicros = 2_000_000
const cpuUsage = process.cpuUsage.bind(process)

/** Records which functions run in this thread. Unlike counting calls or blocks, that leaves V8's optimizers on. */
export class FunctionRecorder {
  readonly #session: Session
  /** A thread has only one set of counters. If another tool uses them, they are only read, and never reset. */
  readonly #isShared: boolean
  /** By script id. V8 reports the top level of a script only once. */
  readonly #lengths = new Map<string, number>()
  /** What `speedUpIfBusy` has taken from V8. */
  #held: ScriptFunctions[] = []
  #hasSpedUp = false

  /** @returns undefined if this Node.js has no inspector, or forbids its use */
  static start(): FunctionRecorder | undefined {
    try {
      return new FunctionRecorder()
    } catch {
      return undefined
    }
  }

  private constructor() {
    const loaded: string[] = Reflect.get(process, 'moduleLoadList')
    const mayHaveSession = loaded.includes('NativeModule inspector')
    this.#session = new (process.getBuiltinModule('node:inspector').Session)()
    this.#session.connect()
    this.#isShared = !!process.env.NODE_V8_COVERAGE || (mayHaveSession && this.#areCallsCounted())
    if (this.#isShared) return
    this.#session.post('Profiler.enable')
    this.#session.post('Profiler.startPreciseCoverage', { callCount: false, detailed: false })
  }

  /** A function has run if any call of this method says so. */
  take(): ScriptFunctions[] {
    const scripts = this.#read(this.#isShared ? 'getBestEffortCoverage' : 'takePreciseCoverage')
    const own = scripts.filter(({ url }) => isUsersOwn(url)).map((one) => this.#functionsOf(one))
    return [...this.#held.splice(0), ...own]
  }

  /**
   * V8 inlines no function until it has reported that the function has run, which makes a hot loop many times slower.
   * So this takes a report and has V8 optimize the code again. It does so only once, since after a second time V8 may
   * stop inlining for good.
   */
  speedUpIfBusy(): void {
    if (this.#hasSpedUp || this.#isShared || cpuUsage().user < busyMicros) return
    this.#hasSpedUp = true
    this.#held = this.take()
    // A breakpoint on a built-in function makes V8 discard all optimized code. No other request keeps the coverage.
    const session = this.#session
    session.post('Debugger.enable')
    session.post('Runtime.evaluate', { expression: 'Math.hypot' }, (error, answer) => {
      if (error) return
      const { objectId } = answer.result
      session.post('Debugger.setBreakpointOnFunctionCall', { objectId, condition: 'false' })
    })
    session.post('Debugger.disable')
  }

  stop(): void {
    // This also ends the precise coverage that this session has started.
    this.#session.disconnect()
  }

  #functionsOf({ url, scriptId, functions }: Profiler.ScriptCoverage): ScriptFunctions {
    const all = functions.map(({ functionName: name, ranges }): RecordedFunction => {
      const { startOffset: start, endOffset: end, count } = ranges[0]!
      return { name, start, end, hasRun: count > 0 }
    })
    const [first] = all
    if (first?.start === 0 && first.name === '') this.#lengths.set(scriptId, first.end)
    const length = this.#lengths.get(scriptId)
    return { url, length, functions: all.filter(({ start, end }) => start > 0 || end !== length) }
  }

  /**
   * Whether a tool, such as a test runner, collects precise coverage. V8 cannot be asked that. But without precise
   * coverage, it overlooks the call of a long function that throws at once.
   */
  #areCallsCounted(): boolean {
    const filename = `quorate-coverage-probe-${process.hrtime.bigint()}`
    const code = `try { (function probe(a) { if (!a) throw 0; ${'a.b();'.repeat(300)} })() } catch {}`
    process.getBuiltinModule('node:vm').runInThisContext(code, { filename })
    const script = this.#read('getBestEffortCoverage').find(({ url }) => url === filename)
    return script?.functions.find((one) => one.functionName === 'probe')?.ranges[0]?.count === 1
  }

  #read(method: 'getBestEffortCoverage' | 'takePreciseCoverage'): Profiler.ScriptCoverage[] {
    let scripts: Profiler.ScriptCoverage[] = []
    // A session in the same thread answers before `post` returns.
    this.#session.post(`Profiler.${method}`, (error, answer) => {
      if (!error) scripts = (answer as Profiler.TakePreciseCoverageReturnType).result
    })
    return scripts
  }
}

function isUsersOwn(url: string): boolean {
  return url.startsWith('file:') && !url.includes('/node_modules/') && !isLibraryFile(new URL(url))
}
