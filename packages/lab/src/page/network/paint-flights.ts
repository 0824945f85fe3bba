import type { RecordedMessage } from '@quorate/lab-recorder'
import type { Player } from '../../state/player.ts'
import type { Palette } from '../../ui/palette.ts'
import { toneOf } from '../../ui/period-tone.ts'
import { paintHead } from '../space-time/paint-head.ts'
import { paintLoss } from '../space-time/paint-tile.ts'
import {
  crossing,
  cutLines,
  type Line,
  messageWay,
  type Point,
  type RingGeometry,
} from './ring-geometry.ts'

/** With more messages than this, they are drawn as dots and cannot be selected. */
export const maxArrows = 100
/** With more messages than this, only an even sample is drawn. */
const maxDots = 1_000
/** With more messages than this, their remaining paths are not drawn. */
const maxWays = 12

/** Draws the messages in flight, with the ring centred on the origin. */
export function paintFlights(
  ctx: CanvasRenderingContext2D,
  player: Player,
  geometry: RingGeometry,
  palette: Palette,
): void {
  const { messages, nodes } = player.recording.value
  const flying = player.inFlight.value
  const cuts = cutLines(player.sides.value, geometry)
  const every = Math.ceil(flying.length / maxDots)
  for (const index of flying) {
    if (index % every !== 0) continue
    const message = messages[index] as RecordedMessage
    const { way, at, turn, isLost } = flightOf(message, player.shownMicros.value, cuts, geometry)
    const ink = palette[toneOf(message.summary.period)]
    ctx.fillStyle = isLost ? palette.fault : ink
    if (flying.length > maxArrows || nodes > 20) {
      ctx.fillRect(at.x - 1.5, at.y - 1.5, 3, 3)
      continue
    }
    ctx.save()
    if (!isLost && flying.length <= maxWays) paintLine(ctx, way.to, at, palette.lane, [1.5, 4])
    paintLine(ctx, way.from, at, ink, [])
    if (isLost) paintLoss(ctx, palette.fault, at.x, at.y, new Map())
    else {
      ctx.translate(at.x, at.y)
      ctx.rotate(turn)
      ctx.scale(1.4, 1.4)
      paintHead(ctx, message.summary.kind, palette.paper)
    }
    ctx.restore()
  }
}

function paintLine(
  ctx: CanvasRenderingContext2D,
  from: Point,
  to: Point,
  ink: string,
  dash: number[],
): void {
  ctx.strokeStyle = ink
  ctx.setLineDash(dash)
  ctx.beginPath()
  ctx.moveTo(from.x, from.y)
  ctx.lineTo(to.x, to.y)
  ctx.stroke()
}

/** The current position of a message, and whether it has been lost by now. */
export function flightOf(
  { from, to, sentMicros, arrivesMicros, lost }: RecordedMessage,
  now: number,
  cuts: readonly Line[],
  { positionOf, nodeRadius }: RingGeometry,
) {
  const way = messageWay(positionOf(from), positionOf(to), nodeRadius + 9)
  const share = Math.min(1, (now - sentMicros) / Math.max(1, arrivesMicros - sentMicros))
  const wall = cuts.map((cut) => crossing(way.from, way.to, cut)).find((cut) => cut !== undefined)
  const end = lost === undefined || lost === 'down' ? 1 : (wall ?? 0.5)
  const done = Math.min(share, end)
  const at = {
    x: way.from.x + (way.to.x - way.from.x) * done,
    y: way.from.y + (way.to.y - way.from.y) * done,
  }
  const turn = Math.atan2(way.to.y - way.from.y, way.to.x - way.from.x)
  return { way, at, turn, isLost: lost !== undefined && share >= end }
}
