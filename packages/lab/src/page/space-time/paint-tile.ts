import type {
  RecordedMark,
  RecordedMessage,
  RecordedNodeState,
  Recording,
} from '@quorate/lab-recorder'
import type { Micros, NodeId } from '@quorate/protocol-api'
import { toneOf } from '../../ui/period-tone.ts'
import { indexAt, lastIndexWhere } from '../../ui/recording-at.ts'
import { causalPast } from './causal-past.ts'
import type { DiagramLayout } from './diagram-layout.ts'
import { paintClientMessage, paintClients } from './paint-clients.ts'
import { paintHead } from './paint-head.ts'

/** Shapes up to this many pixels outside a tile can extend into it. */
const tileMargin = 26

/** Paints one horizontal strip of the diagram. */
export function paintTile(
  ctx: CanvasRenderingContext2D,
  layout: DiagramLayout,
  top: number,
  height: number,
): void {
  const from = layout.microsAt(Math.max(0, top - tileMargin))
  const to = layout.microsAt(top + height + tileMargin)
  ctx.save()
  ctx.translate(0, -top)
  ctx.lineJoin = 'round'
  paintMarkLines(ctx, layout, from, to)
  paintPartitions(ctx, layout, from, to)
  for (let node = 0; node < layout.recording.nodes; node += 1)
    paintLane(ctx, layout, node, from, to)
  paintMessages(ctx, layout, from, to)
  paintClients(ctx, layout, from, to)
  for (const mark of marksIn(layout.recording, from, to)) paintMark(ctx, layout, mark)
  ctx.restore()
}

/** With more messages in a tile than this, only an even sample is drawn, because they would cover each other. */
const maxMessages = 600

/** Whether `paintSelection` may draw anything between two heights. */
export function showsSelection(
  { recording, broken, yOf }: DiagramLayout,
  top: number,
  bottom: number,
  selected: number,
): boolean {
  const last = recording.steps[selected]?.atMicros ?? 0
  let first = last
  for (const index of causalPast(recording, selected))
    first = Math.min(first, (recording.messages[index] as RecordedMessage).sentMicros)
  for (const { atMicros } of clientMessagesOf(recording, selected))
    first = Math.min(first, atMicros)
  return broken.length > 0 || (yOf(first) < bottom + tileMargin && yOf(last) > top - tileMargin)
}

/** Highlights the selected step, its causal past, and the steps of a violation. */
export function paintSelection(
  ctx: CanvasRenderingContext2D,
  layout: DiagramLayout,
  top: number,
  selected: number,
): void {
  const { recording, palette, yOf } = layout
  ctx.translate(0, -top)
  for (const index of causalPast(recording, selected))
    paintMessage(ctx, layout, recording.messages[index] as RecordedMessage, true, new Map())
  for (const message of clientMessagesOf(recording, selected))
    paintClientMessage(ctx, layout, message, true)
  for (const step of layout.broken) {
    const [x, y] = [xOfStep(layout, recording.steps.indexOf(step)), yOf(step.atMicros)]
    if (x === undefined) continue
    ctx.fillStyle = palette.violation
    ctx.fillRect(x - 8, y - 8, 16, 16)
    paintLoss(ctx, palette.paper, x, y, new Map())
  }
  const x = xOfStep(layout, selected)
  if (x === undefined) return
  ctx.strokeStyle = palette.ink
  ctx.lineWidth = 1.5
  ctx.beginPath()
  ctx.arc(x, yOf(recording.steps[selected]?.atMicros ?? 0), 12.5, 0, 2 * Math.PI)
  ctx.stroke()
}

/** The requests and replies that are sent or received in a step. */
function clientMessagesOf({ fields }: Recording, index: number) {
  const all = fields?.clientMessages ?? []
  return all.filter(({ step, arrival }) => step === index || arrival?.step === index)
}

/** The x of the lane in which a step happens; undefined for an event of the network. */
function xOfStep({ recording, lanes }: DiagramLayout, index: number): number | undefined {
  const reply = clientMessagesOf(recording, index).find(({ step }) => step !== index)
  const node = recording.steps[index]?.node
  if (reply) return lanes.xOfClient(reply.client)
  return node === undefined ? undefined : lanes.xOf(node)
}

