import type { Micros } from '@quorate/protocol-api'

const micros = 1_000_000
const hourMicros = 3_600 * micros

/** Formats a time: `3.7900 s`, or `2:53:12` after the first hour. */
export function seconds(atMicros: Micros, digits: number): string {
  return `${clockText(atMicros, digits)}${atMicros < hourMicros ? ' s' : ''}`
}

/**
 * The same without its unit.
 * @param endMicros the end of the axis or the list that has this time, so that all its times have the same format
 */
export function clockText(atMicros: Micros, digits: number, endMicros = atMicros): string {
  const all = atMicros / micros
  if (Math.max(atMicros, endMicros) < hourMicros) return all.toFixed(digits)
  const hours = Math.floor(all / 3600)
  const minutes = Math.floor(all / 60) % 60
  const rest = Math.floor(all % 60)
  return `${hours}:${twoDigits(minutes)}:${twoDigits(rest)}`
}

function twoDigits(number: number): string {
  return String(number).padStart(2, '0')
}

/** A time as a scenario writes it, to the microsecond: `3.790001s`. */
export function exactText(atMicros: Micros): string {
  return `${Number((atMicros / micros).toFixed(6))}s`
}

/** Round times for the axis of a whole run, with their labels. */
export function timeTicks(endMicros: Micros): { atMicros: Micros; text: string }[] {
  // A long run is counted in minutes or hours.
  const unit = endMicros < hourMicros ? 1 : endMicros < 10 * hourMicros ? 60 * micros : hourMicros
  const step = roundStep(endMicros / unit / 9) * unit
  const digits = Math.max(0, 6 - Math.floor(Math.log10(step)))
  return Array.from({ length: Math.floor(endMicros / step) + 1 }, (_, index) => ({
    atMicros: index * step,
    text: index === 0 && unit === 1 ? '0 s' : clockText(index * step, digits, endMicros),
  }))
}

/** Rounds up to 1, 2 or 5 times a power of ten. */
export function roundStep(micros: number): number {
  const power = 10 ** Math.floor(Math.log10(micros))
  const factor = [1, 2, 5, 10].find((one) => one * power >= micros) ?? 10
  return Math.max(1, factor * power)
}
