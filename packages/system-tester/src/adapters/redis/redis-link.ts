import type { StepInput } from '../../index.ts'
import type { LoadedData } from '../../messages/lockstep.ts'
import type { SocketEvent } from '../../messages/sockets.ts'
import { persistenceOf } from '../../system-files/redis-persistence.ts'
import type { RedisHost } from '../../system-files/system-file.ts'
import type { AdapterLink } from '../lockstep/remote-node.ts'
import type { StepReport } from '../lockstep/step-report.ts'
import { serviceInputOf } from '../native/service-input.ts'
import { encodeEvent, eventSeparator } from '../native/socket-events.ts'
import { CommandReader } from './command-reader.ts'
import { startErrorIn } from './config-file.ts'
import type { RedisDisk } from './redis-disk.ts'
import { commandRefusal } from './refusals.ts'
import { RunningPersistence } from './running-persistence.ts'

/** What `files.c` reports about the server's data. */
interface ServerReport extends StepReport {
  readonly dataFile?:
    | { readonly event: 'opened'; readonly path: string; readonly bytes: number }
    | { readonly event: 'synced'; readonly bytes: number }
    | { readonly event: 'renamed'; readonly path: string }
}

interface RedisLinkOptions {
  readonly name: string
  /** The names of all hosts. */
  readonly hosts: readonly string[]
  readonly host: RedisHost
  readonly disk: RedisDisk
  readonly receive: (report: StepReport) => void
  /** Starts the server's process. */
  readonly start: (receive: (report: StepReport) => void) => AdapterLink
}

/** Stands between the harness and one process of Redis. It answers `init`, carries out orders, and stops at a command that is refused. */
export class RedisLink implements AdapterLink {
  readonly endlessStepAdvice =
    'look for a Lua script that never ends. The clock stands still during a script, so a script cannot wait for it'
  readonly #options: RedisLinkOptions
  readonly #server: AdapterLink
  /** By socket. */
  readonly #readers = new Map<number, CommandReader>()
  /** The events that the server will get together, as from one call of `epoll_wait`. */
  readonly #events: string[] = []
  readonly #persistence: RunningPersistence
  readonly #snapshotFile: string
  readonly #loaded: LoadedData
  /** Whether the server starts in a directory in which another has run. */
  readonly #isRestart: boolean
  /** Undefined once the server has started. */
  #startLog: string | undefined = ''
  #wakeMicros: number | undefined

  constructor(options: RedisLinkOptions) {
    const { host, disk } = options
    const persistence = persistenceOf(host.config)
    this.#options = options
    this.#snapshotFile = persistence.snapshotFile
    this.#loaded = disk.dataToLoad(persistence)
    this.#persistence = new RunningPersistence(host.config, this.#loaded === 'snapshot')
    this.#isRestart = !disk.isEmpty
    this.#server = options.start((report) => options.receive(this.#translated(report)))
  }

  send(input: StepInput): void {
    const { name, hosts, receive } = this.#options
    const { order, event, initReply } = serviceInputOf(input, name)
    if (initReply) receive({ stdout: initReply })
    if (order) this.#persistence.addOrder(order)
    if (event) {
      const refusal = this.#readCommands(event)
      if (refusal !== undefined) return receive({ escape: refusal })
      this.#events.push(encodeEvent(event, name, hosts))
    }
    if (input.turnContinues) return receive({ endsStep: true, wakeMicros: this.#wakeMicros })
    const events = [...this.#persistence.orders.splice(0), ...this.#events.splice(0)]
    this.#server.send({ ...input, line: events.join(eventSeparator) || undefined })
  }

  pid(): number | undefined {
    return this.#server.pid?.()
  }

  close(isInStep: boolean): void {
    this.#server.close(isInStep)
  }

  /** @returns why the test must stop, if a command is refused */
  #readCommands(event: SocketEvent): string | undefined {
    if (event.type === 'accept') this.#readers.set(event.socket, new CommandReader())
    else if (event.type === 'end' || event.type === 'error') this.#readers.delete(event.socket)
    const reader = this.#readers.get(event.socket)
    if (event.type !== 'data' || !reader) return undefined
    const commands = event.writes.flatMap((base64) => reader.read(Buffer.from(base64, 'base64')))
    for (const words of commands) {
      const refusal = commandRefusal(words, this.#persistence.hasValue)
      if (refusal !== undefined) return `got the command ${refusal}`
      this.#persistence.noteCommand(words)
    }
    return undefined
  }

  #translated(report: ServerReport): StepReport {
    if (report.dataFile) return this.#noteDataFile(report.dataFile)
    const isStarting = this.#startLog !== undefined
    if (report.endsStep) [this.#startLog, this.#wakeMicros] = [undefined, report.wakeMicros]
    if (this.#startLog === undefined)
      return isStarting ? { ...report, loaded: this.#loaded } : report
    this.#startLog += report.stderr ?? ''
    // No fault and no client can have caused the failure of a first start, so it is no violation.
    const isSetupError = report.failure !== undefined && !this.#isRestart
    return isSetupError ? { escape: startErrorIn(this.#startLog) } : report
  }

  #noteDataFile(file: NonNullable<ServerReport['dataFile']>): StepReport {
    const { disk } = this.#options
    if (file.event === 'opened') disk.opened(file.path, file.bytes)
    if (file.event === 'synced') disk.synced(file.bytes)
    return { hasSaved: file.event === 'renamed' && file.path === this.#snapshotFile }
  }
}
