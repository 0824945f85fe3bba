/**
 * Bech32 (BIP173) and bech32m (BIP350): a prefix, the digit 1 and values of five bits each, of which the
 * last six are a checksum. The two differ in one constant of the checksum.
 */
type Bech32Variant = 'bech32' | 'bech32m'

export interface Bech32Text {
  readonly variant: Bech32Variant
  readonly prefix: string
  /** Of five bits each. */
  readonly values: readonly number[]
}

const letters = 'qpzry9x8gf2tvdw0s3jn54khce6mua7l'
const checksumLength = 6
const maxText = 90
const constants = { bech32: 1, bech32m: 0x2bc8_30a3 } as const
const generators = [0x3b6a_57b2, 0x2650_8e6d, 0x1ea1_19fa, 0x3d42_33dd, 0x2a14_62b3]

export function encodeBech32({ variant, prefix, values }: Bech32Text): string {
  const sum = remainder([
    ...expanded(prefix),
    ...values,
    ...new Array<number>(checksumLength).fill(0),
  ])
  const checksum = Array.from(
    { length: checksumLength },
    (_, i) => ((sum ^ constants[variant]) >>> (5 * (checksumLength - 1 - i))) & 31,
  )
  return `${prefix}1${[...values, ...checksum].map((value) => letters.charAt(value)).join('')}`
}

/** What the text says, without its checksum; undefined if that is wrong or the text is something else. */
export function decodeBech32(text: string): Bech32Text | undefined {
  const lower = text.toLowerCase()
  if (text.length > maxText || (text !== lower && text !== text.toUpperCase())) return undefined
  const end = lower.lastIndexOf('1')
  const prefix = lower.slice(0, Math.max(end, 0))
  const values = Array.from(lower.slice(end + 1), (letter) => letters.indexOf(letter))
  if (!/^[!-~]+$/.test(prefix) || values.includes(-1) || values.length < checksumLength) {
    return undefined
  }
  const sum = remainder([...expanded(prefix), ...values])
  const variant = sum === constants.bech32 ? 'bech32' : 'bech32m'
  if (sum !== constants[variant]) return undefined
  return { variant, prefix, values: values.slice(0, -checksumLength) }
}

/** Bytes as values of five bits, the last filled up with zeros. */
export function toFiveBits(bytes: Uint8Array): number[] {
  const bits = Array.from(bytes, (byte) => byte.toString(2).padStart(8, '0')).join('')
  return (bits.match(/.{1,5}/g) ?? []).map((five) => Number.parseInt(five.padEnd(5, '0'), 2))
}

/** The same back; undefined if more is left over than what fills up the last value. */
export function fromFiveBits(values: readonly number[]): Uint8Array | undefined {
  const bits = values.map((value) => value.toString(2).padStart(5, '0')).join('')
  const whole = bits.length - (bits.length % 8)
  if (bits.length - whole >= 5 || bits.slice(whole).includes('1')) return undefined
  return Uint8Array.from(bits.slice(0, whole).match(/.{8}/g) ?? [], (byte) =>
    Number.parseInt(byte, 2),
  )
}

/** The prefix as the checksum covers it: the high bits of all letters, then the low ones. */
function expanded(prefix: string): number[] {
  const codes = Array.from(prefix, (letter) => letter.charCodeAt(0))
  return [...codes.map((code) => code >>> 5), 0, ...codes.map((code) => code & 31)]
}

/** The remainder of the values, taken as a polynomial, by the generator of the code. */
function remainder(values: readonly number[]): number {
  let sum = 1
  for (const value of values) {
    const top = sum >>> 25
    sum = ((sum & 0x1ff_ffff) << 5) ^ value
    for (const [i, generator] of generators.entries()) if ((top >>> i) & 1) sum ^= generator
  }
  return sum
}
