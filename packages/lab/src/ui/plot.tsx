import type { ComponentChildren } from 'preact'
import { useRef } from 'preact/hooks'
import { useSize } from './use-size.ts'
import './plot.css'

export interface Axis {
  readonly title: string
  /** In rising order. The first and the last are the ends of the axis. */
  readonly ticks: readonly number[]
  readonly text?: (value: number) => string
  readonly isLogarithmic?: boolean
}

/** From values to pixels. Values beyond an axis are drawn at its end. */
interface Scales {
  x(value: number): number
  y(value: number): number
  /** The path of a line through these points. */
  line(points: readonly (readonly [x: number, y: number])[]): string
}

interface PlotProps {
  /** What the plot shows, for screen readers. */
  readonly label: string
  readonly x: Axis
  readonly y: Axis
  readonly height?: number
  readonly children: (scales: Scales) => ComponentChildren
}

/** Two axes, drawn at the figure's true width so that the text keeps its size on a phone. */
export function Plot({ label, x, y, height = 260, children }: PlotProps) {
  const element = useRef<HTMLDivElement>(null)
  const { width } = useSize(element)
  // An axis without a title needs less room.
  const margin = { left: 62, right: 16, top: y.title ? 30 : 8, bottom: x.title ? 42 : 22 }
  const [right, bottom] = [width - margin.right, height - margin.bottom]
  const scales: Scales = {
    x: scaleOf(x, margin.left, right),
    y: scaleOf(y, bottom, margin.top),
    line: (points) =>
      points
        .map(([a, b], i) => `${i ? 'L' : 'M'}${scales.x(a).toFixed(1)} ${scales.y(b).toFixed(1)}`)
        .join(''),
  }
  return (
    <div ref={element} class="plot">
      <svg role="img" aria-label={label} width={width} height={height}>
        <text class="axis-title" y={12}>
          {y.title}
        </text>
        {y.ticks.map((tick) => (
          <g key={tick}>
            <path class="grid" d={`M${margin.left} ${scales.y(tick)}H${right}`} />
            <text x={margin.left - 8} y={scales.y(tick) + 4} text-anchor="end">
              {(y.text ?? String)(tick)}
            </text>
          </g>
        ))}
        {x.ticks.map((tick) => (
          <text key={tick} x={scales.x(tick)} y={bottom + 18} text-anchor="middle">
            {(x.text ?? String)(tick)}
          </text>
        ))}
        <text class="axis-title" x={right} y={height - 4} text-anchor="end">
          {x.title}
        </text>
        {width > 0 && children(scales)}
      </svg>
    </div>
  )
}

function scaleOf({ ticks, isLogarithmic }: Axis, from: number, to: number) {
  const warp = isLogarithmic ? Math.log : Number
  const [low, high] = [warp(ticks[0] ?? 0), warp(ticks.at(-1) ?? 1)]
  return (value: number) =>
    from + (to - from) * Math.min(1, Math.max(0, (warp(value) - low) / (high - low)))
}

/** Up to six round values from 0 to at least `max`. */
export function roundTicks(max: number): number[] {
  const power = 10 ** Math.floor(Math.log10(max / 5))
  const step = power * ([1, 2, 5].find((factor) => 5 * factor * power >= max) ?? 10)
  return Array.from({ length: Math.ceil(max / step) + 1 }, (_, i) =>
    Number((i * step).toPrecision(12)),
  )
}
