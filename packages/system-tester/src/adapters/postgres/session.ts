import { PostgresMessages, startupParametersOf } from '../../messages/postgres-messages.ts'
import type { SocketEvent } from '../../messages/sockets.ts'

/** Query, Execute and FunctionCall each run a statement. */
const statementTypes = new Set(['Q', 'E', 'F'])
/** Sync and Flush belong to the statement before them. */
const statementEndTypes = new Set(['S', 'H'])

/** What a client has sent and its backend has not got yet. A backend gets one statement at a time, so that others can run in between. */
export class Session {
  readonly socket: number
  /** Whether the backend must not see the startup message yet, because its user or its database is being created. */
  isHeld = false
  readonly #messages = new PostgresMessages('client')
  /** One byte in each character. */
  #input = ''
  /** How many bytes the backend has got. */
  #position = 0
  /** The positions at which statements end. */
  readonly #statementEnds: number[] = []
  /** Until the startup message is complete: the end of the last message before it. */
  #openingEnd: number | undefined = 0
  #ending: SocketEvent | undefined

  constructor(socket: number) {
    this.socket = socket
  }

  get hasUnreadData(): boolean {
    return this.#input !== ''
  }

  /** @returns the parameters of the startup message, if these bytes complete it */
  write(bytes: string): Map<string, string> | undefined {
    let parameters: Map<string, string> | undefined
    this.#input += bytes
    for (const message of this.#messages.read(bytes)) {
      const { type, start, end } = message
      parameters ??= startupParametersOf(message)
      if (type === '') this.#openingEnd = parameters ? undefined : end
      else if (statementTypes.has(type)) this.#statementEnds.push(end)
      else if (statementEndTypes.has(type) && this.#statementEnds.at(-1) === start)
        this.#statementEnds.splice(-1, 1, end)
    }
    // The server answers such a client as it always does.
    if (this.#messages.isInvalid) this.#openingEnd = undefined
    return parameters
  }

  /** The connection has ended or broken, after the data that has been written. */
  end(event: SocketEvent): void {
    this.#ending = event
  }

  /** @param reads whether the backend waits for input. One that does not must still be able to notice a broken connection. */
  hasEvents(reads: boolean): boolean {
    return !this.isHeld && (this.#ending !== undefined || (reads && this.#nextLength > 0))
  }

  takeEvents(reads: boolean): SocketEvent[] {
    if (!this.hasEvents(reads)) return []
    const length = (reads && this.#nextLength) || this.#input.length
    const writes = [btoa(this.#input.slice(0, length))]
    const events: SocketEvent[] = length > 0 ? [{ type: 'data', socket: this.socket, writes }] : []
    this.#input = this.#input.slice(length)
    this.#position += length
    while ((this.#statementEnds[0] ?? Infinity) <= this.#position) this.#statementEnds.shift()
    if (this.#ending && !this.hasUnreadData) {
      events.push(this.#ending)
      this.#ending = undefined
    }
    return events
  }

  get #nextLength(): number {
    const end = this.#openingEnd ?? this.#statementEnds[0]
    return end === undefined ? this.#input.length : end - this.#position
  }
}
