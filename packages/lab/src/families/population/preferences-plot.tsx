import { useComputed } from '@preact/signals'
import { toneOf } from '../../ui/period-tone.ts'
import { Plot } from '../../ui/plot.tsx'
import { roundStep, seconds } from '../../ui/time-text.ts'
import type { FamilyProps } from '../playback.ts'
import { countsOf, spanOf, splitAt } from './population-at.ts'

const columns = 80
const maxNamed = 6

/** How many correct nodes prefer each choice, stacked, over the time that the recording covers. */
export function PreferencesPlot({ playback }: FamilyProps) {
  const history = useComputed(() => {
    const recording = playback.recording.value
    const { fromMicros, toMicros } = spanOf(recording)
    const ticks = timeTicks(fromMicros, toMicros)
    const stepMicros = (toMicros - fromMicros) / (columns - 1)
    const splits = Array.from({ length: columns }, (_, column) => {
      const micros = fromMicros + stepMicros * column
      return { micros, counts: splitAt(recording, micros) }
    })
    return { ticks, stepMicros, splits }
  })
  const { ticks, stepMicros, splits } = history.value
  const [recording, cursor] = [playback.recording.value, playback.cursorMicros.value]
  const unused = splits.flatMap(({ counts }) => counts.map(({ choice }) => ({ choice, count: 0 })))
  const legend = countsOf([...unused, ...splitAt(recording, cursor)])
  const named = legend.length > maxNamed ? legend.filter(({ count }) => count > 0) : legend
  const digits = Math.max(0, 6 - Math.floor(Math.log10((ticks[1] ?? 1) - (ticks[0] ?? 0))))
  return (
    <>
      <div class="heading">
        <h2>Preferences over time</h2>
        <ul class="key choices" aria-label="Nodes that prefer each choice now">
          {named.map(({ choice, count }) => (
            <li key={choice.name} class={toneOf(choice.hue)}>
              {choice.name}: {count}
            </li>
          ))}
        </ul>
      </div>
      <Plot
        label="The number of nodes that prefer each choice, over time"
        height={130}
        x={{ title: '', ticks, text: (micros) => seconds(micros, digits) }}
        y={{ title: 'nodes', ticks: [0, recording.nodes] }}
      >
        {({ x, y }) => (
          <g class="split">
            {splits.flatMap(({ micros, counts }, column) =>
              counts.map(({ choice, count }, i) => {
                const below = counts.slice(0, i).reduce((sum, before) => sum + before.count, 0)
                return (
                  <path
                    key={`${column} ${choice.name}`}
                    class={`${toneOf(choice.hue)} ${micros > cursor ? 'later' : ''}`}
                    d={`M${x(micros)} ${y(below)}V${y(below + count)}H${x(micros + stepMicros)}V${y(below)}z`}
                  />
                )
              }),
            )}
          </g>
        )}
      </Plot>
    </>
  )
}

/** A few round times that enclose the interval. */
function timeTicks(fromMicros: number, toMicros: number): number[] {
  const step = roundStep(Math.max(1, toMicros - fromMicros) / 4)
  const first = Math.floor(fromMicros / step)
  const length = Math.max(2, Math.ceil(toMicros / step) - first + 1)
  return Array.from({ length }, (_, i) => (first + i) * step)
}
