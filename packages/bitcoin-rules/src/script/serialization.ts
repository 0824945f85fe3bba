import { hashOf } from '../identifier.ts'
import type { TransactionInput, TransactionOutput } from '../transaction-fields.ts'
import { countedSize, WireWriter } from '../wire-writer.ts'

/** Serialization helpers for sighash preimages and scripts. */

export function uint32(value: number): Uint8Array {
  return Uint8Array.of(value, value >>> 8, value >>> 16, value >>> 24)
}

export function int64(value: number): Uint8Array {
  const writer = new WireWriter(8)
  writer.int64(value)
  return writer.finish()
}

/** Prefixes bytes with their length. */
export function counted(bytes: Uint8Array): Uint8Array {
  const writer = new WireWriter(countedSize(bytes))
  writer.counted(bytes)
  return writer.finish()
}

export function outpoint({ previousId, previousIndex }: TransactionInput): Uint8Array {
  return joined([hashOf(previousId), uint32(previousIndex)])
}

export function output({ value, lockingScript }: TransactionOutput): Uint8Array {
  return joined([int64(value), counted(lockingScript)])
}

export function joined(parts: readonly Uint8Array[]): Uint8Array {
  let length = 0
  for (const part of parts) length += part.length
  const writer = new WireWriter(length)
  for (const part of parts) writer.raw(part)
  return writer.finish()
}
