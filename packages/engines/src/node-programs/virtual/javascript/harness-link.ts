import type { NodeSettings } from '../lockstep/adapter.ts'
import { PollingCost } from '../lockstep/polling-cost.ts'
import { Reporter, type StepReport } from '../lockstep/step-report.ts'
import { decodeStep, encodeReport, lineReader } from '../lockstep/wire-format.ts'

const { readSync, writeSync } = process.getBuiltinModule('node:fs')
const { flushCompileCache } = process.getBuiltinModule('node:module')
const { StringDecoder } = process.getBuiltinModule('node:string_decoder')

const linkDescriptor = 3
// The adapter replaces both for the program.
const real = { kill: process.kill.bind(process), pid: process.pid }

/** The node's end of its connection to the harness. Its calls block, so nothing runs between steps. */
export class HarnessLink {
  readonly reporter = new Reporter((report) => this.#send(report))
  /** Lines, with their line breaks, that have arrived and that the program has not read. */
  readonly unread: Buffer[] = []
  /** The same for the host of a system, whose lines are for its agent and not for the program. */
  readonly hostLines: string[] = []
  /** The number of steps that have begun. */
  steps = 0
  monotonicMicros = 0
  wallMicros = 0
  #isHost = false
  readonly #warned = new Set<string>()
  /** The addon that was refused last: what to report if the program fails without it, its error, and the step. */
  #addon: { readonly words: string; readonly error: string; readonly step: number } | undefined
  readonly #polling = new PollingCost()
  readonly #buffer = Buffer.allocUnsafe(65_536)
  readonly #decoder = new StringDecoder()
  readonly #inputs: string[] = []
  readonly #parse = lineReader((input) => this.#inputs.push(input))

  /** Waits until the harness needs this process, and begins the first step. */
  start(): NodeSettings {
    const settings = JSON.parse(this.#receive()) as NodeSettings
    this.#isHost = settings.host !== undefined
    this.#beginStep()
    return settings
  }

  /** Ends this step, and returns when the next one begins. */
  wait(wakeMicros: number | undefined): void {
    this.#polling.reset()
    this.#nextStep(wakeMicros)
  }

  /** Blocks the whole program. */
  sleep(micros: number): void {
    const wakeMicros = this.monotonicMicros + micros
    while (this.monotonicMicros < wakeMicros) this.#nextStep(wakeMicros)
  }

  poll(count: number): void {
    this.sleep(this.#polling.charge(count))
  }

  /** What the program writes to its standard output. For a host that is a log, like standard error. */
  print(text: string): void {
    if (this.#isHost) this.reporter.writeStderr(text)
    else this.send(text)
  }

  /** Writes messages for the harness. */
  send(text: string): void {
    if (this.#addon && text.includes(this.#addon.error)) this.escape(this.#addon.words)
    this.reporter.writeStdout(text)
  }

  /** @param words follow the node's name */
  warn(words: string): void {
    if (!this.#warned.has(words)) this.reporter.report({ warnings: [words] })
    this.#warned.add(words)
  }

  /** The program needed the addon if it exits in this step, or puts the error into a message. */
  refusedAddon(words: string, error: string): void {
    this.#addon = { words, error, step: this.steps }
  }

  /** Sends what the program has written last. */
  exit(): void {
    if (this.#addon?.step === this.steps) this.escape(this.#addon.words)
    this.reporter.report({})
  }

  /** Tells the harness what the program was about to do, and ends the process. */
  escape(action: string): never {
    return this.stop(
      this.#isHost ? `${action}, which Quorate does not support in a system` : action,
    )
  }

  /** Ends the test of a system with a usage error, in words that follow the host's name. */
  stop(words: string): never {
    this.reporter.report({ escape: words })
    return this.#die()
  }

  #nextStep(wakeMicros: number | undefined): void {
    // The program is loaded now. Node.js would write its cache at the exit, but a node is killed.
    // Node.js 20 has no such cache.
    if (this.steps === 1) flushCompileCache?.()
    this.reporter.endStep(wakeMicros)
    this.#beginStep()
  }

  #beginStep(): void {
    const { monotonicMicros, wallMicros, line } = decodeStep(this.#receive())
    this.monotonicMicros = monotonicMicros
    this.wallMicros = wallMicros
    this.steps += 1
    if (line === undefined) return
    if (this.#isHost) this.hostLines.push(line)
    else this.unread.push(Buffer.from(`${line}\n`))
  }

  #receive(): string {
    while (this.#inputs.length === 0) {
      const length = readSync(linkDescriptor, this.#buffer, 0, this.#buffer.length, null)
      if (length === 0) this.#die()
      this.#parse(this.#decoder.write(this.#buffer.subarray(0, length)))
    }
    return this.#inputs.shift()!
  }

  #send(report: StepReport): void {
    const text = encodeReport(report)
    const length = Buffer.byteLength(text)
    // Only a signal makes a blocking write fall short.
    for (let sent = writeSync(linkDescriptor, text); sent < length; )
      sent += writeSync(linkDescriptor, Buffer.from(text), sent)
  }

  /** Unlike `process.exit`, a signal runs none of the program's handlers. */
  #die(): never {
    for (;;) real.kill(real.pid, 'SIGKILL')
  }
}
