// PostgreSQL's statements and their results. A string holds one byte in each character.

import { pluralize } from '@quorate/primitives/quantity'
import type { MissingResource } from '../../messages/incidents.ts'
import {
  integerAt,
  type PostgresMessage,
  PostgresMessages,
  startupParametersOf,
} from '../../messages/postgres-messages.ts'
import {
  copyOf,
  maxTextLength,
  overlapping,
  type ProtocolReader,
  type SegmentWords,
  type Side,
  type Span,
  textOf,
} from './segment-words.ts'
import { type HostOutput, outputOfWrite } from './sent-words.ts'
import { type StatementName, statementNameOf } from './sql-words.ts'

/**
 * The kinds of segment. A segment with several messages has the first kind that applies. A `result` has rows or an
 * error, or says that no row matched. A `preparation` only opens the session, or prepares a statement or a transaction.
 */
const sqlKinds = ['statement', 'result', 'notification', 'other', 'preparation'] as const
type SqlKind = (typeof sqlKinds)[number]

export interface SqlSegment {
  /** The name of its connection. */
  readonly session: string
  readonly sender: Side
  readonly kind: SqlKind
  readonly mayHoldLock: boolean
}

/** Some messages that belong together, such as the Parse, Bind, Execute and Sync of one statement. */
interface Entry extends SegmentWords, Span {
  end: number
  /** The end of its main message, such as the Execute, without a Sync that follows. */
  readonly effectEnd: number
  readonly kind: SqlKind
  output?: HostOutput | undefined
}

interface Statement extends StatementName {
  readonly sql: string
}

const undefinedTable = '42P01'
const maxRows = 3
const maxValueLength = 32
/** If a statement is too long to show, its parameters get this much of the room. */
const maxParametersLength = 44
/** The replies with which the server has only prepared or described a statement. */
const preparedTypes = '123tTn'

/** Puts the statements and results of one session into words, and tells which of them are crash points. */
export class PostgresWords implements ProtocolReader {
  /** The server reports this. The client's SQL would not show a lock that a function takes. */
  hasAdvisoryLock = false
  readonly #client = new PostgresMessages('client')
  #server = new PostgresMessages('server')
  readonly #entries: { readonly [side in Side]: Entry[] } = { client: [], server: [] }
  /** The server answers a request for encryption with a single byte. */
  #awaitsRefusal = false
  #database: string | undefined
  #missingTable: MissingResource | undefined
  /** Both are by name. */
  readonly #statements = new Map<string, Statement>()
  readonly #portals = new Map<string, Statement & { readonly values: readonly string[] }>()
  /** The statement that has been parsed, and has not run yet. */
  #parsed: Statement | undefined
  /** The first write of the current transaction. */
  #uncommitted: string | undefined
  /** The result that is being read. */
  #columns: string[] = []
  #rows: string[] = []
  #isInTransaction = false
  /** The type and the body of the latest result since the last ReadyForQuery. Other messages may follow it. */
  #result: string | undefined

  /** Whether the client has opened the connection as one of PostgreSQL's does. */
  get hasBegun(): boolean {
    return this.#entries.client.length > 0
  }

  /** Whether the session may hold a lock, which then ends with the session. */
  get mayHoldLock(): boolean {
    return this.#isInTransaction || this.hasAdvisoryLock
  }

