import type { RecordedMessage, Recording } from '@quorate/lab-recorder'
import type { Micros } from '@quorate/protocol-api'
import { hasTime, lastIndexWhere } from '../ui/recording-at.ts'

/**
 * Maps virtual time to display time. A message takes a millisecond on one network and a second on another,
 * and a run may be idle for hours. So a typical message has the same length in every recording, and idle
 * periods are shortened to about that length.
 */
export interface TimeScale {
  /** The latency of a typical message, which is the unit of display time. */
  readonly flightMicros: Micros
  /** Converts virtual time to display time, counted from the start of the window. */
  drawnAt(micros: Micros): number
  microsAt(drawn: number): Micros
}

const maxSilence = 1.5
/** The unit for a recording that has steps but no time. */
const stepsPerFlight = 1.5

/** @param keptMicros the previous window's unit. It is kept if it is close, so that scale and speed do not jitter. */
export function timeScaleOf(recording: Recording, keptMicros = 0): TimeScale {
  const typicalMicros = hasTime(recording)
    ? typicalFlight(recording.messages)
    : stepsPerFlight * 1e6
  const flightMicros =
    Math.abs(typicalMicros - keptMicros) < keptMicros / 4 ? keptMicros : typicalMicros
  const maxMicros = flightMicros * maxSilence
  /** The end of each idle period, and the total time skipped up to there. */
  const ends: Micros[] = [recording.fromMicros]
  const leftOut: Micros[] = [0]
  let earlier = recording.fromMicros
  let total = 0
  for (const atMicros of [...recording.steps.map((step) => step.atMicros), recording.toMicros]) {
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
      const index = lastIndexWhere(ends.length, (at) => (ends[at] as Micros) <= micros)
      const here = micros - recording.fromMicros - (leftOut[Math.max(0, index)] ?? 0)
      const next = ends[index + 1]
      // Display time stops once the visible part of an idle period is over.
      const most =
        next === undefined ? here : next - recording.fromMicros - (leftOut[index + 1] as Micros)
      return Math.min(here, most) / flightMicros
    },
    microsAt(drawn) {
      const micros = drawn * flightMicros + recording.fromMicros
      const index = lastIndexWhere(
        ends.length,
        (at) => (ends[at] as Micros) - (leftOut[at] as Micros) <= micros,
      )
      return micros + (leftOut[Math.max(0, index)] ?? 0)
    },
  }
}

/** The 90th percentile of message latency. */
function typicalFlight(messages: readonly RecordedMessage[]): Micros {
  const flights = messages.map(({ sentMicros, arrivesMicros }) => arrivesMicros - sentMicros)
  flights.sort((one, other) => one - other)
  return Math.max(1, flights[Math.floor(flights.length * 0.9)] ?? 1_000)
}
