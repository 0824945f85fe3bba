import type { Micros } from '@quorate/protocol-api'
import { type JsonObject, jsonText } from '../messages/json.ts'
import type { SqlSegment } from './connections/postgres-words.ts'
import type { SegmentWords } from './connections/segment-words.ts'
import { excerptOf, isClient, type Message, typeOf } from './message.ts'

/** A larger body is not kept. */
const maxKeptLength = 2_000
/** Between nodes, a longer text is mostly an encoded message of a library, which nobody can read. */
const maxTextLength = 24

/** A message as the trace keeps it. Long contents are shortened. */
export class TracedMessage {
  readonly from: string
  readonly dest: string
  readonly sentMicros: Micros
  readonly sentIn: number
  /** A window update, which only acknowledges data. */
  readonly isAcknowledgement: boolean
  /** Whether it is a segment that only opens a connection. */
  readonly isHandshake: boolean
  /** Whether it is a segment with data. */
  readonly isData: boolean
  /** @internal Present if it has data of a session of PostgreSQL. */
  readonly sql: SqlSegment | undefined
  readonly #type: string
  readonly #words: (() => SegmentWords) | undefined
  /** Few traces are ever shown, so a small body becomes text only then. */
  readonly #fields: JsonObject | string

  constructor(message: Message) {
    this.from = message.from
    this.dest = message.dest
    this.sentMicros = message.sentMicros
    this.sentIn = message.sentIn
    this.#type = excerptOf(typeOf(message))
    this.#words = message.segment?.words
    const segment = message.segment?.event.type
    this.isHandshake = segment === 'accept' || segment === 'connected'
    this.isAcknowledgement = segment === 'window'
    this.isData = segment === 'data'
    this.sql = message.segment?.sql
    this.#fields =
      message.line.length > maxKeptLength ? this.#textOf(message.body, true) : message.body
  }

  get type(): string {
    return this.#words?.().label ?? this.#type
  }

  /** Its other fields, without those that only match replies to requests. */
  get fields(): string {
    if (this.#words) return this.#words().detail
    return typeof this.#fields === 'string' ? this.#fields : this.#textOf(this.#fields, false)
  }

  #textOf(
    { type: _, msg_id: _id, in_reply_to: _reply, ...rest }: JsonObject,
    isLarge: boolean,
  ): string {
    const isInternal = !isClient(this.from) && !isClient(this.dest)
    const fields = Object.entries(rest).map(([name, value = null]) => {
      const isEncoded =
        isInternal &&
        typeof value === 'string' &&
        value.length > maxTextLength &&
        !value.includes(' ')
      return `${name} ${isEncoded || (isLarge && typeof value === 'object') ? '…' : jsonText(value)}`
    })
    return excerptOf(fields.join(', '))
  }
}
