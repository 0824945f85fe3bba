import { clockText, roundStep } from '../time-text.ts'
import type { Plate } from './paint-tile.ts'

const maxApart = 44

/** The time axis: round times, spaced so that their labels do not overlap. */
export function TimeLabels({
  plate,
  top,
  height,
}: {
  readonly plate: Plate
  readonly top: number
  readonly height: number
}) {
  return (
    <>
      {timesIn(plate, top, height).map(({ micros, text }, place) => (
        <span key={place} class="time-label" style={{ top: `${plate.yOf(micros)}px` }}>
          {text}
        </span>
      ))}
    </>
  )
}

/** How far apart the times are, and how many digits they need after the point. */
export function scaleOf(plate: Plate): { readonly stepMicros: number; readonly digits: number } {
  const stepMicros = plate.film.scenario ? roundStep(plate.microsIn(maxApart)) : 1e6
  const digits = Math.max(0, 6 - Math.floor(Math.log10(stepMicros)))
  return { stepMicros, digits }
}

function timesIn(plate: Plate, top: number, height: number): { micros: number; text: string }[] {
  const { stepMicros, digits } = scaleOf(plate)
  const times: { micros: number; text: string }[] = []
  let y = top - maxApart
  while (y < top + height) {
    // The next round time that is far enough from the one before.
    const micros =
      Math.ceil(plate.microsAt(Math.max(0, y + maxApart * 0.75)) / stepMicros) * stepMicros
    const next = Math.max(plate.yOf(micros), y + maxApart * 0.75)
    if (micros > plate.film.toMicros) break
    const text = clockText(micros, digits)
    if (micros >= plate.film.fromMicros && text !== times.at(-1)?.text) times.push({ micros, text })
    y = next
  }
  return times
}
