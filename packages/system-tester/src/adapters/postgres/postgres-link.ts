import type { StepInput } from '../../index.ts'
import { postgresMessage } from '../../messages/postgres-messages.ts'
import { localhost, type SocketEvent } from '../../messages/sockets.ts'
import type { AdapterLink } from '../lockstep/remote-node.ts'
import type { StepReport } from '../lockstep/step-report.ts'
import { ignoredLibrary } from '../native/installed-program.ts'
import { serviceInputOf } from '../native/service-input.ts'
import { encodeEvent } from '../native/socket-events.ts'
import { ServerProcesses } from './server-processes.ts'
import type { Session } from './session.ts'

interface PostgresLinkOptions {
  readonly name: string
  /** The names of all hosts. */
  readonly hosts: readonly string[]
  readonly port: number
  readonly seed: number
  readonly socketPath: string
  /** The statements that have created users and databases in the host's data directory. They outlive a crash. */
  readonly created: Set<string>
  readonly receive: (report: StepReport) => void
  readonly startPostmaster: (receive: (report: StepReport) => void) => AdapterLink
}

/** A copy of `template1` that waits for the first name that a client asks for. Renaming it is quicker than making a copy. */
export const spareDatabase = 'quorate_spare'

/** Some of our own statements fail, because the user or the database exists. The log should not show that. */
const ownStartup = '\0\x03\0\0user\0postgres\0database\0template1\0log_min_messages\0fatal\0\0'

/** Stands between the harness and one running PostgreSQL. It answers `init`, and creates the user and the database that a client asks for. */
export class PostgresLink implements AdapterLink {
  readonly endlessStepAdvice =
    'look for a statement that never ends, or give --call-limit if it is only slow. The clock stands still while a statement computes, so statement_timeout does not end it'
  readonly #options: PostgresLinkOptions
  readonly #server: ServerProcesses
  /** By each session of our own: the client's session that waits for it, and the statements that it runs. */
  readonly #waiting = new Map<Session, { client: Session; statements: readonly string[] }>()
  /** The harness gives negative numbers to the sockets that a host accepts, and ignores the calls on all others. */
  #ownSockets = 0
  /** The lock waits that have been reported, as JSON. */
  #lockWaits = new Set<string>()
  /** Undefined once the server has started. */
  #startLog: string | undefined = ''

  constructor(options: PostgresLinkOptions) {
    this.#options = options
    this.#server = new ServerProcesses({
      ...options,
      encode: (event) => encodeEvent(event, options.name, options.hosts),
      receive: (report) => options.receive(this.#translated(report)),
      sessionEnded: (session) => this.#release(session),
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

  /** A new database is a copy of `template1`, which has the role's schema. */
  #admit(client: Session, parameters: ReadonlyMap<string, string>): void {
    const { created, port, receive } = this.#options
    if (!/^(false|off|no|0)$/i.test(parameters.get('replication') ?? 'off'))
      return receive({ escape: 'got a connection for replication, which is not supported' })
    const user = parameters.get('user') ?? ''
    const database = parameters.get('database') || user
    const statements = [
      `CREATE ROLE ${quoted(user)} SUPERUSER LOGIN`,
      `ALTER DATABASE ${spareDatabase} RENAME TO ${quoted(database)}`,
      `CREATE DATABASE ${quoted(database)} STRATEGY FILE_COPY`,
    ].filter((statement) => !created.has(statement))
    if (statements.length === 0) return
    const socket = ++this.#ownSockets
    const own = this.#server.accept({ type: 'accept', socket, port, host: localhost, peerPort: 1 })
    const queries = statements.map((statement) => postgresMessage('Q', `${statement}\0`))
    own.write([postgresMessage('', ownStartup), ...queries, postgresMessage('X', '')].join(''))
    client.isHeld = true
    this.#waiting.set(own, { client, statements })
  }

  #release(own: Session): void {
    const waiting = this.#waiting.get(own)
    if (!waiting) return
    this.#waiting.delete(own)
    waiting.client.isHeld = false
    // The server has not read the statements if it has refused the connection.
    if (!own.hasUnreadData) for (const one of waiting.statements) this.#options.created.add(one)
  }

  #endStep(): void {
    const { wakeMicros, isBusy, lockWaits: all } = this.#server
    const lockWaits = all.filter((wait) => !this.#lockWaits.has(JSON.stringify(wait)))
    this.#lockWaits = new Set(all.map((wait) => JSON.stringify(wait)))
    this.#startLog = undefined
    this.#options.receive({ endsStep: true, wakeMicros, hasPendingWork: isBusy, lockWaits })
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

function quoted(identifier: string): string {
  return `"${identifier.replaceAll('"', '""')}"`
}