  /** Present if the server has refused TLS, and the client has not gone on without it. */
  get missingTls(): MissingResource | undefined {
    if (this.#database !== undefined || this.#entries.server.length === 0) return undefined
    const words =
      'needs TLS, which the service postgres does not offer: remove sslmode from its URL, or its option ssl'
    return { kind: 'TLS', name: 'TLS', words }
  }

  /** The table that the server has not found in the bytes that were just read. */
  takeMissingTable(): MissingResource | undefined {
    const table = this.#missingTable
    this.#missingTable = undefined
    return table
  }

  read(side: Side, bytes: string): boolean {
    if (side === 'client') {
      for (const message of this.#client.read(bytes)) this.#readRequest(message)
      return !this.#client.isInvalid
    }
    if (this.#awaitsRefusal) return this.#readRefusal(bytes)
    const messages = this.#server.read(bytes)
    for (const message of messages) this.#readReply(message)
    const last = messages.at(-1)
    if (last && preparedTypes.includes(last.type)) this.#add('server', last, 'prepared')
    return this.hasBegun && !this.#server.isInvalid
  }

  wordsOf(side: Side, span: Span): SegmentWords[] {
    return overlapping(this.#entries[side], span)
  }

  outputIn(side: Side, span: Span): HostOutput | undefined {
    const outputs = overlapping(this.#entries[side], span).flatMap(({ output, effectEnd, end }) =>
      output && (side === 'client' ? effectEnd : end) > span.start ? output : [],
    )
    return outputOfWrite(outputs)
  }

  /** A statement counts only in the span that completes it. */
  kindIn(side: Side, span: Span): SqlKind {
    const kinds = overlapping(this.#entries[side], span).flatMap(({ kind, effectEnd }) =>
      effectEnd > span.start && effectEnd <= span.end ? kind : [],
    )
    return sqlKinds.find((kind) => kinds.includes(kind)) ?? 'preparation'
  }

  #readRequest(message: PostgresMessage): void {
    const { type, body } = message
    const [first = '', second = ''] = body.split('\0', 2)
    if (type === '') this.#readOpening(message)
    else if (type === 'Q') this.#run(message, { ...statementOf(first), values: [] })
    else if (type === 'P') {
      this.#parsed = statementOf(second)
      this.#statements.set(first, this.#parsed)
    } else if (type === 'B') {
      const values = parametersIn(body, first.length + second.length + 2)
      this.#portals.set(first, { ...(this.#statements.get(second) ?? statementOf('')), values })
    } else if (type === 'E')
      this.#run(message, this.#portals.get(first) ?? { ...statementOf(''), values: [] })
    else if (type === 'X') this.#add('client', message, 'terminate')
    else if (type === 'c' || type === 'f') this.#add('client', message, 'COPY data')
    else if (type === 'S' || type === 'H') this.#endRequest(message)
  }

  #readOpening(message: PostgresMessage): void {
    const parameters = startupParametersOf(message)
    const isCancellation = !parameters && message.body.length > 4
    this.#awaitsRefusal = !parameters && !isCancellation
    this.#database = parameters?.get('database') ?? parameters?.get('user')
    const label = isCancellation ? 'cancel' : 'startup'
    this.#add('client', message, label, this.#database, {
      kind: isCancellation ? 'other' : 'preparation',
    })
  }

  #readRefusal(bytes: string): boolean {
    const end = (this.#entries.server.at(-1)?.end ?? 0) + 1
    this.#awaitsRefusal = false
    this.#server = new PostgresMessages('server', end)
    this.#add('server', { end }, 'no encryption')
    return bytes === 'N'
  }

  #endRequest(message: PostgresMessage): void {
    const [parsed, last] = [this.#parsed, this.#entries.client.at(-1)]
    this.#parsed = undefined
    if (parsed) this.#add('client', message, 'prepare', parsed.label, { kind: 'preparation' })
    else if (last) last.end = message.end
  }

