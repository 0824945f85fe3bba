import type { NodeId } from '@quorate/protocol-api'
import { useState } from 'preact/hooks'
import type { Line, Point, RingGeometry } from './ring-geometry.ts'

/** Lets the user drag a line across the ring, which partitions the network along it. */
export function CutGesture({
  order,
  geometry,
  onCut,
}: {
  readonly order: readonly NodeId[]
  readonly geometry: RingGeometry
  readonly onCut: (sides: readonly (readonly NodeId[])[]) => void
}) {
  const [line, setLine] = useState<Line | undefined>(undefined)
  const pointOf = (event: PointerEvent): Point => {
    const box = (event.currentTarget as Element).getBoundingClientRect()
    return {
      x: event.clientX - box.left - box.width / 2,
      y: event.clientY - box.top - box.height / 2,
    }
  }
  return (
    <div
      class="draw-cut"
      onPointerDown={(event) => {
        event.currentTarget.setPointerCapture(event.pointerId)
        const from = pointOf(event)
        setLine({ from, to: from })
      }}
      onPointerMove={(event) => {
        if (line) setLine({ from: line.from, to: pointOf(event) })
      }}
      onPointerUp={() => {
        const sides = line && sidesOf(line, order, geometry)
        setLine(undefined)
        if (sides) onCut(sides)
      }}
      onPointerCancel={() => setLine(undefined)}
    >
      {line && (
        <svg aria-hidden="true" class="lines">
          <path class="cut drawn" d={`M${line.from.x} ${line.from.y}L${line.to.x} ${line.to.y}`} />
        </svg>
      )}
    </div>
  )
}

/**
 * The nodes on each side of a line; undefined if all are on one side, or if the line is too short to be
 * deliberate.
 */
function sidesOf(
  { from, to }: Line,
  order: readonly NodeId[],
  { positionOf, radius }: RingGeometry,
): readonly (readonly NodeId[])[] | undefined {
  if (Math.hypot(to.x - from.x, to.y - from.y) < radius * 0.6) return undefined
  const isLeft = (node: NodeId) => {
    const { x, y } = positionOf(node)
    return (to.x - from.x) * (y - from.y) - (to.y - from.y) * (x - from.x) > 0
  }
  const left = order.filter(isLeft)
  const right = order.filter((node) => !isLeft(node))
  return left.length > 0 && right.length > 0 ? [left, right] : undefined
}
