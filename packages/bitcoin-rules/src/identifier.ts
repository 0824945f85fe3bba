import { fromHex, toHex } from '@quorate/primitives/hex'
import { digestBytes } from '@quorate/primitives/sha256'

/**
 * A block hash or txid in display order: the double SHA-256 with its bytes reversed, as 64 hex digits.
 * The hash is a little-endian number, so reversing puts the zeros of proof of work first, and makes
 * string comparison agree with numeric comparison.
 */
export type Identifier = string

/** The null hash, which the genesis block and every coinbase input refer to. */
export const nullIdentifier: Identifier = '0'.repeat(2 * digestBytes)

/** The identifier whose hash is the 32 bytes at `offset`. */
export function identifierAt(bytes: Uint8Array, offset: number): Identifier {
  const reversed = new Uint8Array(digestBytes)
  for (let i = 0; i < digestBytes; i += 1) {
    reversed[digestBytes - 1 - i] = bytes[offset + i] as number
  }
  return toHex(reversed)
}

/** The 32 bytes of the hash that `identifier` shows. */
export function hashOf(identifier: Identifier): Uint8Array {
  if (identifier.length !== 2 * digestBytes) {
    throw new RangeError(
      `an identifier has ${2 * digestBytes} hexadecimal digits, not ${identifier.length}`,
    )
  }
  return fromHex(identifier).reverse()
}
