import type { MessageSummary, Micros, NodeId } from '@quorate/core/model'
import type {
  RecordedMark,
  RecordedMessage,
  RecordedNodeState,
  Recording,
  RecordingStep,
} from '@quorate/core/recording'
import { lastPlace, placeAt } from '../film-at.ts'
import { toneOf } from '../period-tone.ts'
import { causalPast } from './causal-past.ts'
import type { Inks } from './inks.ts'
import type { Lanes } from './lanes.ts'

/** The inputs for painting the space-time diagram. They do not depend on the cursor, so painted tiles can be kept. */
export interface Plate {
  readonly film: Recording
  readonly lanes: Lanes
  readonly inks: Inks
  /** The steps that show a violation. */
  readonly broken: readonly RecordingStep[]
  /** Where the labels begin. */
  readonly labelX: number
  readonly width: number
  yOf(micros: Micros): number
  microsAt(y: number): Micros
  /** The virtual time that this many pixels represent, outside idle periods. */
  microsIn(pixels: number): Micros
}

/** Shapes up to this many pixels outside a tile can extend into it. */
const reach = 20

/** Paints one horizontal strip of the diagram. */
export function paintTile(
  pen: CanvasRenderingContext2D,
  plate: Plate,
  top: number,
  height: number,
): void {
  const from = plate.microsAt(Math.max(0, top - reach))
  const to = plate.microsAt(top + height + reach)
  pen.save()
  pen.translate(0, -top)
  pen.lineJoin = 'round'
  paintMarkLines(pen, plate, from, to)
  paintCuts(pen, plate, from, to)
  for (let node = 0; node < plate.film.nodes; node += 1) paintLane(pen, plate, node, from, to)
  paintMessages(pen, plate, from, to)
  for (const mark of marksIn(plate.film, from, to)) paintMark(pen, plate, mark)
  pen.restore()
}

/** With more messages in a tile than this, only an even sample is drawn, because they would cover each other. */
const mostMessages = 600

/** Whether `paintChosen` may draw anything between two heights. */
export function showsChosen(
  { film, broken, yOf }: Plate,
  top: number,
  bottom: number,
  chosen: number,
): boolean {
  const last = film.steps[chosen]?.atMicros ?? 0
  let first = last
  for (const place of causalPast(film, chosen))
    first = Math.min(first, (film.messages[place] as RecordedMessage).sentMicros)
  return broken.length > 0 || (yOf(first) < bottom + reach && yOf(last) > top - reach)
}

/** Highlights the chosen step, its causal past, and the steps of a violation. */
export function paintChosen(
  pen: CanvasRenderingContext2D,
  plate: Plate,
  top: number,
  chosen: number,
): void {
  const { film, lanes, inks, yOf } = plate
  pen.translate(0, -top)
  for (const place of causalPast(film, chosen))
    paintMessage(pen, plate, film.messages[place] as RecordedMessage, true, new Map())
  for (const { node, atMicros } of plate.broken) {
    if (node === undefined) continue
    const [x, y] = [lanes.xOf(node), yOf(atMicros)]
    pen.fillStyle = inks.violation
    pen.fillRect(x - 8, y - 8, 16, 16)
    paintLoss(pen, inks.paper, x, y, new Map())
  }
  const { node, atMicros = 0 } = film.steps[chosen] ?? {}
  if (node === undefined) return
  pen.strokeStyle = inks.ink
  pen.lineWidth = 1.5
  pen.beginPath()
  pen.arc(lanes.xOf(node), yOf(atMicros), 12.5, 0, 2 * Math.PI)
  pen.stroke()
}

function marksIn({ marks }: Recording, from: Micros, to: Micros): readonly RecordedMark[] {
  const first = lastPlace(marks.length, (at) => (marks[at] as RecordedMark).atMicros < from) + 1
  return marks.slice(first, placeAt(marks, to) + 1)
}

function paintMarkLines(pen: CanvasRenderingContext2D, plate: Plate, from: Micros, to: Micros) {
  const { lanes, inks, labelX, yOf } = plate
  pen.strokeStyle = inks.rule
  pen.lineWidth = 1
  for (const { node, atMicros } of marksIn(plate.film, from, to)) {
    const y = Math.round(yOf(atMicros)) + 0.5
    pen.beginPath()
    pen.moveTo(node === undefined ? lanes.left : lanes.xOf(node), y)
    pen.lineTo(labelX - 6, y)
    pen.stroke()
  }
}

