import type { StepInput } from '@quorate/core/user-systems/index'
import type { HostOrder, LoadedData } from '@quorate/core/user-systems/protocol/lockstep'
import type { SocketEvent } from '@quorate/core/user-systems/protocol/sockets'
import { persistenceOf } from '../../systems/redis-persistence.ts'
import type { RedisHost } from '../../systems/system-file.ts'
import type { AdapterLink } from '../lockstep/remote-node.ts'
import type { StepReport } from '../lockstep/step-report.ts'
import { CommandReader } from './command-reader.ts'
import { startErrorIn } from './config-file.ts'
import type { RedisDisk } from './redis-disk.ts'
import { commandRefusal } from './refusals.ts'
import { SnapshotClient } from './snapshot-client.ts'
import { encodeEvent, eventSeparator } from './socket-events.ts'

/** The harness's `init`, which is the only request that a host without a client gets. */
interface Init {
  readonly src: string
  readonly body: { readonly type: string; readonly msg_id: number }
}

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
  readonly #client: SnapshotClient
  readonly #snapshotFile: string
  readonly #loaded: LoadedData
  /** Whether the server starts in a directory in which another has run. */
  readonly #isRestart: boolean
  /** The library writes a long call in several parts. */
  #unfinishedLine = ''
  /** Undefined once the server has started. */
  #startLog: string | undefined = ''
  #wakeMicros: number | undefined

  constructor(options: RedisLinkOptions) {
    const { host, disk } = options
    const { mode, snapshotFile } = persistenceOf(host.config)
    const withoutData = mode === 'off' ? 'no persistence' : 'no snapshot'
    const withoutLog = disk.has(snapshotFile) ? 'snapshot' : withoutData
    this.#options = options
    this.#client = new SnapshotClient(host)
    this.#snapshotFile = snapshotFile
    this.#loaded = mode === 'append-only file' ? mode : withoutLog
    this.#isRestart = !disk.isEmpty
    if (this.#loaded === 'snapshot') this.#client.keepSnapshotCurrent()
    this.#server = options.start((report) => options.receive(this.#translated(report)))
  }

  send(input: StepInput): void {
    const { name, hosts, receive } = this.#options
    const client = this.#client
    const message =
      input.line === undefined
        ? undefined
        : (JSON.parse(input.line) as Init | SocketEvent | { readonly order: HostOrder })
    client.beginStep(input.monotonicMicros)
    if (message && 'order' in message) {
      if (message.order === 'save') client.save()
      else client.shutDown()
    } else if (message && 'body' in message) {
      const body = { type: `${message.body.type}_ok`, in_reply_to: message.body.msg_id }
      receive({ stdout: `${JSON.stringify({ src: name, dest: message.src, body })}\n` })
    } else if (message) {
      const refusal = this.#readCommands(message)
      if (refusal !== undefined) return receive({ escape: refusal })
      this.#events.push(encodeEvent(message, name, hosts))
    }
    if (input.turnContinues) return receive({ endsStep: true, wakeMicros: this.#wakeMicros })
    for (const event of client.events.splice(0)) this.#events.push(encodeEvent(event, name, hosts))
    this.#server.send({ ...input, line: this.#events.splice(0).join(eventSeparator) || undefined })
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
    for (const words of commands) this.#client.noteCommand(words)
    const [refusal] = commands.flatMap((words) => commandRefusal(words) ?? [])
    return refusal && `got the command ${refusal}`
  }

  #translated(report: ServerReport): StepReport {
    if (report.dataFile) return this.#noteDataFile(report.dataFile)
    if (report.stdout !== undefined) return this.#withoutOwnCalls(report.stdout)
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
    if (file.event !== 'renamed' || file.path !== this.#snapshotFile) return {}
    this.#client.saved()
    return { hasSaved: true }
  }

  #withoutOwnCalls(text: string): StepReport {
    const lines = (this.#unfinishedLine + text).split(/(?<=\n)/)
    this.#unfinishedLine = text.endsWith('\n') ? '' : (lines.pop() as string)
    let stdout = ''
    for (const line of lines) {
      if (!this.#client.owns(line)) stdout += line
      else {
        const error = this.#client.receive(line)
        if (error !== undefined) return { escape: `refused to save or to shut down: ${error}` }
      }
    }
    return { stdout }
  }
}
