import { shortened } from '@quorate/primitives/shortened-text'
import type { Micros } from '@quorate/protocol-api'
import { isObject, type JsonObject, parseJson } from '../messages/json.ts'

import type { SocketEvent } from '../messages/sockets.ts'
import type { SqlSegment } from './connections/postgres-words.ts'
import type { SegmentWords } from './connections/segment-words.ts'

interface SegmentOfMessage {
  readonly event: SocketEvent
  /** What the trace hashes in place of the message's line. */
  readonly hashed: string
  readonly words: () => SegmentWords
  /** @internal Present if it has data of a session of PostgreSQL. */
  readonly sql?: SqlSegment | undefined
  /** The same message with other data. */
  withWrites(writes: readonly string[]): Message
}

/** A message on its way. */
export interface Message {
  /** Who really sent it. That differs from `src` if a node forwards a client's request. */
  readonly from: string
  readonly src: string
  readonly dest: string
  readonly body: JsonObject
  /** Its JSON, exactly as it was written. */
  readonly line: string
  readonly sentMicros: Micros
  /** The number of the event in which it was sent. */
  readonly sentIn: number
  /** Present if it is an event of a socket. */
  readonly segment?: SegmentOfMessage
}

const maxQuotedLength = 200

/**
 * Reads a line of a node's standard output.
 * @returns its parts, or what is wrong in words that follow the node's name
 */
export function parseLine(
  line: string,
  exists: (name: string) => boolean,
): Pick<Message, 'src' | 'dest' | 'body'> | string {
  let value: unknown
  try {
    value = parseJson(line)
  } catch {
    const what =
      line.trim() === '' ? 'an empty line' : `a line that is not JSON: ${excerptOf(line)}`
    return `printed ${what}. Standard output is only for messages, one per line; write logs to standard error`
  }
  if (
    !isObject(value) ||
    typeof value.src !== 'string' ||
    typeof value.dest !== 'string' ||
    !isObject(value.body)
  )
    return `printed JSON that is not a message: ${excerptOf(line)}. A message has the texts "src" and "dest" and the object "body"`
  const { src, dest, body } = value
  const unknown = exists(dest) ? (exists(src) ? undefined : 'src') : 'dest'
  if (unknown)
    return `sent a message whose "${unknown}" is not a node, a client or a service: ${excerptOf(line)}`
  return { src, dest, body }
}

export function excerptOf(text: string): string {
  return shortened(text, maxQuotedLength)
}

export function typeOf({ body: { type } }: Pick<Message, 'body'>): string {
  return typeof type === 'string' ? type : 'message'
}

export function isClient(name: string): boolean {
  return /^c\d+$/.test(name)
}
