/** Number formatting that is the same in a terminal and in a browser, in every locale. */

/** `4,489`. */
export function formatInteger(value: number): string {
  return grouped(String(value))
}

/** With about three significant digits: `0.79`, `22.3`, `1,798`. */
export function formatNumber(value: number): string {
  const digits = value >= 100 ? 0 : value >= 10 ? 1 : 2
  return grouped(String(Number(value.toFixed(digits))))
}

/** Inserts thousands separators. */
function grouped(number: string): string {
  const [integer = '', fraction] = number.split('.')
  const thousands = integer.replace(/\B(?=(\d{3})+$)/g, ',')
  return fraction === undefined ? thousands : `${thousands}.${fraction}`
}

/** How to round a number, where the digits of `formatNumber` do not suit. Only `decimals` keeps trailing zeros. */
type Precision =
  | { readonly decimals: number }
  | { readonly maxDecimals: number }
  | { readonly significantDigits: number }

function numberText(value: number, precision: Precision | undefined): string {
  if (precision === undefined) {
    // `formatNumber` would round such a value to zero, or to a single digit.
    return value > 0 && value < 0.01 ? String(Number(value.toPrecision(2))) : formatNumber(value)
  }
  if ('decimals' in precision) return value.toFixed(precision.decimals)
  if ('maxDecimals' in precision) return String(Number(value.toFixed(precision.maxDecimals)))
  return String(Number(value.toPrecision(precision.significantDigits)))
}

/** A share of 1 as a percentage: `0.43%`, `33.3%`, `100%`. For the value of a flag, use `formatShare`. */
export function percentText(share: number, precision?: Precision): string {
  return `${numberText(100 * share, precision)}%`
}

/** `40.4 kB`, in powers of a thousand. */
export function byteCount(value: number): string {
  const units = ['B', 'kB', 'MB', 'GB', 'TB', 'PB']
  let scaled = value
  let unit = 0
  while (scaled >= 1000 && unit < units.length - 1) {
    scaled /= 1000
    unit += 1
  }
  return `${formatNumber(scaled)} ${units[unit]}`
}

/**
 * A duration in the unit that suits it: `0.4 ms`, `1.3 s`, `57 min`, `2.5 h`, `14 days`. A dash stands for one that
 * is unknown or endless. For the value of a flag, use `formatDuration`.
 */
export function durationText(durationMs: number, precision?: Precision): string {
  if (!Number.isFinite(durationMs)) return '–'
  const seconds = durationMs / 1_000
  const hours = seconds / 3_600
  if (seconds < 1) return `${numberText(durationMs, precision)} ms`
  if (seconds < 120) return `${numberText(seconds, precision)} s`
  if (hours < 2) return `${Math.round(seconds / 60)} min`
  if (hours < 48) return `${numberText(hours, precision)} h`
  return `${numberText(hours / 24, precision)} days`
}

/** Always in seconds, for times that the reader compares with each other or with a run's clock: `0.250 s`. */
export function secondsText(micros: number, precision?: Precision): string {
  return `${numberText(micros / 1_000_000, precision)} s`
}

/** A time on a run's clock: `0.250 s`. The text is empty for an event that has no time. */
export function timeText(micros: number | undefined, decimals = 3): string {
  return micros === undefined ? '' : secondsText(micros, { decimals })
}

/** `200 µs`, `5 ms`, `1 s`. */
export function timeSpan(micros: number): string {
  if (micros < 1_000) return `${formatNumber(micros)} µs`
  return micros < 1_000_000 ? durationText(micros / 1_000) : secondsText(micros)
}

/** `4.2 ms`, `1.35 s`, `1,025 s`. */
export function wallTime(seconds: number): string {
  return seconds < 1 ? durationText(seconds * 1_000) : `${formatNumber(seconds)} s`
}

/** `1 block`, `20 blocks`. */
export function pluralize(count: number, one: string): string {
  return `${formatInteger(count)} ${count === 1 ? one : `${one}s`}`
}
