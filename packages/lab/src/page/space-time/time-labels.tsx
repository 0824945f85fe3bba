import { hasTime } from '../../ui/recording-at.ts'
import { clockText, roundStep } from '../../ui/time-text.ts'
import type { DiagramLayout } from './diagram-layout.ts'

const labelSpacing = 44

/** The time axis: round times, spaced so that their labels do not overlap. */
export function TimeLabels({
  layout,
  top,
  height,
}: {
  readonly layout: DiagramLayout
  readonly top: number
  readonly height: number
}) {
  return (
    <>
      {timesIn(layout, top, height).map(({ micros, text }, index) => (
        <span key={index} class="time-label" style={{ top: `${layout.yOf(micros)}px` }}>
          {text}
        </span>
      ))}
    </>
  )
}

/** How far apart the times are, and how many digits they need after the point. */
export function scaleOf(layout: DiagramLayout): {
  readonly stepMicros: number
  readonly digits: number
} {
  const stepMicros = hasTime(layout.recording) ? roundStep(layout.microsIn(labelSpacing)) : 1e6
  const digits = Math.max(0, 6 - Math.floor(Math.log10(stepMicros)))
  return { stepMicros, digits }
}

function timesIn(
  layout: DiagramLayout,
  top: number,
  height: number,
): { micros: number; text: string }[] {
  const { stepMicros, digits } = scaleOf(layout)
  const times: { micros: number; text: string }[] = []
  let y = top - labelSpacing
  while (y < top + height) {
    // The next round time that is far enough from the one before.
    const micros =
      Math.ceil(layout.microsAt(Math.max(0, y + labelSpacing * 0.75)) / stepMicros) * stepMicros
    const next = Math.max(layout.yOf(micros), y + labelSpacing * 0.75)
    if (micros > layout.recording.toMicros) break
    const text = clockText(micros, digits)
    if (micros >= layout.recording.fromMicros && text !== times.at(-1)?.text)
      times.push({ micros, text })
    y = next
  }
  return times
}
