import type { StepInput } from '../../index.ts'
import { postgresMessage } from '../../messages/postgres-messages.ts'
import { localhost, type SocketEvent } from '../../messages/sockets.ts'
import type { AdapterLink } from '../lockstep/remote-node.ts'
import type { StepReport } from '../lockstep/step-report.ts'
import { ignoredLibrary } from '../native/installed-program.ts'
import { serviceInputOf } from '../native/service-input.ts'
import { encodeEvent } from '../native/socket-events.ts'
import { creationOf } from './databases.ts'
import { ServerProcesses } from './server-processes.ts'
import type { Session } from './session.ts'

interface PostgresLinkOptions {
  readonly name: string
  /** The names of all hosts. */
  readonly hosts: readonly string[]
  readonly port: number
  readonly seed: number
  readonly socketPath: string
  /** The pairs of user and database with which a client has connected to the host's data directory, also before a crash. */
  readonly admitted: Set<string>
  readonly receive: (report: StepReport) => void
  readonly startPostmaster: (receive: (report: StepReport) => void) => AdapterLink
}

/** Some of our own statements fail, because the user or the database exists. The log should not show that. */
const ownStartup = '\0\x03\0\0user\0postgres\0database\0template1\0log_min_messages\0fatal\0\0'

/** Stands between the harness and one running PostgreSQL. It answers `init`, and creates the user and the database that a client asks for. */
export class PostgresLink implements AdapterLink {
  readonly endlessStepAdvice =
    'look for a statement that never ends, or give --call-limit if it is only slow. The clock stands still while a statement computes, so statement_timeout does not end it'
  readonly #options: PostgresLinkOptions
  readonly #server: ServerProcesses
  /** By each session of our own: the client's session that waits for it. */
  readonly #waiting = new Map<Session, Session>()
  /** By each client's session that is starting: its user and its database. */
  readonly #starting = new Map<Session, string>()
  /** The harness gives negative numbers to the sockets that a host accepts, and ignores the calls on all others. */
  #ownSockets = 0
  /** The lines that have told the harness the current state of each session's locks. */
  #lockLines = new Set<string>()
  /** Undefined once the server has started. */
  #startLog: string | undefined = ''

  constructor(options: PostgresLinkOptions) {
    this.#options = options
    this.#server = new ServerProcesses({
      ...options,
      encode: (event) => encodeEvent(event, options.name, options.hosts),
      receive: (report) => options.receive(this.#translated(report)),
      sessionEnded: (session) => this.#sessionEnded(session),
    })
  }

  send(input: StepInput): void {
    const { name, receive } = this.#options
    const { order, event, initReply } = serviceInputOf(input, name)
    if (initReply) receive({ stdout: initReply })
    if (order === 'terminate') this.#server.terminate()
    if (event) this.#deliver(event)
    void this.#server.runUntilAllWait(input).then((isRunning) => isRunning && this.#endStep())
  }

  pid(): number | undefined {
    return this.#server.runningId
  }

  close(): void {
    this.#server.close()
  }

  #deliver(event: SocketEvent): void {
    if (event.type === 'accept') return void this.#server.accept(event)
    if (event.type === 'window') return this.#server.tell(event)
    const session = this.#server.sessionOf(event.socket)
    if (event.type !== 'data') return session?.end(event)
    const parameters = session?.write(event.writes.map(atob).join(''))
    if (session && parameters) this.#admit(session, parameters)
  }

  #admit(client: Session, parameters: ReadonlyMap<string, string>): void {
    const { admitted, port, receive } = this.#options
    if (!/^(false|off|no|0)$/i.test(parameters.get('replication') ?? 'off'))
      return receive({ escape: 'got a connection for replication, which is not supported' })
    const user = parameters.get('user') ?? ''
    const database = parameters.get('database') || user
    const pair = JSON.stringify([user, database])
    if (admitted.has(pair)) return
    const socket = ++this.#ownSockets
    const own = this.#server.accept({ type: 'accept', socket, port, host: localhost, peerPort: 1 })
    const queries = creationOf(user, database).map((sql) => postgresMessage('Q', `${sql}\0`))
    own.write([postgresMessage('', ownStartup), ...queries, postgresMessage('X', '')].join(''))
    client.isHeld = true
    this.#waiting.set(own, client)
    this.#starting.set(client, pair)
  }

  #sessionEnded(session: Session): void {
    const client = this.#waiting.get(session)
    if (client) client.isHeld = false
    this.#waiting.delete(session)
    this.#starting.delete(session)
  }

  #endStep(): void {
    const { wakeMicros, isBusy, lockStates } = this.#server
    // The server would have ended the session at once if its user or its database were missing.
    for (const [client, pair] of this.#starting) {
      if (client.isHeld) continue
      this.#options.admitted.add(pair)
      this.#starting.delete(client)
    }
    const lines = lockStates.map((state) => `${JSON.stringify(state)}\n`)
    const stdout = lines.filter((line) => !this.#lockLines.has(line)).join('')
    this.#lockLines = new Set(lines)
    this.#startLog = undefined
    this.#options.receive({ endsStep: true, stdout, wakeMicros, hasPendingWork: isBusy })
  }

  /** No fault and no client can have caused the failure of a start, so it is no violation. */
  #translated(report: StepReport): StepReport {
    if (this.#startLog === undefined) return report
    this.#startLog += report.stderr ?? ''
    if (report.failure === undefined) return report
    if (this.#startLog.includes('does not know where to find')) return { escape: ignoredLibrary }
    const [, reason] = /(?:FATAL|PANIC): +(.*)/.exec(this.#startLog) ?? []
    return { escape: `could not start: ${reason ?? (this.#startLog.trim() || report.failure)}` }
  }
}
