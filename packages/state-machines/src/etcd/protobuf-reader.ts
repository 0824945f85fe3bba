/** A malformed protobuf message. */
export class ProtobufError extends Error {
  constructor(message: string) {
    super(message)
    this.name = 'ProtobufError'
  }
}

/** The nesting limit. A request could nest deeply enough to overflow the stack. */
const maxDepth = 64

/** Reads the wire format of Protocol Buffers. Every method may throw a `ProtobufError`. */
export class ProtobufReader {
  private readonly buffer: Uint8Array
  private position = 0
  /** Where the innermost message ends. */
  private end: number
  private depth = 0

  constructor(from: Uint8Array) {
    this.buffer = from
    this.end = from.length
  }

  get isAtEnd(): boolean {
    return this.position === this.end
  }

  /** Reads a length-delimited field with `read`. */
  within<T>(read: (reader: ProtobufReader) => T): T {
    if (this.depth === maxDepth) throw new ProtobufError('messages are nested too deeply')
    const outerEnd = this.end
    this.end = this.endOfField()
    this.depth += 1
    const content = read(this)
    this.depth -= 1
    this.end = outerEnd
    return content
  }

  /** Reads an int64 varint, clamped to a safe integer: clients use larger values to mean "no limit". */
  int64(): number {
    const start = this.position
    let value = 0
    for (let shift = 0; shift < 28; shift += 7) {
      const byte = this.byte()
      value |= (byte & 0x7f) << shift
      if (byte < 0x80) return value
    }
    this.position = start
    return nearestSafe(this.integer())
  }

  integer(): bigint {
    let value = 0n
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const byte = this.byte()
      value |= BigInt(byte & 0x7f) << shift
      if (byte < 0x80) return BigInt.asIntN(64, value)
    }
    throw new ProtobufError('a number has more than ten bytes')
  }

  bytes(): Uint8Array {
    const end = this.endOfField()
    const found = this.buffer.subarray(this.position, end)
    this.position = end
    return found
  }

  /** Like `bytes`, but without creating a view, which costs more than converting a few bytes. */
  bytesAs<T>(convert: (from: Uint8Array, start: number, end: number) => T): T {
    const end = this.endOfField()
    const start = this.position
    this.position = end
    return convert(this.buffer, start, end)
  }

  /** Skips an unknown field, which a later version may have added. */
  skip(wire: number): void {
    if (wire === 0) this.integer()
    else if (wire === 2) this.bytes()
    else if (wire === 1 || wire === 5)
      for (let left = wire === 1 ? 8 : 4; left > 0; left -= 1) this.byte()
    else throw new ProtobufError(`${wire} is no wire type`)
  }

  private byte(): number {
    if (this.isAtEnd) throw new ProtobufError('the message is cut off')
    this.position += 1
    return this.buffer[this.position - 1] as number
  }

  private endOfField(): number {
    const length = this.int64()
    if (length < 0) throw new ProtobufError('a length is negative')
    if (length > this.end - this.position) throw new ProtobufError('the message is cut off')
    return this.position + length
  }
}

export function nearestSafe(value: bigint): number {
  return Math.max(Number.MIN_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, Number(value)))
}
