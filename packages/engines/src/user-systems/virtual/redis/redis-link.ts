import type { StepInput } from '@quorate/core/user-systems/index'
import type { SocketEvent } from '@quorate/core/user-systems/protocol/sockets'
import type { AdapterLink } from '../lockstep/remote-node.ts'
import type { StepReport } from '../lockstep/step-report.ts'
import { CommandReader } from './command-reader.ts'
import { startErrorIn } from './config-file.ts'
import { commandRefusal } from './refusals.ts'
import { encodeEvent, eventSeparator } from './socket-events.ts'

/** The harness's `init`, which is the only request that a host without a client gets. */
interface Init {
  readonly src: string
  readonly body: { readonly type: string; readonly msg_id: number }
}

interface RedisLinkOptions {
  readonly name: string
  /** The names of all hosts. */
  readonly hosts: readonly string[]
  readonly receive: (report: StepReport) => void
  /** Starts the server's process. */
  readonly start: (receive: (report: StepReport) => void) => AdapterLink
}

/** Stands between the harness and one process of Redis. It answers `init`, and stops at a command that is refused. */
export class RedisLink implements AdapterLink {
  readonly endlessStepAdvice =
    'look for a Lua script that never ends. The clock stands still during a script, so a script cannot wait for it'
  readonly #options: RedisLinkOptions
  readonly #server: AdapterLink
  /** By socket. */
  readonly #readers = new Map<number, CommandReader>()
  /** The events that the server will get together, as from one call of `epoll_wait`. */
  readonly #events: string[] = []
  /** Undefined once the server has started. */
  #startLog: string | undefined = ''
  #wakeMicros: number | undefined

  constructor(options: RedisLinkOptions) {
    this.#options = options
    this.#server = options.start((report) => options.receive(this.#translated(report)))
  }

  send(input: StepInput): void {
    const { name, hosts, receive } = this.#options
    const message =
      input.line === undefined ? undefined : (JSON.parse(input.line) as Init | SocketEvent)
    if (message && 'body' in message) {
      const body = { type: `${message.body.type}_ok`, in_reply_to: message.body.msg_id }
      receive({ stdout: `${JSON.stringify({ src: name, dest: message.src, body })}\n` })
    } else if (message) {
      const refusal = this.#refusalOf(message)
      if (refusal !== undefined) return receive({ escape: refusal })
      this.#events.push(encodeEvent(message, name, hosts))
    }
    if (input.turnContinues) return receive({ endsStep: true, wakeMicros: this.#wakeMicros })
    this.#server.send({ ...input, line: this.#events.splice(0).join(eventSeparator) || undefined })
  }

  close(isInStep: boolean): void {
    this.#server.close(isInStep)
  }

  #refusalOf(event: SocketEvent): string | undefined {
    if (event.type === 'accept') this.#readers.set(event.socket, new CommandReader())
    else if (event.type === 'end' || event.type === 'error') this.#readers.delete(event.socket)
    const reader = this.#readers.get(event.socket)
    if (event.type !== 'data' || !reader) return undefined
    const [refusal] = event.writes
      .flatMap((base64) => reader.read(Buffer.from(base64, 'base64')))
      .flatMap((words) => commandRefusal(words) ?? [])
    return refusal && `got the command ${refusal}`
  }

  #translated(report: StepReport): StepReport {
    if (report.endsStep) [this.#startLog, this.#wakeMicros] = [undefined, report.wakeMicros]
    if (this.#startLog === undefined) return report
    this.#startLog += report.stderr ?? ''
    // No fault and no client can have caused this failure, so it is no violation.
    return report.failure === undefined ? report : { escape: startErrorIn(this.#startLog) }
  }
}
