import type { Micros } from '@quorate/core/model'
import type { RecordedMessage, Recording } from '@quorate/core/recording'
import { lastPlace } from './film-at.ts'

/**
 * Time as it is drawn and played. Messages take a millisecond in one network and a second in another,
 * and between them there may be silence for hours. So a usual message has the same length in every
 * film, and silence has at most that of a message.
 */
export interface Pace {
  /** How long a usual message takes: the unit of drawn time. */
  readonly flightMicros: Micros
  /** The drawn time of a moment, in flights since the film began. */
  drawnAt(micros: Micros): number
  microsAt(drawn: number): Micros
}

const maxSilence = 1.5
/** For a film that has steps and no time. */
const stepsPerFlight = 1.5

/** @param keptMicros the flight of the window before. It stays if it nearly fits, so that scale and speed do not jitter. */
export function paceOf(film: Recording, keptMicros = 0): Pace {
  const defaultMicros = film.scenario ? typicalFlight(film.messages) : stepsPerFlight * 1e6
  const flightMicros =
    Math.abs(defaultMicros - keptMicros) < keptMicros / 4 ? keptMicros : defaultMicros
  const maxMicros = flightMicros * maxSilence
  /** Where silence ends, and how much had been left out by then. */
  const ends: Micros[] = [film.fromMicros]
  const leftOut: Micros[] = [0]
  let earlier = film.fromMicros
  let total = 0
  for (const atMicros of [...film.steps.map((step) => step.atMicros), film.toMicros]) {
    const silence = atMicros - earlier
    if (silence > maxMicros) {
      total += silence - maxMicros
      ends.push(atMicros)
      leftOut.push(total)
    }
    earlier = atMicros
  }
  return {
    flightMicros,
    drawnAt(micros) {
      const place = lastPlace(ends.length, (at) => (ends[at] as Micros) <= micros)
      const here = micros - film.fromMicros - (leftOut[Math.max(0, place)] ?? 0)
      const next = ends[place + 1]
      // In silence, time stands still once the drawn part of it is over.
      const most =
        next === undefined ? here : next - film.fromMicros - (leftOut[place + 1] as Micros)
      return Math.min(here, most) / flightMicros
    },
    microsAt(drawn) {
      const micros = drawn * flightMicros + film.fromMicros
      const place = lastPlace(
        ends.length,
        (at) => (ends[at] as Micros) - (leftOut[at] as Micros) <= micros,
      )
      return micros + (leftOut[Math.max(0, place)] ?? 0)
    },
  }
}

/** What nine of ten messages do not exceed. */
function typicalFlight(messages: readonly RecordedMessage[]): Micros {
  const flights = messages.map(({ sentMicros, arrivesMicros }) => arrivesMicros - sentMicros)
  flights.sort((one, other) => one - other)
  return Math.max(1, flights[Math.floor(flights.length * 0.9)] ?? 1_000)
}