function marksIn({ marks }: Recording, from: Micros, to: Micros): readonly RecordedMark[] {
  const first =
    lastIndexWhere(marks.length, (at) => (marks[at] as RecordedMark).atMicros < from) + 1
  return marks.slice(first, indexAt(marks, to) + 1)
}

function paintMarkLines(
  ctx: CanvasRenderingContext2D,
  layout: DiagramLayout,
  from: Micros,
  to: Micros,
) {
  const { lanes, palette, labelX, yOf } = layout
  ctx.strokeStyle = palette.rule
  ctx.lineWidth = 1
  for (const { kind, node, atMicros } of marksIn(layout.recording, from, to)) {
    if (kind === 'client' && lanes.clients.length > 0) continue
    const y = Math.round(yOf(atMicros)) + 0.5
    ctx.beginPath()
    ctx.moveTo(node === undefined ? lanes.left : lanes.xOf(node), y)
    ctx.lineTo(labelX - 6, y)
    ctx.stroke()
  }
}

function paintPartitions(
  ctx: CanvasRenderingContext2D,
  layout: DiagramLayout,
  from: Micros,
  to: Micros,
) {
  const { recording, lanes, palette, yOf } = layout
  ctx.strokeStyle = palette.fault
  ctx.lineWidth = 1.5
  ctx.setLineDash([6, 4])
  for (const fault of recording.faults) {
    const { sides, atMicros, endMicros = recording.toMicros } = fault
    if (sides.length < 2 || atMicros > to || endMicros < from) continue
    for (const x of lanes.cutsOf(fault)) {
      ctx.beginPath()
      ctx.moveTo(x, yOf(atMicros))
      ctx.lineTo(x, yOf(endMicros))
      ctx.stroke()
    }
  }
  ctx.setLineDash([])
}

const laneWidths = { leader: 6, decided: 4, follower: 1.5, candidate: 3.5 } as const

function paintLane(
  ctx: CanvasRenderingContext2D,
  { recording, lanes, palette, yOf }: DiagramLayout,
  node: NodeId,
  from: Micros,
  to: Micros,
) {
  const nodeStates = recording.nodeStates[node] ?? []
  const x = lanes.xOf(node)
  for (let index = Math.max(0, indexAt(nodeStates, from)); index < nodeStates.length; index += 1) {
    const { atMicros, condition, summary } = nodeStates[index] as RecordedNodeState
    if (atMicros > to) break
    const end = nodeStates[index + 1]?.atMicros ?? recording.toMicros
    const status = summary?.status ?? 'follower'
    const isDown = condition === 'down'
    ctx.strokeStyle = isDown ? palette.fault : palette[toneOf(summary?.period)]
    ctx.lineWidth = isDown ? 1.5 : laneWidths[status]
    if (isDown) ctx.setLineDash([1.5, 5])
    else if (condition === 'paused') ctx.setLineDash([8, 6])
    else if (status === 'candidate') ctx.setLineDash([4, 3])
    ctx.beginPath()
    ctx.moveTo(x, yOf(atMicros))
    ctx.lineTo(x, yOf(end))
    ctx.stroke()
    ctx.setLineDash([])
  }
}

const opacities = {
  heartbeat: 0.6,
  data: 0.85,
  response: 0.4,
  request: 0.75,
  vote: 0.75,
}

function paintMessages(
  ctx: CanvasRenderingContext2D,
  layout: DiagramLayout,
  from: Micros,
  to: Micros,
) {
  const visible = layout.recording.messages.filter(
    ({ sentMicros, arrivesMicros }) => sentMicros <= to && arrivesMicros >= from,
  )
  const stride = Math.ceil(visible.length / maxMessages)
  const lastCrossY = new Map<number, number>()
  for (let index = 0; index < visible.length; index += stride)
    paintMessage(ctx, layout, visible[index] as RecordedMessage, false, lastCrossY)
}

