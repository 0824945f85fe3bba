import { doubleSha256 } from '@quorate/core/model'

/** Base58Check: bytes with a checksum of four more, as a number written with 58 digits. */

const digits = '123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz'
const checksumBytes = 4
/** No key or address is longer. Reading takes time by the square of the length. */
const maxText = 120

export function encodeBase58Check(payload: Uint8Array): string {
  const bytes = Buffer.concat([payload, checksumOf(payload)])
  let text = ''
  for (let rest = BigInt(`0x${bytes.toString('hex')}`); rest > 0n; rest /= 58n) {
    text = digits.charAt(Number(rest % 58n)) + text
  }
  // Leading zeros are lost in a number, so each is a digit of its own.
  const zeros = bytes.findIndex((byte) => byte !== 0)
  return '1'.repeat(zeros < 0 ? bytes.length : zeros) + text
}

/** The bytes without their checksum; undefined if it is wrong or the text is something else. */
export function decodeBase58Check(text: string): Uint8Array | undefined {
  if (text.length > maxText) return undefined
  let number = 0n
  for (const letter of text) {
    const digit = digits.indexOf(letter)
    if (digit < 0) return undefined
    number = number * 58n + BigInt(digit)
  }
  const hex = number === 0n ? '' : number.toString(16)
  const zeros = /^1*/.exec(text)?.[0].length ?? 0
  const bytes = Buffer.concat([
    Buffer.alloc(zeros),
    Buffer.from(hex.padStart(hex.length + (hex.length % 2), '0'), 'hex'),
  ])
  if (bytes.length < checksumBytes) return undefined
  const payload = bytes.subarray(0, -checksumBytes)
  return checksumOf(payload).equals(bytes.subarray(-checksumBytes)) ? payload : undefined
}

function checksumOf(payload: Uint8Array): Buffer {
  return Buffer.from(doubleSha256(payload).subarray(0, checksumBytes))
}
