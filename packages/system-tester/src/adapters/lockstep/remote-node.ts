import { secondsText } from '@quorate/primitives/quantity'
import type { LockstepNode, LockstepProgram, StepInput, StepOutput } from '../../index.ts'
import { NodeDirectory } from '../../job/node-directory.ts'
import type { ReportedOperation } from '../../messages/files.ts'
import type { Incident } from '../../messages/incidents.ts'
import { locationIn } from '../../setup-errors/error-words.ts'
import type { AdapterSettings, NodeSettings } from './adapter.ts'
import { StepClock } from './step-clock.ts'
import { countLines, isLastOfStep, type StepReport } from './step-report.ts'

/** The harness's end of the connection to an adapter in another process or thread. */
export interface AdapterLink {
  send(input: StepInput): void
  /** The process in which the program runs, once that is known. */
  pid?(): number | undefined
  /** Passes on the reports of a step that does not end, if the adapter holds them back. */
  flush?(): void
  /** Called each second of a step: what the program is doing, if that is outside the adapter's control. */
  escapeInStep?(): string | undefined
  /** Makes a program that spins print its stack and end. */
  interrupt?(): void
  /** What to look for if a step does not end, in place of the default advice. */
  readonly endlessStepAdvice?: string
  /** Whether the program is waiting for our compiler, which must not count against its step. */
  isCompiling?(): boolean
  /** Ends the program. It is called once. */
  close(isInStep: boolean): void
}

const maxStepCharacters = 64 * 2 ** 20
const maxStepFileBytes = 2 ** 30
const maxStepLines = 200_000
/** A program that is blocked in a system call never prints its stack. */
const maxWaitForStackMs = 3_000
/** How much of a flooded log is kept. */
const logTailCharacters = 4096

type Ending = Pick<StepOutput, 'failure' | 'cause' | 'escape'>

type Connect = (
  node: NodeSettings,
  receive: (report: StepReport) => void,
  name: string,
) => AdapterLink

/** The program whose nodes `connect` starts, each in a working directory of its own. */
export function remoteProgram(connect: Connect, settings: AdapterSettings): LockstepProgram {
  const filesOf = (name: string) =>
    new NodeDirectory(settings.directory, name, settings.linksOf?.(name))
  return {
    filesOf,
    start(seed, { name, reportsFiles, workDelays } = { name: '', reportsFiles: false }) {
      const directory = filesOf(name)
      const node = { seed, directory: directory.path, reportsFiles, workDelays }
      return new RemoteNode((receive) => connect(node, receive, name), directory, settings)
    },
  }
}

/** A node that an adapter runs elsewhere. It limits the time and the output of each step. */
class RemoteNode implements LockstepNode {
  readonly #link: AdapterLink
  readonly #directory: NodeDirectory
  readonly #settings: AdapterSettings
  #timer: NodeJS.Timeout | undefined
  #resolve: ((output: StepOutput) => void) | undefined
  #stdout = ''
  #stderr = ''
  #operations: ReportedOperation[] = []
  #warnings: string[] = []
  #uncontrolled: string[] = []
  #incidents: Incident[] = []
  #hasSaved = false
  #fileBytes = 0
  #lines = 0
  #ticksInStep = 0
  /** Whether the step has exceeded its limit, and the program has been asked for its stack. */
  #isInterrupted = false
  readonly #clock = new StepClock()
  #ending: Ending | undefined

  constructor(
    connect: (receive: (report: StepReport) => void) => AdapterLink,
    directory: NodeDirectory,
    settings: AdapterSettings,
  ) {
    this.#directory = directory
    this.#settings = settings
    this.#link = connect((report) => this.#receive(report))
  }

  step(input: StepInput): StepOutput | Promise<StepOutput> {
    if (this.#ending !== undefined) return this.#takeOutput({})
    this.#ticksInStep = 0
    this.#clock.restart()
    this.#timer ??= setInterval(() => this.#tick(), 1000)
    let output: StepOutput | undefined
    this.#resolve = (early) => {
      output = early
    }
    this.#link.send(input)
    if (output) return output
    this.#timer?.ref()
    return new Promise((resolve) => {
      this.#resolve = resolve
    })
  }

  kill(): void {
    this.#end({ failure: 'was killed', cause: { kind: 'signal' } }, this.#resolve !== undefined)
  }

