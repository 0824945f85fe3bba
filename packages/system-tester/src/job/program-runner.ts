import { existsSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join, resolve } from 'node:path'
import { similarFile } from '@quorate/operating-system/similar-file'
import { UsageError } from '@quorate/primitives/usage-error'
import { ProgramBuilds } from '@quorate/user-code/loader/program-builds'
import type { NativeCommand } from '../adapters/launch/launch.ts'
import { asNodeCommand } from '../adapters/launch/node-options.ts'
import {
  lockstepProgramOf,
  type PreparedProgram,
  systemProgramOf,
} from '../adapters/lockstep-program.ts'
import { nativeCommandOf } from '../adapters/native-command.ts'
import type { CoverageFact } from '../function-coverage/coverage-facts.ts'
import { CoverageLog } from '../function-coverage/coverage-log.ts'
import {
  EscapedAdapter,
  type RunListeners,
  runInVirtualTime,
  type SystemTestPlan,
  type TestRun,
} from '../index.ts'
import { confirmedSetupError } from '../setup-errors/confirmation.ts'
import { hasBegun } from '../setup-errors/evidence.ts'
import { exitsWithoutInput } from '../setup-errors/exits-without-input.ts'
import { forgetCreatedFiles } from '../setup-errors/missing-resources.ts'
import type { LoadedSystem } from '../system-files/system-file.ts'
import { emptyDirectory, removal } from './node-directory.ts'
import { runInRealTime } from './real-time.ts'

export interface RunnerOptions {
  /** The program that is one node, or a system. */
  readonly program: string | LoadedSystem
  readonly args: readonly string[]
  readonly isRealTime: boolean
  readonly signal: AbortSignal
  /** Tells the user why the program runs in real time. */
  readonly notify: (sentence: string) => void
  /** In a thread of a search: the `templates` of the main thread's runner. */
  readonly templates?: string | undefined
}

/** How often a run in virtual time lets signals be handled. */
const sliceMs = 50

