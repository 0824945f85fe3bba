import { effect } from '@preact/signals'
import type { RecordedMessage } from '@quorate/lab-recorder'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { Player } from '../../state/player.ts'
import { usePalette } from '../../ui/palette.ts'
import { useRoving } from '../../ui/use-roving.ts'
import { flightOf, maxArrows, paintFlights } from './paint-flights.ts'
import { cutLines, type RingGeometry } from './ring-geometry.ts'

interface Props {
  readonly player: Player
  readonly geometry: RingGeometry
}

/** The messages in flight at the cursor. They move in every frame, so they are drawn on a canvas. */
export function Messages({ player, geometry }: Props) {
  const canvas = useRef<HTMLCanvasElement>(null)
  const palette = usePalette()
  const width = 2 * geometry.radius + 8
  const pixels = Math.round(width * devicePixelRatio)
  const paint = () => {
    const ctx = canvas.current?.getContext('2d')
    if (!ctx) return
    ctx.reset()
    ctx.setTransform(pixels / width, 0, 0, pixels / width, pixels / 2, pixels / 2)
    paintFlights(ctx, player, geometry, palette)
  }
  useLayoutEffect(() => effect(paint))
  return (
    <>
      <canvas
        ref={canvas}
        class="flights"
        width={pixels}
        height={pixels}
        style={{ width: `${width}px` }}
      />
      {!player.isPlaying.value && !player.leader && player.isTimed.value && (
        <MessageButtons player={player} geometry={geometry} />
      )}
    </>
  )
}

/** A button on each message, which selects it. */
function MessageButtons({ player, geometry }: Props) {
  const buttons = useRef<HTMLDivElement>(null)
  useRoving(buttons, '.grip')
  const cuts = cutLines(player.sides.value, geometry)
  const selection = player.selection.value
  const flying = player.inFlight.value
  return (
    <div ref={buttons} class="grips">
      {flying.length <= maxArrows &&
        flying.map((index, rank) => {
          const message = player.recording.value.messages[index] as RecordedMessage
          if (message.lost === 'cut') return null
          const { at } = flightOf(message, player.shownMicros.value, cuts, geometry)
          const isSelected = selection?.kind === 'message' && selection.message === index
          return (
            <button
              key={rank}
              type="button"
              class="grip"
              title={message.summary.text}
              aria-label={`${message.summary.text}, from ${message.from} to ${message.to}`}
              aria-pressed={isSelected}
              style={{
                translate: `${at.x}px ${at.y}px`,
                zIndex: isSelected ? 0 : maxArrows - rank,
              }}
              onClick={() => {
                player.selection.value = { kind: 'message', message: index }
              }}
            />
          )
        })}
    </div>
  )
}