  #tick(): void {
    if (this.#resolve === undefined) return
    // The result of an aborted run is discarded.
    if (this.#settings.signal.aborted) return this.#endEndlessStep(undefined)
    if (this.#link.isCompiling?.()) return
    const escaped = this.#ticksInStep++ > 0 ? this.#link.escapeInStep?.() : undefined
    if (escaped !== undefined) return this.#end({ escape: escaped }, true)
    this.#clock.tick(this.#link.pid?.())
    const excessMs = this.#clock.seconds * 1000 - this.#settings.stepTimeoutMs
    if (excessMs <= 0) return
    if (!this.#link.interrupt || excessMs > maxWaitForStackMs)
      return this.#endEndlessStep(undefined)
    if (!this.#isInterrupted) this.#link.interrupt()
    this.#isInterrupted = true
  }

  #endEndlessStep(location: string | undefined): void {
    const advice =
      this.#link.endlessStepAdvice ??
      `look for an endless loop or a blocking call${location ? ` at ${location}` : ''}. If it is only slow, raise --call-limit`
    const failure = `ran for ${secondsText(this.#settings.stepTimeoutMs * 1000)} without waiting for a message or a timer: ${advice}`
    this.#link.flush?.()
    this.#end({ failure, cause: { kind: 'stuck' } }, true)
  }

  #receive(report: StepReport): void {
    if (this.#ending !== undefined) return
    const { stdout = '', stderr = '', fileOperations = [] } = report
    if (this.#isInterrupted && isLastOfStep(report)) return this.#endEndlessStep(locationIn(stderr))
    for (const operation of fileOperations) this.#operations.push(this.#decoded(operation))
    if (report.warnings) this.#warnings = [...this.#warnings, ...report.warnings]
    if (report.uncontrolled) this.#uncontrolled = [...this.#uncontrolled, ...report.uncontrolled]
    for (const incident of report.incidents ?? []) this.#incidents.push(incident)
    this.#hasSaved ||= report.hasSaved === true
    this.#stdout += stdout
    this.#stderr += stderr
    this.#lines += countLines(stdout) + countLines(stderr)
    const characters = this.#stdout.length + this.#stderr.length
    if (this.#lines > maxStepLines) this.#cutOff(`${maxStepLines.toLocaleString('en-US')} lines`)
    else if (characters > maxStepCharacters) this.#cutOff(`${maxStepCharacters / 2 ** 20} MiB`)
    else if (this.#fileBytes > maxStepFileBytes)
      this.#cutOff(`${maxStepFileBytes / 2 ** 30} GiB to files`)
    else if (report.escape !== undefined) this.#end({ escape: report.escape }, false)
    else if (report.failure !== undefined)
      this.#end({ failure: report.failure, ...(report.cause && { cause: report.cause }) }, false)
    else if (report.endsStep) this.#endStep(report)
  }

  #decoded(operation: ReportedOperation<string>): ReportedOperation {
    const directory = this.#directory
    if (operation.kind === 'write') {
      const data = Buffer.from(operation.data, 'base64')
      this.#fileBytes += data.length
      return { ...operation, data }
    }
    if (!('path' in operation)) return operation
    const path = directory.pathOf(operation.path)
    return 'from' in operation
      ? { ...operation, path, from: directory.pathOf(operation.from) }
      : { ...operation, path }
  }

  #cutOff(limit: string): void {
    this.#operations = []
    this.#stdout = ''
    this.#stderr = this.#stderr.slice(-logTailCharacters)
    const failure = `wrote more than ${limit} without waiting for a message or a timer: look for an endless loop`
    this.#end({ failure, cause: { kind: 'stuck' } }, true)
  }

  #end(ending: Ending, isInStep: boolean): void {
    if (this.#ending !== undefined) return
    this.#ending = ending
    clearInterval(this.#timer)
    this.#link.close(isInStep)
    this.#endStep({})
  }

  #endStep(last: StepReport): void {
    this.#timer?.unref()
    this.#resolve?.(this.#takeOutput(last))
    this.#resolve = undefined
  }

  #takeOutput({
    wakeMicros,
    wakesFor,
    hasPendingWork,
    waitingSyncs,
    fileCalls,
    loaded,
  }: StepReport): StepOutput {
    let output: StepOutput = { stdout: this.#stdout, stderr: this.#stderr, wakeMicros }
    if (fileCalls) output = { ...output, fileCalls }
    if (loaded) output = { ...output, loaded }
    if (this.#hasSaved) output = { ...output, hasSaved: true }
    if (hasPendingWork) output = { ...output, wakesFor, hasPendingWork, waitingSyncs }
    if (this.#operations.length > 0)
      output = { ...output, fileOperations: this.#operations.splice(0) }
    if (this.#warnings.length > 0) output = { ...output, warnings: this.#warnings.splice(0) }
    if (this.#incidents.length > 0) output = { ...output, incidents: this.#incidents.splice(0) }
    if (this.#uncontrolled.length > 0)
      output = { ...output, uncontrolled: this.#uncontrolled.splice(0) }
    if (this.#ending !== undefined) output = { ...output, ...this.#ending }
    this.#hasSaved = false
    this.#fileBytes = 0
    this.#stdout = ''
    this.#stderr = ''
    this.#lines = 0
    return output
  }
}
