const digitCodes = Array.from('0123456789abcdef', (digit) => digit.charCodeAt(0))
const bytesPerPiece = 1024

/** The bytes as lower-case hexadecimal digits, two per byte. */
export function toHex(bytes: Uint8Array): string {
  let text = ''
  // In large pieces: V8 keeps a text that grew by `+=` as a chain of its parts, which is slow to read.
  for (let start = 0; start < bytes.length; start += bytesPerPiece) {
    const codes = new Array<number>(2 * Math.min(bytesPerPiece, bytes.length - start))
    for (let i = 0; i < codes.length; i += 2) {
      const byte = bytes[start + (i >> 1)] as number
      codes[i] = digitCodes[byte >> 4] as number
      codes[i + 1] = digitCodes[byte & 15] as number
    }
    text += String.fromCharCode.apply(undefined, codes)
  }
  return text
}

/**
 * The bytes that these hexadecimal digits, upper or lower case, stand for.
 * @throws RangeError if the text has an odd length or holds anything but hexadecimal digits
 */
export function fromHex(text: string): Uint8Array {
  if (text.length % 2 !== 0) {
    throw new RangeError(`${text.length} hexadecimal digits do not make whole bytes`)
  }
  const bytes = new Uint8Array(text.length / 2)
  for (let i = 0; i < bytes.length; i += 1) {
    bytes[i] = (digitAt(text, 2 * i) << 4) | digitAt(text, 2 * i + 1)
  }
  return bytes
}

function digitAt(text: string, place: number): number {
  const code = text.charCodeAt(place)
  if (code >= 48 && code <= 57) return code - 48
  const lower = code | 32
  if (lower >= 97 && lower <= 102) return lower - 87
  throw new RangeError(
    `'${text.charAt(place)}' at place ${place} is no hexadecimal digit (0 to 9, a to f)`,
  )
}