function paintCuts(pen: CanvasRenderingContext2D, plate: Plate, from: Micros, to: Micros) {
  const { film, lanes, inks, yOf } = plate
  pen.strokeStyle = inks.fault
  pen.lineWidth = 1.5
  pen.setLineDash([6, 4])
  for (const fault of film.faults) {
    const { sides, atMicros, endMicros = film.toMicros } = fault
    if (sides.length < 2 || atMicros > to || endMicros < from) continue
    for (const x of lanes.cutsOf(fault)) {
      pen.beginPath()
      pen.moveTo(x, yOf(atMicros))
      pen.lineTo(x, yOf(endMicros))
      pen.stroke()
    }
  }
  pen.setLineDash([])
}

const laneWidths = { leads: 6, decided: 4, follows: 1.5, stands: 3.5 } as const

function paintLane(
  pen: CanvasRenderingContext2D,
  { film, lanes, inks, yOf }: Plate,
  node: NodeId,
  from: Micros,
  to: Micros,
) {
  const glances = film.glances[node] ?? []
  const x = lanes.xOf(node)
  for (let place = Math.max(0, placeAt(glances, from)); place < glances.length; place += 1) {
    const { atMicros, condition, glance } = glances[place] as RecordedNodeState
    if (atMicros > to) break
    const end = glances[place + 1]?.atMicros ?? film.toMicros
    const standing = glance?.standing ?? 'follows'
    const isDown = condition === 'down'
    pen.strokeStyle = isDown ? inks.fault : inks[toneOf(glance?.period)]
    pen.lineWidth = isDown ? 1.5 : laneWidths[standing]
    if (isDown) pen.setLineDash([1.5, 5])
    else if (condition === 'paused') pen.setLineDash([8, 6])
    else if (standing === 'stands') pen.setLineDash([4, 3])
    pen.beginPath()
    pen.moveTo(x, yOf(atMicros))
    pen.lineTo(x, yOf(end))
    pen.stroke()
    pen.setLineDash([])
  }
}

const strengths: { readonly [sense in MessageSummary['sense']]: number } = {
  beat: 0.6,
  carries: 0.85,
  answers: 0.4,
  asks: 0.75,
  gives: 0.75,
}

function paintMessages(pen: CanvasRenderingContext2D, plate: Plate, from: Micros, to: Micros) {
  const seen = plate.film.messages.filter(
    ({ sentMicros, arrivesMicros }) => sentMicros <= to && arrivesMicros >= from,
  )
  const every = Math.ceil(seen.length / mostMessages)
  const crossed = new Map<number, number>()
  for (let place = 0; place < seen.length; place += every)
    paintMessage(pen, plate, seen[place] as RecordedMessage, false, crossed)
}

function paintMessage(
  pen: CanvasRenderingContext2D,
  plate: Plate,
  message: RecordedMessage,
  isStrong: boolean,
  crossed: Map<number, number>,
) {
  const { lanes, inks, yOf, film } = plate
  const { from, to, glance, lost } = message
  const [x0, y0] = [lanes.xOf(from), yOf(message.sentMicros)]
  const [x1, y1] = [lanes.xOf(to), yOf(message.arrivesMicros)]
  const length = Math.hypot(x1 - x0, y1 - y0) || 1
  const wall = lost === 'cut' ? wallOf(plate, message) : undefined
  const share =
    wall !== undefined ? (wall - x0) / (x1 - x0) : lost === 'loss' ? 0.5 : 1 - 5 / length
  const [x, y] = [x0 + (x1 - x0) * share, y0 + (y1 - y0) * share]
  const isCrowded = film.nodes > 20 && !isStrong
  pen.strokeStyle = inks[toneOf(glance.period)]
  pen.fillStyle = pen.strokeStyle
  pen.globalAlpha = isStrong ? 1 : strengths[glance.sense] * (isCrowded ? 0.4 : 1)
  pen.lineWidth = isStrong ? 2.25 : 1.1
  pen.beginPath()
  pen.moveTo(x0, y0)
  pen.lineTo(x, y)
  pen.stroke()
  if (lost === undefined && !isCrowded) {
    pen.translate(x, y)
    pen.rotate(Math.atan2(y1 - y0, x1 - x0))
    paintHead(pen, glance.sense, inks.paper)
    pen.rotate(-Math.atan2(y1 - y0, x1 - x0))
    pen.translate(-x, -y)
  }
  pen.globalAlpha = 1
  if (lost !== undefined) paintLoss(pen, inks.fault, x, y, crossed)
}

