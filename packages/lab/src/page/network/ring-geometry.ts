import { maxOf, minOf, type NodeId } from '@quorate/protocol-api'

export interface Point {
  readonly x: number
  readonly y: number
}

/** The positions of the nodes on a ring that is centred on the origin. */
export interface RingGeometry {
  readonly radius: number
  readonly nodeRadius: number
  positionOf(node: NodeId): Point
}

/** Nodes stop growing at this radius, except in a ring that fills the screen. */
const standardNodeRadius = 25
/** The part of the ring that nodes may cover, so that there is room between them. */
const covered = 0.5

export function ringGeometry(order: readonly NodeId[], radius: number): RingGeometry {
  const nodeRadius = Math.min(
    Math.max(standardNodeRadius, radius * 0.15),
    radius * 0.23,
    Math.max(3, (Math.PI * radius * covered) / order.length),
  )
  const points = new Map(order.map((node, turn) => [node, onCircle(turn / order.length, radius)]))
  return { radius, nodeRadius, positionOf: (node) => points.get(node) ?? { x: 0, y: 0 } }
}

/** The height that a label beside a node has before it meets the label of a neighbour. */
export function labelRoom(order: readonly NodeId[], { positionOf }: RingGeometry): number {
  const heights = order.map(positionOf).flatMap(({ x, y }) => (x >= 1 ? y : []))
  return minOf(heights.slice(1).map((y, index) => y - (heights[index] as number)))
}

/** The point on a circle at this fraction of a turn, clockwise from the top. */
function onCircle(turn: number, radius: number): Point {
  const angle = turn * 2 * Math.PI
  return { x: Math.sin(angle) * radius, y: -Math.cos(angle) * radius }
}

export interface Line {
  readonly from: Point
  readonly to: Point
}

/** The lines that separate the sides of a partition: one for each side except the largest. */
export function cutLines(
  sides: readonly (readonly NodeId[])[],
  { radius, positionOf }: RingGeometry,
): Line[] {
  if (sides.length < 2) return []
  const [, ...smaller] = [...sides].sort((one, other) => other.length - one.length)
  const all = sides.flat().map(positionOf)
  return smaller.map((side) => lineBeside(side.map(positionOf), all, radius))
}

/** The line midway between some points of a ring and the others. */
function lineBeside(side: readonly Point[], all: readonly Point[], radius: number): Line {
  const sum = { x: 0, y: 0 }
  for (const { x, y } of side) {
    sum.x += x
    sum.y += y
  }
  const length = Math.hypot(sum.x, sum.y) || 1
  const out = { x: sum.x / length, y: sum.y / length }
  const depth = ({ x, y }: Point) => x * out.x + y * out.y
  const nearest = minOf(side.map(depth))
  const others = all.filter((point) => !side.includes(point)).map(depth)
  const middle = (nearest + maxOf(others)) / 2
  const half = Math.sqrt(Math.max(0, (radius * 1.28) ** 2 - middle ** 2))
  const at = (along: number) => ({
    x: out.x * middle - out.y * along,
    y: out.y * middle + out.x * along,
  })
  return { from: at(-half), to: at(half) }
}

/** Where a segment crosses a line, from 0 to 1; undefined if it does not. */
export function crossing(from: Point, to: Point, line: Line): number | undefined {
  const side = ({ x, y }: Point) =>
    (line.to.x - line.from.x) * (y - line.from.y) - (line.to.y - line.from.y) * (x - line.from.x)
  const before = side(from)
  const after = side(to)
  return before * after < 0 ? before / (before - after) : undefined
}

/** A message's path between the rims of two nodes, offset to the right so that replies do not cover it. */
export function messageWay(from: Point, to: Point, gap: number): Line {
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1
  const along = { x: (to.x - from.x) / length, y: (to.y - from.y) / length }
  const aside = { x: -along.y * 3.5, y: along.x * 3.5 }
  const start = Math.min(gap, length / 2)
  return {
    from: { x: from.x + along.x * start + aside.x, y: from.y + along.y * start + aside.y },
    to: { x: to.x - along.x * start + aside.x, y: to.y - along.y * start + aside.y },
  }
}
