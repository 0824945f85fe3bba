import type { RecordedMessage } from '@quorate/core/recording'
import { toneOf } from '../period-tone.ts'
import type { Player } from '../player.ts'
import type { Inks } from '../time/inks.ts'
import { paintHead, paintLoss } from '../time/paint-tile.ts'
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
  pen: CanvasRenderingContext2D,
  player: Player,
  geometry: RingGeometry,
  inks: Inks,
): void {
  const { messages, nodes } = player.film.value
  const flying = player.inFlight.value
  const cuts = cutLines(player.sides.value, geometry)
  const every = Math.ceil(flying.length / maxDots)
  for (const place of flying) {
    if (place % every !== 0) continue
    const message = messages[place] as RecordedMessage
    const { way, at, turn, isLost } = flightOf(message, player.shownMicros.value, cuts, geometry)
    const ink = inks[toneOf(message.glance.period)]
    pen.fillStyle = isLost ? inks.fault : ink
    if (flying.length > maxArrows || nodes > 20) {
      pen.fillRect(at.x - 1.5, at.y - 1.5, 3, 3)
      continue
    }
    pen.save()
    if (!isLost && flying.length <= maxWays) paintLine(pen, way.to, at, inks.lane, [1.5, 4])
    paintLine(pen, way.from, at, ink, [])
    if (isLost) paintLoss(pen, inks.fault, at.x, at.y, new Map())
    else {
      pen.translate(at.x, at.y)
      pen.rotate(turn)
      pen.scale(1.4, 1.4)
      paintHead(pen, message.glance.sense, inks.paper)
    }
    pen.restore()
  }
}

function paintLine(
  pen: CanvasRenderingContext2D,
  from: Point,
  to: Point,
  ink: string,
  dash: number[],
): void {
  pen.strokeStyle = ink
  pen.setLineDash(dash)
  pen.beginPath()
  pen.moveTo(from.x, from.y)
  pen.lineTo(to.x, to.y)
  pen.stroke()
}

/** The current position of a message, and whether it has been lost by now. */
export function flightOf(
  { from, to, sentMicros, arrivesMicros, lost }: RecordedMessage,
  now: number,
  cuts: readonly Line[],
  { placeOf, nodeRadius }: RingGeometry,
) {
  const way = messageWay(placeOf(from), placeOf(to), nodeRadius + 9)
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
