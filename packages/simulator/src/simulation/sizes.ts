import { maxValueBytes } from '@quorate/state-machines/key-value-encoding'

const bytesPerUnit: ReadonlyMap<string, number> = new Map([
  ['', 1],
  ['b', 1],
  ['byte', 1],
  ['bytes', 1],
  ['kb', 1_000],
  ['kib', 1_024],
  ['mb', 1_000_000],
  ['mib', 1_048_576],
  // No request is this large, but the message should say that, and not that the unit is unknown.
  ['gb', 1e9],
  ['gib', 2 ** 30],
  ['tb', 1e12],
  ['tib', 2 ** 40],
])

/** A write needs room for its key, and for the number that makes its value unique. */
const minRequestBytes = 16
const prefixes = ['', 'k', 'm', 'g', 't']
const minBitsPerSecond = 1_000

/**
 * Parses the size of a request into bytes: `512`, `512B`, `4kB`, `1MiB`.
 * @throws RangeError with a one-line message that says how to fix the input
 */
export function parseRequestSize(text: string): number {
  const compact = text.normalize('NFKC').replace(/[\s\u200b]/g, '')
  const [, number, unit = ''] = /^(\d+(?:\.\d+)?)([a-z]*)$/i.exec(compact) ?? []
  const bytes = Number(number) * (bytesPerUnit.get(unit.toLowerCase()) ?? Number.NaN)
  if (Number.isNaN(bytes))
    throw new RangeError(
      `'${text}' is not a size: write a number and B, kB, KiB, MB or MiB, such as 4kB`,
    )
  if (bytes < minRequestBytes || bytes > maxValueBytes)
    throw new RangeError(`'${text}' is out of range: write ${minRequestBytes}B to 1MiB`)
  return Math.round(bytes)
}

/**
 * Parses a bandwidth into bits per second: `100Mbit`, `100 Mbit/s`, `1Gbps`, `12.5MB/s`. A capital B is a byte.
 * @throws RangeError with a one-line message that says how to fix the input
 */
export function parseBandwidth(text: string): number {
  const [, number, prefix = '', unit = ''] =
    /^(\d+(?:\.\d+)?)\s*([kmgt]?)(bits?(?:\/s)?|bps|b\/s)$/i.exec(text.trim()) ?? []
  // People write `mb/s` for megabytes as often as for megabits.
  if (number === undefined || /^[mg]b\/s$/.test(prefix + unit))
    throw new RangeError(
      `'${text}' is not a bandwidth: write a number and a unit, such as 100Mbit, 1Gbit or 12.5MB/s`,
    )
  const bits = /^B(?:ps|\/[sS])$/.test(unit) ? 8 : 1
  const scale = Number(`1e${3 * prefixes.indexOf(prefix.toLowerCase())}`)
  const bitsPerSecond = Math.round(Number(number) * scale * bits)
  if (!(bitsPerSecond >= minBitsPerSecond && Number.isFinite(bitsPerSecond)))
    throw new RangeError(`'${text}' is out of range: write at least 1kbit`)
  return bitsPerSecond
}