  #run(message: PostgresMessage, statement: Statement & { values: readonly string[] }): void {
    const { label, effect, sql, values } = statement
    this.#parsed = undefined
    if (effect === 'write') this.#uncommitted ??= label
    const words = {
      setting: undefined,
      rollback: undefined,
      read: `sends ${label}`,
      write: `sends ${label}`,
      commit: this.#uncommitted && `sends COMMIT after ${this.#uncommitted}`,
    }[effect]
    const output = words === undefined ? undefined : { words, isRead: effect === 'read' }
    const text = statementText(sql, values)
    const detail = text.toUpperCase() === label ? '' : text
    const kind = effect === 'setting' ? 'preparation' : 'statement'
    this.#add('client', message, label, detail, { output, kind })
  }

  #readReply(message: PostgresMessage): void {
    const { type, body } = message
    if ('CsE'.includes(type)) this.#result = type + body
    if (type === 'T') this.#columns = columnsIn(body)
    else if (type === 'D' && this.#rows.length < maxRows) this.#rows.push(this.#rowText(body))
    else if (type === 'C' || type === 's')
      this.#add('server', message, resultLabel(body), this.#rows.join('; '), {
        kind: this.#rows.length > 0 || body.endsWith(' 0\0') ? 'result' : 'other',
      })
    else if (type === 'E') this.#readError(message)
    else if (type === 'A')
      this.#add('server', message, 'notification', body.slice(4).replaceAll('\0', ' '), {
        kind: 'notification',
      })
    else if (type === 'G') this.#add('server', message, 'ready for COPY data')
    else if (type === 'Z') this.#endReply(message)
  }

  #readError(message: PostgresMessage): void {
    const field = (code: string) => new RegExp(`(?:^|\0)${code}([^\0]*)`).exec(message.body)?.[1]
    const [code, text = ''] = [field('C'), field('M')]
    this.#add('server', message, `error ${code}`, text, { kind: 'result' })
    if (code !== undefinedTable) return
    const words = `was told that ${lineOf(text)} in the database ${lineOf(this.#database ?? '')}. Check the role's schema: a function sets up only the database to which it connects, and reads only the role's files`
    this.#missingTable = { kind: 'table', name: lineOf(text), words }
  }

  /** ReadyForQuery says whether a transaction is open. */
  #endReply(message: PostgresMessage): void {
    const last = this.#entries.server.at(-1)
    const result = this.#result
    this.#result = undefined
    this.#isInTransaction = message.body !== 'I'
    if (!last || !result) return this.#add('server', message, 'ready')
    last.end = message.end
    if (this.#isInTransaction) return
    if (this.#uncommitted !== undefined && !/^(E|CROLLBACK)/.test(result))
      last.output = { words: `confirms ${this.#uncommitted}`, confirmsCommit: true }
    this.#uncommitted = undefined
  }

  #rowText(body: string): string {
    const values = valuesIn(body, 0).map((value) => valueText(value))
    const named = (value: string, index: number) => {
      const column = this.#columns[index]
      return column === undefined || column === '?column?' ? value : `${column}=${value}`
    }
    return values.map(named).join(', ')
  }

  #add(
    side: Side,
    { end }: { end: number },
    label: string,
    detail = '',
    more: Partial<Entry> = {},
  ) {
    const entries = this.#entries[side]
    const words = { label: lineOf(label), detail: lineOf(detail) }
    entries.push({
      standsAlone: true,
      ...words,
      kind: 'other',
      start: entries.at(-1)?.end ?? 0,
      end,
      effectEnd: end,
      ...more,
    })
    if (side === 'server') [this.#columns, this.#rows] = [[], []]
  }
}

/** The command tag, such as `UPDATE 1`. The tag `SELECT 1` would read like a query, so it becomes `1 row`. */
function resultLabel(body: string): string {
  const [, count] = /^SELECT (\d+)/.exec(body) ?? []
  return count === undefined ? body.slice(0, -1) || 'rows' : pluralize(Number(count), 'row')
}

function statementOf(sql: string): Statement {
  return { sql, ...statementNameOf(sql) }
}

/** A trace must not keep all of a large message. */
function lineOf(bytes: string): string {
  const line = textOf(bytes) ?? ''
  return copyOf(line, 0, line.length)
}

/** The statement with its parameters filled in. If that is too long, its beginning and then its parameters. */
function statementText(sql: string, values: readonly string[]): string {
  const code = sql
    .replace(/--.*|"/g, '')
    .replace(/\s+/g, ' ')
    .replace(/^ |[; ]+$/g, '')
  const whole = code.replace(/\$(\d+)/g, (text, number) => values[Number(number) - 1] ?? text)
  if (whole.length <= maxTextLength || values.length === 0) return whole
  const parameters = textOf(values.join(', '), maxParametersLength) ?? ''
  return `${code.slice(0, maxTextLength - parameters.length - 7)}… with ${parameters}`
}

/** @param start where the formats of a Bind's parameters begin */
function parametersIn(body: string, start: number): string[] {
  const values = valuesIn(body, start + 2 + 2 * integerAt(body, start, 2))
  return values.map((value) => valueText(value, "'"))
}

/** A count, and then each value with its length. The length of NULL is negative. */
function valuesIn(body: string, start: number): (string | null)[] {
  const values: (string | null)[] = []
  let at = start + 2
  for (let left = integerAt(body, start, 2); left > 0 && at + 4 <= body.length; left -= 1) {
    const length = integerAt(body, at, 4)
    values.push(length < 0 ? null : body.slice(at + 4, at + 4 + length))
    at += 4 + Math.max(0, length)
  }
  return values
}

function valueText(value: string | null, quote = ''): string {
  if (value === null) return 'NULL'
  const text = textOf(value, maxValueLength)
  if (text === undefined) return `(${pluralize(value.length, 'byte')})`
  return /^-?[\d.]+$/.test(text) ? text : `${quote}${text}${quote}`
}

/** In a RowDescription, 18 bytes of numbers follow each name. */
function columnsIn(body: string): string[] {
  return Array.from(body.slice(2).matchAll(/([^\0]*)\0.{18}/gsy), ([, name = '']) => name)
}