function paintMessage(
  ctx: CanvasRenderingContext2D,
  layout: DiagramLayout,
  message: RecordedMessage,
  isHighlighted: boolean,
  lastCrossY: Map<number, number>,
) {
  const { lanes, palette, yOf, recording } = layout
  const { from, to, summary, lost } = message
  const [x0, y0] = [lanes.xOf(from), yOf(message.sentMicros)]
  const [x1, y1] = [lanes.xOf(to), yOf(message.arrivesMicros)]
  const length = Math.hypot(x1 - x0, y1 - y0) || 1
  const partitionX = lost === 'cut' ? partitionXOf(layout, message) : undefined
  const share =
    partitionX !== undefined
      ? (partitionX - x0) / (x1 - x0)
      : lost === 'loss'
        ? 0.5
        : 1 - 5 / length
  const [x, y] = [x0 + (x1 - x0) * share, y0 + (y1 - y0) * share]
  const isCrowded = recording.nodes > 20 && !isHighlighted
  ctx.strokeStyle = palette[toneOf(summary.period)]
  ctx.fillStyle = ctx.strokeStyle
  ctx.globalAlpha = isHighlighted ? 1 : opacities[summary.kind ?? 'data'] * (isCrowded ? 0.4 : 1)
  ctx.lineWidth = isHighlighted ? 2.25 : 1.1
  ctx.beginPath()
  ctx.moveTo(x0, y0)
  ctx.lineTo(x, y)
  ctx.stroke()
  if (lost === undefined && !isCrowded) {
    ctx.translate(x, y)
    ctx.rotate(Math.atan2(y1 - y0, x1 - x0))
    paintHead(ctx, summary.kind, palette.paper)
    ctx.rotate(-Math.atan2(y1 - y0, x1 - x0))
    ctx.translate(-x, -y)
  }
  ctx.globalAlpha = 1
  if (lost !== undefined) paintLoss(ctx, palette.fault, x, y, lastCrossY)
}

function partitionXOf(
  { recording, lanes }: DiagramLayout,
  { from, to, sentMicros }: RecordedMessage,
) {
  for (const fault of recording.faults) {
    const { atMicros, endMicros = recording.toMicros, sides } = fault
    if (sides.length < 2 || sentMicros > endMicros) continue
    if (atMicros - sentMicros > 1_000_000) continue
    const partitionX = lanes.cutBetween(fault, from, to)
    if (partitionX !== undefined) return partitionX
  }
  return undefined
}

/** Paints a cross where a message was lost. Nearby losses share one cross. */
export function paintLoss(
  ctx: CanvasRenderingContext2D,
  ink: string,
  x: number,
  y: number,
  lastCrossY: Map<number, number>,
) {
  const latest = lastCrossY.get(x)
  if (latest !== undefined && Math.abs(latest - y) < 5) return
  lastCrossY.set(x, y)
  ctx.strokeStyle = ink
  ctx.lineWidth = 1.5
  ctx.beginPath()
  ctx.moveTo(x - 3.5, y - 3.5)
  ctx.lineTo(x + 3.5, y + 3.5)
  ctx.moveTo(x + 3.5, y - 3.5)
  ctx.lineTo(x - 3.5, y + 3.5)
  ctx.stroke()
}

function paintMark(ctx: CanvasRenderingContext2D, layout: DiagramLayout, mark: RecordedMark) {
  const { lanes, palette, yOf } = layout
  const { node, kind, atMicros, period } = mark
  // Where clients have lanes, a request has an arrow instead.
  if (node === undefined || (kind === 'client' && lanes.clients.length > 0)) return
  const [x, y] = [lanes.xOf(node), yOf(atMicros)]
  const ink = palette[toneOf(period)]
  ctx.fillStyle = ink
  ctx.strokeStyle = ink
  ctx.lineWidth = 2
  ctx.beginPath()
  switch (kind) {
    case 'elected':
    case 'decided':
      ctx.arc(x, y, 7.5, 0, 2 * Math.PI)
      ctx.fill()
      break
    case 'stands':
      ctx.arc(x, y, 6.5, 0, 2 * Math.PI)
      ctx.fillStyle = palette.paper
      ctx.fill()
      ctx.setLineDash([3, 2.2])
      ctx.stroke()
      ctx.setLineDash([])
      break
    case 'committed':
    case 'block':
      ctx.rect(x - 4.5, y - 4.5, 9, 9)
      ctx.fill()
      break
    case 'client':
      ctx.fillStyle = palette.ink
      ctx.moveTo(x - 4, y)
      ctx.lineTo(x - 12, y - 6)
      ctx.lineTo(x - 14, y)
      ctx.closePath()
      ctx.fill()
  }
}
