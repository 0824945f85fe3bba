import { type Type, Writer } from '@quorate/protocol-api'

const poolBytes = 64 << 10

/**
 * Encodes short-lived values one after the other into a shared buffer. Allocating a buffer for each would
 * cost more than the encoding.
 */
export class PooledEncoder {
  readonly #writer = new Writer()

  /** The bytes never change. They keep the whole buffer in memory as long as they are held. */
  encode<T>(type: Pick<Type<T>, 'write'>, value: T): Uint8Array {
    const writer = this.#writer
    const start = writer.length
    type.write(writer, value)
    const bytes = writer.buffer.subarray(start, writer.length)
    if (writer.length > 0.75 * poolBytes) {
      writer.buffer = new Uint8Array(poolBytes)
      writer.reset()
    }
    return bytes
  }
}
