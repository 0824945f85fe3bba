import { countSize, WireWriter } from '@quorate/bitcoin-rules'

/** Four bytes, little-endian. */
export function int32Bytes(value: number): Uint8Array {
  const writer = new WireWriter(4)
  writer.int32(value)
  return writer.finish()
}

export function int64Bytes(value: number): Uint8Array {
  const writer = new WireWriter(8)
  writer.int64(value)
  return writer.finish()
}

/** Bytes with a CompactSize length prefix. */
export function countedBytes(bytes: Uint8Array): Uint8Array {
  return Buffer.concat([countBytes(bytes.length), bytes])
}

/** Items with a CompactSize count prefix. */
export function listBytes(items: readonly Uint8Array[]): Uint8Array {
  return Buffer.concat([countBytes(items.length), ...items])
}

/** Eight to a byte, the lowest bit first. */
export function bitBytes(bits: readonly boolean[]): Uint8Array {
  return Uint8Array.from({ length: Math.ceil(bits.length / 8) }, (_, i) =>
    bits.slice(8 * i, 8 * i + 8).reduce((byte, bit, index) => byte | (Number(bit) << index), 0),
  )
}

/** A CompactSize. */
export function countBytes(count: number): Uint8Array {
  const writer = new WireWriter(countSize(count))
  writer.count(count)
  return writer.finish()
}
