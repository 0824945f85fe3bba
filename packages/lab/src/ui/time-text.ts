import type { Micros } from '@quorate/core/model'

const micros = 1_000_000

/** Formats a time: `3.7900 s`, or `2:53:12` in a long run. */
export function seconds(atMicros: Micros, digits: number): string {
  return `${clockText(atMicros, digits)}${atMicros < 600 * micros ? ' s' : ''}`
}

/** The same without its unit. */
export function clockText(atMicros: Micros, digits: number): string {
  const all = atMicros / micros
  if (all < 600) return all.toFixed(digits)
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

/** Rounds up to 1, 2 or 5 times a power of ten. */
export function roundStep(micros: number): number {
  const power = 10 ** Math.floor(Math.log10(micros))
  const factor = [1, 2, 5, 10].find((one) => one * power >= micros) ?? 10
  return Math.max(1, factor * power)
}
