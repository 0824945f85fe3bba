import type { Micros } from '@quorate/protocol-api'
import type { TimeScale } from '../state/time-scale.ts'
import type { Scene } from './figure.ts'

/** Slower than plain reading, since the reader also watches the picture. */
const charactersPerSecond = 20

/** How a scene is spread over the time of its playback. */
export interface Pacing {
  readonly playSeconds: number
  /** The positions at which the lines of the narration begin. */
  readonly stops: readonly number[]
  /** The virtual time at a position of the playback, from 0 to 1. */
  microsAt(position: number): Micros
}

/**
 * Plays a scene by the lab's time scale, which shortens the stretches in which no message is in flight. A line of the
 * narration that would pass too quickly to be read gets more time. The last line needs none, because it stays.
 */
export function pacingOf(scene: Scene, scale: TimeScale, playSeconds: number): Pacing {
  const { fromSeconds = 0, toSeconds, narration } = scene
  const edges = [fromSeconds, ...narration.slice(1).map(([seconds]) => seconds), toSeconds].map(
    (seconds) => Math.round(seconds * 1e6),
  )
  const [first, last] = [edges[0] as Micros, edges.at(-1) as Micros]
  const whole = scale.drawnAt(last) - scale.drawnAt(first)
  const spans = narration.map(([, text], index) => {
    const [from, to] = [edges[index] as Micros, edges[index + 1] as Micros]
    const drawn = scale.drawnAt(to) - scale.drawnAt(from)
    const readingSeconds = index < narration.length - 1 ? text.length / charactersPerSecond : 0
    const seconds = Math.max(whole > 0 ? (playSeconds * drawn) / whole : 0, readingSeconds)
    return { from, to, drawn, seconds }
  })
  const total = spans.reduce((sum, { seconds }) => sum + seconds, 0)
  return {
    playSeconds: total || playSeconds,
    stops: spans.map(
      (_, index) =>
        spans.slice(0, index).reduce((sum, { seconds }) => sum + seconds, 0) / (total || 1),
    ),
    microsAt(position) {
      if (position === 0) return first
      let left = position * total
      for (const { from, to, drawn, seconds } of position < 1 ? spans : []) {
        if (left < seconds) {
          const share = left / seconds
          // The time scale leaves out most of a silence, but timers still run down in it.
          const micros =
            drawn < 1
              ? from + share * (to - from)
              : scale.microsAt(scale.drawnAt(from) + share * drawn)
          return Math.min(to, Math.max(from, micros))
        }
        left -= seconds
      }
      return last
    },
  }
}
