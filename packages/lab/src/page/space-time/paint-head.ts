import type { MessageSummary } from '@quorate/protocol-api'

/** Paints an arrowhead with its tip at the origin. Its shape shows the kind of message. */
export function paintHead(
  ctx: CanvasRenderingContext2D,
  kind: MessageSummary['kind'],
  paper: string,
) {
  ctx.beginPath()
  if (kind === 'response') {
    ctx.moveTo(-5.5, -3.2)
    ctx.lineTo(0, 0)
    ctx.lineTo(-5.5, 3.2)
    ctx.stroke()
    return
  }
  if (kind === 'request' || kind === 'vote') {
    ctx.moveTo(0, 0)
    ctx.lineTo(-4.5, -3.2)
    ctx.lineTo(-9, 0)
    ctx.lineTo(-4.5, 3.2)
    ctx.closePath()
    if (kind === 'request') {
      const ink = ctx.fillStyle
      ctx.fillStyle = paper
      ctx.fill()
      ctx.fillStyle = ink
      ctx.stroke()
    } else ctx.fill()
    return
  }
  ctx.moveTo(0, 0)
  ctx.lineTo(-8, -3.3)
  ctx.lineTo(-8, 3.3)
  ctx.closePath()
  if (kind === 'data') ctx.rect(-14, -2.4, 4.6, 4.8)
  ctx.fill()
}
