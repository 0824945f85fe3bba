import type { Outcome } from '@quorate/core/recording'
import { useLayoutEffect, useRef } from 'preact/hooks'
import Plot from 'uplot'
import 'uplot/dist/uPlot.min.css'
import { latestAt } from '../families/playback.ts'
import { titleOf } from '../page/scenario/sentence.tsx'
import type { Palette } from '../ui/palette.ts'
import { usePalette } from '../ui/palette.ts'
import { toneOf } from '../ui/period-tone.ts'
import { useSize } from '../ui/use-size.ts'
import type { Column } from './comparison.ts'

/** The lines differ in more than colour. */
const dashes = [[], [7, 3], [2, 2], [9, 3, 2, 3]]

/** The decisions of each run over time. A flat stretch is an outage. */
export function Growth({ columns }: { readonly columns: readonly Column[] }) {
  const frame = useRef<HTMLDivElement>(null)
  const size = useSize(frame)
  const palette = usePalette()
  const growths = columns.map(({ run }) => run.outcome.value?.growth ?? [])
  useLayoutEffect(() => {
    if (!frame.current || size.width === 0) return undefined
    const plot = new Plot(
      { ...size, ...optionsOf(growths.length, palette) },
      dataOf(growths),
      frame.current,
    )
    return () => plot.destroy()
  })
  return (
    <section class="growth" aria-labelledby="growth-title">
      <div class="heading">
        <h2 id="growth-title">Decisions so far</h2>
        {columns.map(({ protocol, run }, index) => (
          <p key={run} class={`key ${toneOf(index + 1)}`}>
            <svg aria-hidden="true" width="22" height="8">
              <path d="M0 4h22" stroke-dasharray={dashes[index]?.join(' ')} />
            </svg>{' '}
            {titleOf(protocol)}
          </p>
        ))}
      </div>
      <div
        class="plot"
        ref={frame}
        role="img"
        aria-label="Decisions over time. The table has the totals."
      />
    </section>
  )
}

function dataOf(growths: readonly Outcome['growth'][]): Plot.AlignedData {
  const times = [...new Set(growths.flat().map(({ atMicros }) => atMicros))].sort(
    (one, other) => one - other,
  )
  return [
    times.map((micros) => micros / 1e6),
    ...growths.map((growth) => times.map((micros) => latestAt(growth, micros)?.decisions ?? null)),
  ]
}

function optionsOf(lines: number, palette: Palette): Omit<Plot.Options, 'width' | 'height'> {
  const axis = {
    stroke: palette['ink-3'],
    ticks: { show: false },
    grid: { stroke: palette.rule, width: 1 },
  }
  const paths = Plot.paths.stepped?.({ align: 1 })
  return {
    legend: { show: false },
    cursor: { show: false },
    scales: { x: { time: false } },
    axes: [
      {
        ...axis,
        size: 22,
        grid: { show: false },
        values: (_, times) => times.map((time) => `${time} s`),
      },
      { ...axis, size: 40 },
    ],
    series: [
      {},
      ...dashes.slice(0, lines).map((dash, index) => ({
        stroke: palette[toneOf(index + 1)],
        width: 2,
        dash: dash.map((length) => length * devicePixelRatio),
        points: { show: false },
        ...(paths && { paths }),
      })),
    ],
  }
}
