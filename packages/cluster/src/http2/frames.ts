import type { Socket } from 'node:net'
import { flags, frameTypes } from '@quorate/primitives/http2/frame-types'

// The frames of HTTP/2 (RFC 9113, sections 4, 6 and 7).

export const errorCodes = {
  none: 0,
  protocol: 1,
  internal: 2,
  flowControl: 3,
  streamClosed: 5,
  frameSize: 6,
  refusedStream: 7,
  compression: 9,
  excessiveLoad: 11,
} as const

export const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
export const headBytes = 9
/** The frame size limit in both directions. Every peer must accept it, and we never raise it. */
export const maxPayloadBytes = 16_384
/** The maximum of a flow-control window, and of a stream id. */
export const maxInt31 = 2 ** 31 - 1
export const firstWindowBytes = 65_535

export interface Frame {
  readonly type: number
  readonly flags: number
  /** 0 for the connection itself. */
  readonly stream: number
  readonly payload: Buffer
}

/** A connection error (section 5.4.1): the client violated the protocol, and is disconnected. */
export class ConnectionError extends Error {
  readonly code: number

  constructor(code: keyof typeof errorCodes, message: string) {
    super(message)
    this.code = errorCodes[code]
  }
}

const exactLengths = new Map<number, number>([
  [frameTypes.priority, 5],
  [frameTypes.reset, 4],
  [frameTypes.ping, 8],
  [frameTypes.windowUpdate, 4],
])

/** The frame that begins at `start`; undefined if it is incomplete. @throws ConnectionError */
export function frameAt(bytes: Buffer, start: number): Frame | undefined {
  if (bytes.length < start + headBytes) return undefined
  const length = bytes.readUIntBE(start, 3)
  const type = bytes[start + 3] as number
  if (length > maxPayloadBytes || length !== (exactLengths.get(type) ?? length)) {
    throw new ConnectionError('frameSize', `a frame of type ${type} has ${length} bytes`)
  }
  const end = start + headBytes + length
  if (bytes.length < end) return undefined
  const stream = bytes.readInt32BE(start + 5) & maxInt31
  const isConnectionLevel =
    type === frameTypes.settings || type === frameTypes.ping || type === frameTypes.goAway
  const mayBeEither = type === frameTypes.windowUpdate || type > frameTypes.continuation
  if (!mayBeEither && isConnectionLevel !== (stream === 0))
    throw new ConnectionError('protocol', `a frame of type ${type} is on stream ${stream}`)
  return {
    type,
    flags: bytes[start + 4] as number,
    stream,
    payload: bytes.subarray(start + headBytes, end),
  }
}

/** The payload of DATA or HEADERS, without padding and priority. @throws ConnectionError */
export function contentOf(frame: Frame): Buffer {
  const { payload } = frame
  const isPadded = (frame.flags & flags.padded) !== 0
  const hasPriority = frame.type === frameTypes.headers && (frame.flags & flags.priority) !== 0
  if (!(isPadded || hasPriority)) return payload
  const start = Number(isPadded) + (hasPriority ? 5 : 0)
  const end = payload.length - (isPadded ? (payload[0] ?? 0) : 0)
  if (end < start) throw new ConnectionError('protocol', 'the padding is longer than its frame')
  if (hasPriority) checkPriority(frame, Number(isPadded))
  return payload.subarray(start, end)
}

/** Priorities are otherwise ignored, as RFC 9113 allows. */
export function checkPriority({ payload, stream }: Frame, start: number): void {
  if ((payload.readInt32BE(start) & maxInt31) === stream)
    throw new ConnectionError('protocol', 'a stream depends on itself')
}

/** Encodes 32-bit big-endian integers. */
export function uint32s(...values: number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length)
  for (const [index, value] of values.entries()) bytes.writeUInt32BE(value, 4 * index)
  return bytes
}

/** Coalesces the frames of one tick into one socket write. */
export class FrameOutput {
  readonly #socket: Socket
  readonly #written: () => void
  #buffer: Buffer = Buffer.alloc(0)
  #start = 0
  #end = 0

  /** @param written called whenever the operating system has accepted a write */
  constructor(socket: Socket, written: () => void) {
    this.#socket = socket
    this.#written = written
  }

  get unsentBytes(): number {
    return this.#end - this.#start + this.#socket.writableLength
  }

  add(type: number, frameFlags: number, stream: number, payload: Uint8Array): void {
    const neededBytes = headBytes + payload.length
    if (this.#end + neededBytes > this.#buffer.length) this.flush()
    // The buffer is reused once the kernel has taken all of it. New buffers would trigger full garbage collections.
    if (this.#end === this.#start && this.#socket.writableLength === 0) {
      this.#start = 0
      this.#end = 0
    }
    if (this.#end + neededBytes > this.#buffer.length) {
      // Most of a fleet's connections are nearly idle, so the first buffer is small.
      const isFirst = this.#buffer.length === 0
      this.#buffer = Buffer.allocUnsafe(
        isFirst ? neededBytes + 2_048 : 4 * (headBytes + maxPayloadBytes),
      )
      this.#start = 0
      this.#end = 0
    }
    if (this.#end === this.#start) process.nextTick(this.flush)
    const buffer = this.#buffer
    buffer.writeInt32BE((payload.length << 8) | type, this.#end)
    buffer[this.#end + 4] = frameFlags
    buffer.writeInt32BE(stream, this.#end + 5)
    buffer.set(payload, this.#end + headBytes)
    this.#end += neededBytes
  }

  readonly flush = (): void => {
    if (this.#end > this.#start && this.#socket.writable)
      this.#socket.write(this.#buffer.subarray(this.#start, this.#end), this.#written)
    this.#start = this.#end
  }
}
