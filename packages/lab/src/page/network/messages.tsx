import { effect } from '@preact/signals'
import type { RecordedMessage } from '@quorate/core/recording'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { Player } from '../player.ts'
import { useInks } from '../time/use-inks.ts'
import { useRoving } from '../use-roving.ts'
import { flightOf, maxArrows, paintFlights } from './paint-flights.ts'
import { cutLines, type RingGeometry } from './ring-geometry.ts'

interface Props {
  readonly player: Player
  readonly geometry: RingGeometry
}

/** The messages in flight at the cursor. They move in every frame, so they are drawn on a canvas. */
export function Messages({ player, geometry }: Props) {
  const canvas = useRef<HTMLCanvasElement>(null)
  const inks = useInks()
  const width = 2 * geometry.radius + 8
  const pixels = Math.round(width * devicePixelRatio)
  const paint = () => {
    const pen = canvas.current?.getContext('2d')
    if (!pen) return
    pen.reset()
    pen.setTransform(pixels / width, 0, 0, pixels / width, pixels / 2, pixels / 2)
    paintFlights(pen, player, geometry, inks)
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
        <Grips player={player} geometry={geometry} />
      )}
    </>
  )
}

/** A button on each message, which selects it. */
function Grips({ player, geometry }: Props) {
  const grips = useRef<HTMLDivElement>(null)
  useRoving(grips, '.grip')
  const cuts = cutLines(player.sides.value, geometry)
  const held = player.held.value
  const flying = player.inFlight.value
  return (
    <div ref={grips}>
      {flying.length <= maxArrows &&
        flying.map((place, rank) => {
          const message = player.film.value.messages[place] as RecordedMessage
          if (message.lost === 'cut') return null
          const { at } = flightOf(message, player.shownMicros.value, cuts, geometry)
          return (
            <button
              key={rank}
              type="button"
              class="grip"
              title={message.glance.text}
              aria-label={`${message.glance.text}, from ${message.from} to ${message.to}`}
              aria-pressed={held?.kind === 'message' && held.message === place}
              style={{ translate: `${at.x}px ${at.y}px` }}
              onClick={() => {
                player.held.value = { kind: 'message', message: place }
              }}
            />
          )
        })}
    </div>
  )
}
