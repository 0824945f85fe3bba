import type { ClientMessage } from '@quorate/lab-recorder/field-recording'
import { fitted } from '@quorate/primitives/shortened-text'
import type { Micros } from '@quorate/protocol-api'
import type { DiagramLayout } from './diagram-layout.ts'
import { paintHead } from './paint-head.ts'

/** A recording has no time for the start of a request, so a request is drawn from this many pixels above its arrival. */
const slant = 9
const letterWidth = 6.2

/** Paints the clients' lanes, requests and replies between two times. */
export function paintClients(
  ctx: CanvasRenderingContext2D,
  layout: DiagramLayout,
  from: Micros,
  to: Micros,
): void {
  const { recording, lanes, palette, yOf } = layout
  ctx.strokeStyle = palette.lane
  ctx.lineWidth = 1
  for (const { x } of lanes.clients) {
    ctx.beginPath()
    ctx.moveTo(x, yOf(Math.max(from, recording.fromMicros)))
    ctx.lineTo(x, yOf(Math.min(to, recording.toMicros)) + slant)
    ctx.stroke()
  }
  for (const message of recording.fields?.clientMessages ?? []) {
    const { atMicros, arrival } = message
    if (atMicros <= to && (arrival?.atMicros ?? atMicros) >= Math.max(from, recording.fromMicros))
      paintClientMessage(ctx, layout, message, false)
  }
}

/** Paints a request or a reply as an arrow with its text. A reply that does not arrive is dashed. */
export function paintClientMessage(
  ctx: CanvasRenderingContext2D,
  { lanes, palette, yOf }: DiagramLayout,
  { kind, client, node, text, atMicros, arrival }: ClientMessage,
  isHighlighted: boolean,
): void {
  const isRequest = kind === 'request'
  const y = yOf(atMicros)
  const atNode = { x: lanes.xOf(node), y }
  const atClient = {
    x: lanes.xOfClient(client),
    y: isRequest ? y - slant : Math.max(y + slant, yOf(arrival?.atMicros ?? atMicros)),
  }
  const [start, end] = isRequest ? [atClient, atNode] : [atNode, atClient]
  const length = Math.hypot(end.x - start.x, end.y - start.y)
  ctx.save()
  ctx.strokeStyle = isHighlighted ? palette.ink : palette['ink-3']
  ctx.fillStyle = ctx.strokeStyle
  ctx.lineWidth = isHighlighted ? 1.5 : 1
  ctx.translate(end.x, end.y)
  ctx.rotate(Math.atan2(end.y - start.y, end.x - start.x))
  if (!isRequest && !arrival) ctx.setLineDash([4, 3])
  ctx.beginPath()
  ctx.moveTo(-length, 0)
  ctx.lineTo(-2, 0)
  ctx.stroke()
  ctx.setLineDash([])
  ctx.translate(-2, 0)
  paintHead(ctx, isRequest ? 'heartbeat' : 'response', palette.paper)
  ctx.restore()
  const maxLength = Math.floor((atClient.x - lanes.left - 8) / letterWidth)
  const label = fitted(text, maxLength)
  const labelY = atClient.y + (isRequest ? -3 : 12)
  ctx.save()
  ctx.font = '11px system-ui, sans-serif'
  ctx.textAlign = 'right'
  ctx.strokeStyle = palette.paper
  ctx.lineWidth = 4
  ctx.lineJoin = 'round'
  ctx.strokeText(label, atClient.x - 5, labelY)
  ctx.fillStyle = isHighlighted ? palette.ink : palette['ink-2']
  ctx.fillText(label, atClient.x - 5, labelY)
  ctx.restore()
}
