import type { FunctionRecorder } from '../../function-coverage/function-recorder.ts'
import type { StepInput } from '../../index.ts'
import type { Incident, MissingResource } from '../../messages/incidents.ts'
import { PollingCost } from '../lockstep/polling-cost.ts'
import { Reporter, type StepReport, type Wait } from '../lockstep/step-report.ts'
import { killProcess } from './blocking-pipe.ts'

/** How a link reaches the harness. */
export interface Transport {
  send(report: StepReport): void
  /** Blocks until the next step begins. */
  receive(): StepInput
}

/** The node's end of its connection to the harness. */
export class HarnessLink {
  readonly reporter = new Reporter((report) => this.#transport.send(report))
  /** Lines, with their line breaks, that have arrived and that the program has not read. */
  readonly unread: Buffer[] = []
  /** The same for the host of a system, whose lines are for its agent and not for the program. */
  readonly hostLines: string[] = []
  /** The number of steps that have begun. */
  steps = 0
  monotonicMicros = 0
  wallMicros = 0
  /** See `StepInput`. */
  turnContinues = false
  syncMicros = 0
  /** Present if the harness wants to know which of the user's functions run. */
  recorder: FunctionRecorder | undefined
  readonly isHost: boolean
  readonly #transport: Transport
  readonly #warned = new Set<string>()
  /** The addon that was refused last: what to report if the program fails without it, its error, and the step. */
  #addon: { readonly words: string; readonly error: string; readonly step: number } | undefined
  readonly #polling = new PollingCost()

  constructor(isHost: boolean, transport: Transport) {
    this.isHost = isHost
    this.#transport = transport
  }

  beginStep({ monotonicMicros, wallMicros, line, turnContinues, syncMicros }: StepInput): void {
    this.turnContinues = turnContinues ?? false
    this.syncMicros = syncMicros ?? 0
    this.monotonicMicros = monotonicMicros
    this.wallMicros = wallMicros
    this.steps += 1
    if (line === undefined) return
    if (this.isHost) this.hostLines.push(line)
    else this.unread.push(Buffer.from(`${line}\n`))
  }

  /** Ends this step, and returns when the next one begins. */
  wait(wait: Wait): void {
    this.#polling.reset()
    this.recorder?.speedUpIfBusy()
    this.reporter.endStep(wait)
    this.beginStep(this.#transport.receive())
  }

  /** Blocks the whole program. */
  sleep(micros: number): void {
    const wakeMicros = this.monotonicMicros + micros
    while (this.monotonicMicros < wakeMicros) {
      this.reporter.endStep({ wakeMicros })
      this.beginStep(this.#transport.receive())
    }
  }

  poll(count: number): void {
    this.sleep(this.#polling.charge(count))
  }

  /** What the program writes to its standard output. For a host that is a log, like standard error. */
  print(text: string): void {
    if (this.isHost) this.reporter.writeStderr(text)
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

  note(incident: Incident): void {
    this.reporter.report({ incidents: [incident] })
  }

  /** The program has looked for something that the test does not have. */
  miss(resource: Required<MissingResource>): void {
    this.warn(resource.words)
    this.note(resource)
  }

  /**
   * The program goes on, but has done something outside virtual time that may hide a bug. The run is then inconclusive.
   * @param words follow the node's name
   */
  reportUncontrolled(words: string): void {
    if (!this.#warned.has(words)) this.reporter.report({ uncontrolled: [words] })
    this.#warned.add(words)
  }

  /** The program needed the addon if it exits in this step, or puts the error into a message. */
  refusedAddon(words: string, error: string): void {
    this.#addon = { words, error, step: this.steps }
  }

  /** Sends what the program has written last. */
  exit(): void {
    if (this.#addon?.step === this.steps) this.escape(this.#addon.words)
    this.reporter.report({ coverage: this.recorder?.take() })
  }

  /** Ends the process for a harness that would have killed it, but first says which functions have run. */
  endWithCoverage(): never {
    this.#transport.send({ coverage: this.recorder?.take() })
    return killProcess()
  }

  /**
   * Ends the process as a signal without a listener does, which runs none of the program's code.
   * @param failure words that follow the node's name
   */
  endBySignal(failure: string): never {
    this.reporter.report({ failure, cause: { kind: 'signal' }, coverage: this.recorder?.take() })
    return killProcess()
  }

  /** Tells the harness what the program was about to do, and ends the process. */
  escape(action: string): never {
    return this.stop(
      this.isHost ? `${action}${callSite()}, which Quorate does not support in a system` : action,
    )
  }

  /** Ends the test of a system with a usage error, in words that follow the host's name. */
  stop(words: string): never {
    this.reporter.report({ escape: words })
    return killProcess()
  }
}

/** Where the program called the adapter, since it is often a package that does so: ` in thread-stream/index.js:53`. */
export function callSite(): string {
  const ownFolder = new URL('.', import.meta.url).pathname
  const frames = (new Error('the call site').stack ?? '').split('\n').slice(1)
  const frame = frames.find(
    (line) => /:\d+:\d+/.test(line) && !line.includes('node:') && !line.includes(ownFolder),
  )
  const [, path = ''] = /([^ (]+:\d+):\d+\)?$/.exec(frame ?? '') ?? []
  const name = path.includes('node_modules')
    ? path.split(/node_modules[\\/]/).at(-1)
    : path.split(/[\\/]/).at(-1)
  return name ? ` in ${name}` : ''
}