/** Runs plans with one program: in virtual time if an adapter can control it, and otherwise in real time. */
export class ProgramRunner {
  /** Why the program cannot run in virtual time. */
  realTimeReason: string | undefined
  readonly #options: RunnerOptions
  readonly #command: {
    readonly bin: string
    readonly args: readonly string[]
    readonly directory: string
  }
  /** For real time. An adapter has its own. */
  readonly #builds = new ProgramBuilds()
  /** Only the functions of a system are followed. */
  readonly #coverage: CoverageLog | undefined
  #virtual: PreparedProgram | undefined
  #native: NativeCommand | undefined
  /** Whether all nodes have become ready in any run. */
  #hasStarted = false
  #usesSockets = false

  /** @throws UsageError if there is no such program */
  constructor(options: RunnerOptions) {
    const bin = typeof options.program === 'string' ? programPath(options.program) : ''
    // The nodes run elsewhere, so a path such as the script of `--bin node` must not be relative.
    const args = options.args.map((arg) =>
      /[./]/.test(arg) && existsSync(arg) ? resolve(arg) : arg,
    )
    this.#options = options
    this.#command = {
      bin,
      args,
      // Hosts compare this path with results of the native realpath: see `realPathOf`. The module loader keeps this
      // spelling too, since no link is left in it.
      directory: mkdtempSync(join(realpathSync.native(tmpdir()), 'quorate-test-')),
    }
    this.#coverage = typeof options.program === 'string' ? undefined : new CoverageLog()
  }

  get isVirtual(): boolean {
    return this.#virtual !== undefined
  }

  /** Sentences for the report that name the installed programs on which a seed's trace depends. */
  get notes(): readonly string[] {
    return this.#virtual?.notes ?? []
  }

  /** The directory with the templates of a system's databases. */
  get templates(): string | undefined {
    return this.#virtual?.templates
  }

  async prepare(): Promise<void> {
    const { program, signal, notify, templates } = this.#options
    if (this.#options.isRealTime) return
    const adapter =
      typeof program === 'string'
        ? await lockstepProgramOf(this.#command, signal)
        : await systemProgramOf(program, this.#command.directory, signal, templates)
    if ('unsupported' in adapter) return this.#fallBack(adapter.unsupported)
    this.#virtual = adapter
    this.#coverage?.add(adapter.setUpCoverage ?? [])
    for (const warning of adapter.warnings ?? []) notify(warning)
  }

  /**
   * Runs a plan, again in real time if the program escapes its adapter.
   * @param planOf may depend on `isVirtual`
   * @throws UsageError if the program cannot be loaded, never gets through its start, or lacks what it needs
   */
  async run(
    planOf: () => SystemTestPlan,
    listeners: RunListeners,
    onProgress: (run: TestRun) => void,
  ): Promise<TestRun> {
    const run = await this.#runInEitherTime(planOf, listeners, onProgress)
    this.#hasStarted ||= hasBegun(run)
    await this.#checkSetup(run)
    return run
  }

  /** @throws UsageError if the run has a setup error that recurs */
  async #checkSetup(run: TestRun): Promise<void> {
    const { program, signal } = this.#options
    const hosts = typeof program === 'string' ? [] : [...program.hosts.values()]
    const error = await confirmedSetupError(run, {
      ports: hosts.map(({ settings }) => settings.context.port),
      hasStarted: this.#hasStarted,
      signal,
      run: (plan, mustEnd) => this.runVirtually(plan, {}, () => {}, mustEnd),
      exitsWithoutInput: async (withinMs) =>
        exitsWithoutInput(await this.#nativeCommand(), this.#emptyDirectory(), withinMs),
    })
    if (error) throw new UsageError(error.message)
  }

  async #runInEitherTime(
    planOf: () => SystemTestPlan,
    listeners: RunListeners,
    onProgress: (run: TestRun) => void,
  ): Promise<TestRun> {
    const { signal } = this.#options
    try {
      if (this.#virtual) return await this.runWithCoverage(planOf(), listeners, onProgress)
    } catch (error) {
      if (!(error instanceof EscapedAdapter)) throw error
      this.#usesSockets = error.kind === 'socket'
      const isSystem = typeof this.#options.program !== 'string'
      this.#fallBack(
        isSystem ? error.message : `${error.message}, which virtual time cannot control.`,
      )
    }
    const plan = planOf()
    const needsAdapter = plan.faults.find((spec) =>
      /^(clock|drift|power-loss|disk-slow|disk-stall):/.test(spec),
    )
    if (needsAdapter !== undefined)
      throw new UsageError(
        `fault '${needsAdapter}' needs virtual time, and this test runs in real time`,
      )
    const pause = plan.faults.find((spec) => spec.startsWith('pause:'))
    if (pause !== undefined && process.platform === 'win32')
      throw new UsageError(
        `fault '${pause}' needs SIGSTOP in real time, which Windows lacks: leave it out, or use WSL`,
      )
    const command = await this.#nativeCommand()
    const options = { usesSockets: this.#usesSockets, signal, onProgress }
    return await this.#withControl(plan, listeners, (own, ofRun) =>
      runInRealTime(own, command, { ...ofRun, ...options, directory: this.#emptyDirectory() }),
    )
  }

  /**
   * Runs a plan in virtual time, and notes which of a system's functions have run.
   * @throws EscapedAdapter
   */
  async runWithCoverage(
    plan: SystemTestPlan,
    listeners: RunListeners,
    onProgress: (run: TestRun) => void,
  ): Promise<TestRun> {
    const attempt = () => this.runVirtually(plan, listeners, onProgress)
    const endCoverage = this.#coverage && this.#virtual?.beginCoverage?.(plan.seed)
    if (!endCoverage) return await attempt()
    let covered: TestRun
    let facts: CoverageFact[]
    try {
      covered = await attempt()
    } finally {
      facts = await endCoverage()
    }
    // Coverage slows a host down, so a host that was ended for a long step gets another chance without it.
    const isSuspect =
      covered.failure?.kind === 'stuck' && facts.some(({ kind }) => kind === 'lost host')
    const run = isSuspect && !this.#options.signal.aborted ? await attempt() : covered
    this.#coverage?.addRun(run, facts)
    return run
  }

  /**
   * @param mustEnd asked every few hundred events
   * @throws EscapedAdapter
   */
  async runVirtually(
    plan: SystemTestPlan,
    listeners: RunListeners,
    onProgress: (run: TestRun) => void,
    mustEnd?: (run: TestRun) => boolean,
  ): Promise<TestRun> {
    if (!this.#virtual) throw new Error('the program has no adapter')
    const { program } = this.#virtual
    const proceed = this.#proceeding(onProgress, mustEnd)
    return await this.#withControl(plan, listeners, async (own, ofRun) => {
      this.#emptyDirectory()
      const run = await runInVirtualTime(own, program, { ...ofRun, proceed })
      forgetCreatedFiles(run, this.#command.directory)
      return run
    })
  }

  /** If a type of request has not worked after the faults, further runs tell whether it works without them. */
  async #withControl(
    plan: SystemTestPlan,
    listeners: RunListeners,
    runPlan: (plan: SystemTestPlan, listeners: RunListeners) => Promise<TestRun>,
  ): Promise<TestRun> {
    const run = await runPlan(plan, listeners)
    await run.fresh.compareWithControls(async (control) => (await runPlan(control, {})).fresh)
    return run
  }

  close(): void {
    this.#virtual?.close()
    this.#coverage?.close()
    this.#builds.close()
    rmSync(this.#command.directory, removal)
  }

  async #nativeCommand(): Promise<NativeCommand> {
    if (this.#native) return this.#native
    this.#native = await nativeCommandOf(this.#command, this.#options.signal, this.#builds)
    for (const warning of this.#builds.warnings) this.#options.notify(warning)
    return this.#native
  }

  #proceeding(onProgress: (run: TestRun) => void, mustEnd?: (run: TestRun) => boolean) {
    let sliceStart = performance.now()
    return async (run: TestRun): Promise<boolean> => {
      if (mustEnd?.(run)) return false
      if (performance.now() - sliceStart < sliceMs) return true
      onProgress(run)
      await new Promise(setImmediate)
      sliceStart = performance.now()
      return !this.#options.signal.aborted
    }
  }

  /** @throws UsageError for a system, since only virtual time can inject faults into its sockets */
  #fallBack(reason: string): void {
    if (typeof this.#options.program !== 'string') throw new UsageError(reason)
    this.#virtual?.close()
    this.#virtual = undefined
    this.realTimeReason = reason
    this.#options.notify(`${reason} The test runs in real time.`)
  }

  /** Files that the nodes wrote in one run must not affect the next. */
  #emptyDirectory(): string {
    emptyDirectory(this.#command.directory)
    return this.#command.directory
  }
}

/** A file, or else a program on the `PATH`. */
function programPath(bin: string): string {
  const folders = bin.includes('/') ? [] : (process.env.PATH ?? '').split(delimiter)
  const path = [resolve(bin), ...folders.map((folder) => resolve(folder, bin))].find(existsSync)
  // Quorate runs TypeScript in place of tsx and ts-node, so they need not be installed.
  if (path === undefined && asNodeCommand([bin])[0] !== bin) return bin
  if (path === undefined || bin === '')
    throw new UsageError(
      `--bin is '${bin}': there is no such file. Has the program been built?${similarFile(bin)}`,
    )
  return path
}