function wallOf({ film, lanes }: Plate, { from, to, sentMicros }: RecordedMessage) {
  for (const fault of film.faults) {
    const { atMicros, endMicros = film.toMicros, sides } = fault
    if (sides.length < 2 || sentMicros > endMicros) continue
    if (atMicros - sentMicros > 1_000_000) continue
    const wall = lanes.cutBetween(fault, from, to)
    if (wall !== undefined) return wall
  }
  return undefined
}

/** A cross where a message was lost; one for all that are lost close together. */
export function paintLoss(
  pen: CanvasRenderingContext2D,
  ink: string,
  x: number,
  y: number,
  crossed: Map<number, number>,
) {
  const latest = crossed.get(x)
  if (latest !== undefined && Math.abs(latest - y) < 5) return
  crossed.set(x, y)
  pen.strokeStyle = ink
  pen.lineWidth = 1.5
  pen.beginPath()
  pen.moveTo(x - 3.5, y - 3.5)
  pen.lineTo(x + 3.5, y + 3.5)
  pen.moveTo(x + 3.5, y - 3.5)
  pen.lineTo(x - 3.5, y + 3.5)
  pen.stroke()
}

/** The head of a message, its tip at 0, 0. Its shape says what kind it is. */
export function paintHead(
  pen: CanvasRenderingContext2D,
  sense: MessageSummary['sense'],
  paper: string,
) {
  pen.beginPath()
  if (sense === 'answers') {
    pen.moveTo(-5.5, -3.2)
    pen.lineTo(0, 0)
    pen.lineTo(-5.5, 3.2)
    pen.stroke()
    return
  }
  if (sense === 'asks' || sense === 'gives') {
    pen.moveTo(0, 0)
    pen.lineTo(-4.5, -3.2)
    pen.lineTo(-9, 0)
    pen.lineTo(-4.5, 3.2)
    pen.closePath()
    if (sense === 'asks') {
      const ink = pen.fillStyle
      pen.fillStyle = paper
      pen.fill()
      pen.fillStyle = ink
      pen.stroke()
    } else pen.fill()
    return
  }
  pen.moveTo(0, 0)
  pen.lineTo(-8, -3.3)
  pen.lineTo(-8, 3.3)
  pen.closePath()
  if (sense === 'carries') pen.rect(-14, -2.4, 4.6, 4.8)
  pen.fill()
}

function paintMark(pen: CanvasRenderingContext2D, plate: Plate, mark: RecordedMark) {
  const { lanes, inks, yOf } = plate
  const { node, kind, atMicros, period } = mark
  if (node === undefined) return
  const [x, y] = [lanes.xOf(node), yOf(atMicros)]
  const ink = inks[toneOf(period)]
  pen.fillStyle = ink
  pen.strokeStyle = ink
  pen.lineWidth = 2
  pen.beginPath()
  switch (kind) {
    case 'elected':
    case 'decided':
      pen.arc(x, y, 7.5, 0, 2 * Math.PI)
      pen.fill()
      break
    case 'stands':
      pen.arc(x, y, 6.5, 0, 2 * Math.PI)
      pen.fillStyle = inks.paper
      pen.fill()
      pen.setLineDash([3, 2.2])
      pen.stroke()
      pen.setLineDash([])
      break
    case 'committed':
    case 'block':
      pen.rect(x - 4.5, y - 4.5, 9, 9)
      pen.fill()
      break
    case 'client':
      pen.fillStyle = inks.ink
      pen.moveTo(x - 4, y)
      pen.lineTo(x - 12, y - 6)
      pen.lineTo(x - 14, y)
      pen.closePath()
      pen.fill()
  }
}
