// PostgreSQL's wire protocol, in version 3. A string holds one byte in each character.

/** A message, and its place among all bytes that its side has written. */
export interface PostgresMessage {
  /** The byte that names the message. It is empty for those with which a client opens a connection. */
  readonly type: string
  /** What follows the length, or the beginning of that. */
  readonly body: string
  readonly start: number
  readonly end: number
}

/** The server refuses a longer startup message. This much of any other message is enough to tell what it does. */
const maxKeptBytes = 10_000
/** The first field of an opening message is the protocol's version, or else a request: for TLS, GSSAPI or a cancellation. */
const majorVersions = { protocol: 3, request: 1234 }

/** Finds the messages in what one side of a connection writes. */
export class PostgresMessages {
  /** Whether the bytes have turned out not to be of this protocol. */
  isInvalid = false
  #isOpening: boolean
  /** The beginning of the message that is being read. */
  #head = ''
  #start: number
  #position: number

  /** @param position how many bytes of this side precede its first message */
  constructor(side: 'client' | 'server', position = 0) {
    this.#isOpening = side === 'client'
    this.#start = this.#position = position
  }

  /** @returns the messages that end in these bytes */
  read(bytes: string): PostgresMessage[] {
    const messages: PostgresMessage[] = []
    for (let index = 0; index < bytes.length && !this.isInvalid; ) {
      const count = Math.min(this.#end - this.#position, bytes.length - index)
      this.#head += bytes.slice(index, index + Math.min(count, maxKeptBytes - this.#head.length))
      index += count
      this.#position += count
      if (this.#head.length >= this.#headerBytes) this.isInvalid = !this.#hasValidHeader
      if (this.#position === this.#end && !this.isInvalid) messages.push(this.#takeMessage())
    }
    return messages
  }

  /** An opening message has its length and a version. Any other has its type and its length. */
  get #headerBytes(): number {
    return this.#isOpening ? 8 : 5
  }

  /** The end of the current message, or of its header while that is incomplete. */
  get #end(): number {
    if (this.#head.length < this.#headerBytes) return this.#start + this.#headerBytes
    const typeBytes = Number(!this.#isOpening)
    return this.#start + typeBytes + integerAt(this.#head, typeBytes, 4)
  }

  get #hasValidHeader(): boolean {
    const length = this.#end - this.#start
    if (!this.#isOpening) return length >= this.#headerBytes
    const isKnown = Object.values(majorVersions).includes(integerAt(this.#head, 4, 2))
    return isKnown && length >= this.#headerBytes && length <= maxKeptBytes
  }

  #takeMessage(): PostgresMessage {
    const type = this.#isOpening ? '' : this.#head.charAt(0)
    const body = this.#head.slice(type.length + 4)
    const message = { type, body, start: this.#start, end: this.#position }
    this.#isOpening &&= startupParametersOf(message) === undefined
    this.#head = ''
    this.#start = this.#position
    return message
  }
}

/** A signed big-endian integer of two or four bytes. */
export function integerAt(bytes: string, start: number, length: 2 | 4): number {
  let value = 0
  for (let index = start; index < start + length; index += 1)
    value = (value << 8) | bytes.charCodeAt(index)
  return length === 2 ? (value << 16) >> 16 : value
}

/** The parameters of a StartupMessage, such as `user` and `database`. Undefined for any other message. */
export function startupParametersOf({
  type,
  body,
}: PostgresMessage): Map<string, string> | undefined {
  if (type !== '' || integerAt(body, 0, 2) !== majorVersions.protocol) return undefined
  const pairs = body.slice(4).matchAll(/([^\0]+)\0([^\0]*)\0/g)
  return new Map(Array.from(pairs, ([, name = '', value = '']) => [name, value]))
}

/** A message as it is sent. */
export function postgresMessage(type: string, body: string): string {
  const length = body.length + 4
  const bytes = [24, 16, 8, 0].map((bits) => String.fromCharCode((length >> bits) & 0xff))
  return type + bytes.join('') + body
}
