import { fail } from './script-errors.ts'

/**
 * Numbers on the stack: little-endian, as few bytes as will do, and the highest bit of the last byte is
 * the sign. Zero is the empty string. Operands have up to four bytes; results may have five.
 */

const signBit = 0x80
/** The size limit of arithmetic operands. Lock times may have five bytes, so that they work after 2038. */
const maxOperandBytes = 4

/** Encodes a number as a stack item. */
export function encodeNumber(value: number): Uint8Array {
  const bytes: number[] = []
  for (let rest = Math.abs(value); rest > 0; rest = Math.floor(rest / 256)) bytes.push(rest % 256)
  // If the magnitude uses the highest bit, the sign needs an extra byte.
  if ((bytes.at(-1) ?? 0) >= signBit) bytes.push(0)
  if (value < 0) bytes.push((bytes.pop() as number) | signBit)
  return Uint8Array.from(bytes)
}

/**
 * Decodes a number, or fails the script.
 * @param minimal whether to require the shortest encoding
 */
export function decodeNumber(
  bytes: Uint8Array,
  minimal: boolean,
  maxBytes = maxOperandBytes,
): number {
  if (bytes.length > maxBytes) fail('UNKNOWN_ERROR')
  if (minimal && !isShortest(bytes)) fail('UNKNOWN_ERROR')
  let value = 0
  for (let i = bytes.length - 1; i >= 0; i -= 1) {
    const byte = bytes[i] as number
    value = value * 256 + (i === bytes.length - 1 ? byte & ~signBit : byte)
  }
  // No negative zero, which is an equal number but a different value.
  return isNegative(bytes) && value !== 0 ? -value : value
}

/** Whether an item counts as true: any byte is set, except for the sign bit of a negative zero. */
export function isTrue(item: Uint8Array): boolean {
  const last = item.length - 1
  return item.some((byte, i) => byte !== 0 && !(i === last && byte === signBit))
}

function isNegative(bytes: Uint8Array): boolean {
  return (bytes.at(-1) ?? 0) >= signBit
}

/** The last byte must hold more than a sign, unless the byte before it needs its highest bit. */
function isShortest(bytes: Uint8Array): boolean {
  const last = bytes.at(-1)
  if (last === undefined || (last & ~signBit) !== 0) return true
  return (bytes.at(-2) ?? 0) >= signBit
}
