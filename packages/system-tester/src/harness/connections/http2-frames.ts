import { flags, frameTypes } from '@quorate/primitives/http2/frame-types'
import { copyOf, type Side, type Span } from './segment-words.ts'

// The frames of HTTP/2 (RFC 9113, sections 4 and 6). A string holds one byte in each character.

export interface Frame extends Span {
  readonly type: number
  readonly flags: number
  /** 0 for the connection itself. */
  readonly stream: number
  /** Only its beginning, unless the frame carries headers. */
  payload: string
}

const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'
const headBytes = 9
/** Enough for the words of a diagram. A trace must not keep all of a large body. */
const maxKeptBytes = 300

/** Finds the frames in what one side of a connection writes. */
export class FrameReader {
  /** The payload of the last frame may still be incomplete. */
  readonly frames: Frame[] = []
  #prefaceLeft: string
  #head = ''
  #position = 0

  constructor(side: Side) {
    this.#prefaceLeft = side === 'client' ? preface : ''
  }

  /** Whether all bytes of the frame have been written. */
  isComplete({ end }: Frame): boolean {
    return end <= this.#position
  }

  /** @returns false if the bytes do not begin as HTTP/2 does */
  read(bytes: string): boolean {
    let index = Math.min(this.#prefaceLeft.length, bytes.length)
    if (!this.#prefaceLeft.startsWith(bytes.slice(0, index))) return false
    this.#prefaceLeft = this.#prefaceLeft.slice(index)
    this.#position += index
    while (index < bytes.length) {
      const frame = this.frames.at(-1)
      const isInPayload = frame !== undefined && !this.isComplete(frame)
      const wanted = isInPayload ? frame.end - this.#position : headBytes - this.#head.length
      const length = Math.min(wanted, bytes.length - index)
      this.#position += length
      if (isInPayload) {
        const room = carriesHeaders(frame) ? length : maxKeptBytes - frame.payload.length
        frame.payload += copyOf(bytes, index, Math.min(length, room))
      } else if (!this.#addToHead(bytes.slice(index, index + length))) return false
      index += length
    }
    return true
  }

  #addToHead(bytes: string): boolean {
    const head = this.#head + bytes
    this.#head = head.length < headBytes ? head : ''
    if (head.length < headBytes) return true
    const frame = {
      start: this.#position - headBytes,
      end: this.#position + integerOf(head.slice(0, 3)),
      type: head.charCodeAt(3),
      flags: head.charCodeAt(4),
      stream: integerOf(head.slice(5)) % 2 ** 31,
      payload: '',
    }
    const isSettings = frame.type === frameTypes.settings && frame.stream === 0
    if (this.frames.length === 0 && !isSettings) return false
    this.frames.push(frame)
    return true
  }
}

export function carriesHeaders({ type }: Frame): boolean {
  const { headers, pushPromise, continuation } = frameTypes
  return type === headers || type === pushPromise || type === continuation
}

/** The data or the part of a header block in a frame, without the padding and the fields before it. */
export function contentOf(frame: Frame): string {
  const { type, payload } = frame
  if (type === frameTypes.continuation) return payload
  const isPadded = (frame.flags & flags.padded) !== 0
  const hasPriority = type === frameTypes.headers && (frame.flags & flags.priority) !== 0
  const start = Number(isPadded) + (hasPriority ? 5 : 0) + (type === frameTypes.pushPromise ? 4 : 0)
  const paddingBytes = isPadded ? payload.charCodeAt(0) : 0
  return payload.substring(
    start,
    Math.max(start, frame.end - frame.start - headBytes - paddingBytes),
  )
}

/** An unsigned big-endian integer. */
export function integerOf(bytes: string): number {
  let value = 0
  for (const byte of bytes) value = value * 256 + byte.charCodeAt(0)
  return value
}
