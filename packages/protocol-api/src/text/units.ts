import { type Micros, microsPerMillisecond, microsPerSecond } from '../contract/index.ts'

const microsPerUnit: { readonly [unit: string]: number } = {
  us: 1,
  ms: microsPerMillisecond,
  s: microsPerSecond,
  m: 60 * microsPerSecond,
  min: 60 * microsPerSecond,
  h: 3600 * microsPerSecond,
  d: 86_400 * microsPerSecond,
}

const maxFactor = 1_000_000
/** Far longer than any run, and far enough below 2^53 that times can be added. */
export const maxDurationMicros = 36_525 * 86_400 * microsPerSecond

/**
 * Parses a duration: `250ms`, `5s`, `1.5min`, `10m`, `2h`, `1d`. The unit is required.
 * @throws RangeError with a one-line message that says how to fix the input
 */
export function parseDuration(text: string): Micros {
  const match = /^(\d+(?:\.\d+)?)(us|ms|s|m|min|h|d)$/.exec(text)
  if (!match) {
    throw new RangeError(
      `'${text}' is not a time: write a number and a unit, such as 250ms, 5s or 10min`,
    )
  }
  const micros = Math.round(Number(match[1]) * (microsPerUnit[match[2] as string] as number))
  if (micros > maxDurationMicros)
    throw new RangeError(`'${text}' is too long: write at most 36525d, a hundred years`)
  return micros
}

/** Parses a duration that may be negative: `-500ms`, `+2h`. */
export function parseSignedDuration(text: string): Micros {
  const sign = text.startsWith('-') ? -1 : 1
  return sign * parseDuration(/^[+-]/.test(text) ? text.slice(1) : text)
}

/** Formats a duration in the largest unit that is exact. */
export function formatDuration(micros: Micros): string {
  if (micros < 0) return `-${formatDuration(-micros)}`
  for (const unit of ['d', 'h', 'min', 's', 'ms']) {
    const size = microsPerUnit[unit] as number
    if (micros >= size && (micros * 1000) % size === 0) return `${micros / size}${unit}`
  }
  return `${micros}us`
}

/** Parses a percentage, such as `5%` or `0.5%`, into 0 to 1. Returns undefined for any other text. */
export function shareIn(text: string): number | undefined {
  const percent = /^(\d+(?:\.\d+)?)%$/.exec(text)?.[1]
  const share = Number(percent) / 100
  return share <= 1 ? share : undefined
}

/** @throws RangeError with a one-line message that says how to fix the input */
export function parseShare(text: string): number {
  const share = shareIn(text)
  if (share === undefined)
    throw new RangeError(`'${text}' is not a share: write a percentage from 0% to 100%, such as 5%`)
  return share
}

/** Formats a share as a percentage: `5%`. */
export function formatShare(share: number): string {
  // Removes the rounding error of multiplying a binary fraction by 100.
  return `${Number((share * 100).toPrecision(12))}%`
}

/** Parses a slowdown factor: `10x`. */
export function parseFactor(text: string): number {
  const match = /^(\d+(?:\.\d+)?)x$/.exec(text)
  const factor = match ? Number(match[1]) : Number.NaN
  if (!(factor >= 1 && factor <= maxFactor))
    throw new RangeError(
      `'${text}' is not a factor: write a number from 1 to a million and x, such as 10x`,
    )
  return factor
}
