import { computed, effect } from '@preact/signals'
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks'
import type { Player } from '../player.ts'
import { clockText } from '../time-text.ts'
import { useRoving } from '../use-roving.ts'
import { LaneHeads } from './lane-heads.tsx'
import { lanesOf } from './lanes.ts'
import { MarkLabels } from './mark-labels.tsx'
import { type Plate, paintChosen, paintTile, showsChosen } from './paint-tile.ts'
import { scaleOf, TimeLabels } from './time-labels.tsx'
import { useInks } from './use-inks.ts'
import { useSize } from './use-size.ts'

/** The height in pixels of a typical message, from send to delivery. */
const flightHeight = 62
const tileHeight = 256
/** Room above the beginning and under the end. */
const headroom = 24
/** The cursor's position as a fraction of the height, except near the start and the end. */
const cursorShare = 0.74

/**
 * The space-time diagram: a lane for each node, with time running down. It is painted in tiles, so moving
 * the cursor only scrolls them. A translucent overlay covers the future.
 */
export function SpaceTime({ player }: { readonly player: Player }) {
  const view = useRef<HTMLDivElement>(null)
  const { width, height } = useSize(view)
  const plate = usePlate(player, width)
  return (
    <div class="space-time">
      {plate && <LaneHeads player={player} lanes={plate.lanes} />}
      <div
        class="view"
        ref={view}
        onWheel={(event) => {
          event.preventDefault()
          const { drawnAt, microsAt } = player.pace.peek()
          const now = drawnAt(player.cursorMicros.peek())
          player.goTo(microsAt(now + event.deltaY / flightHeight))
        }}
      >
        {plate && <Scrolled player={player} plate={plate} height={height} />}
      </div>
    </div>
  )
}

function usePlate(player: Player, width: number): Plate | undefined {
  const film = player.film.value
  const pace = player.pace.value
  const order = player.order.value
  const verdicts = player.verdicts.value
  const inks = useInks()
  return useMemo(() => {
    if (width === 0) return undefined
    const events = verdicts.flatMap((one) => (one.status === 'violated' ? one.events : []))
    const labelX =
      width < 440 ? width : width - Math.max(142, Math.min(0.45 * width, width - 110 * film.nodes))
    const lanes = lanesOf(film, order, 78, labelX - 28)
    return {
      film,
      lanes,
      inks,
      broken: film.steps.filter(({ event }) => events.includes(event)),
      labelX,
      width,
      yOf: (micros) => pace.drawnAt(micros) * flightHeight + headroom,
      microsAt: (y) => pace.microsAt((y - headroom) / flightHeight),
      microsIn: (pixels) => (pixels / flightHeight) * pace.flightMicros,
    }
  }, [film, pace, order, inks, width, verdicts])
}

/** The y of the cursor, and of the top of the visible part. */
function scrollOf(plate: Plate, cursorMicros: number, height: number) {
  const end = plate.yOf(plate.film.toMicros)
  const y = Math.max(0, Math.min(end, plate.yOf(cursorMicros)))
  return { y, top: Math.max(0, Math.min(y - height * cursorShare, end + headroom - height)) }
}

function Scrolled({
  player,
  plate,
  height,
}: {
  readonly player: Player
  readonly plate: Plate
  readonly height: number
}) {
  const sheet = useRef<HTMLDivElement>(null)
  const labels = useRef<HTMLDivElement>(null)
  const future = useRef<HTMLDivElement>(null)
  const line = useRef<HTMLDivElement>(null)
  const clock = useRef<HTMLSpanElement>(null)
  const follow = () => {
    const { y, top } = scrollOf(plate, player.shownMicros.value, height)
    const now = clockText(
      player.readMicros.value,
      player.isTimed.value ? Math.max(3, scaleOf(plate).digits) : 0,
    )
    for (const moved of [sheet.current, labels.current])
      if (moved) moved.style.transform = `translateY(${-top}px)`
    for (const moved of [future.current, line.current])
      if (moved) moved.style.transform = `translateY(${y - top}px)`
    if (clock.current && clock.current.textContent !== now) clock.current.textContent = now
  }
  useLayoutEffect(() => effect(follow), [plate, height])
  const first = useMemo(
    () =>
      computed(() =>
        Math.floor(scrollOf(plate, player.shownMicros.value, height).top / tileHeight),
      ),
    [player, plate, height],
  )
  useRoving(labels, '.mark-label')
  const count = Math.ceil(height / tileHeight) + 1
  // Creating a canvas is expensive, so each one is reused for every `count`th tile.
  const tiles = Array.from(
    { length: count },
    (_, place) => place + count * Math.ceil((first.value - place) / count),
  )
  return (
    <>
      <div class="sheet" ref={sheet}>
        {tiles.map((tile) => (
          <Tile key={tile % count} plate={plate} top={tile * tileHeight} />
        ))}
      </div>
      <div class="future" ref={future} />
      <div class="sheet" ref={labels}>
        {tiles.map((tile) => (
          <Tile
            key={tile % count}
            plate={plate}
            top={tile * tileHeight}
            chosen={player.shownStep.value}
          />
        ))}
        <TimeLabels plate={plate} top={first.value * tileHeight} height={count * tileHeight} />
        <MarkLabels
          player={player}
          plate={plate}
          top={first.value * tileHeight}
          height={count * tileHeight}
        />
      </div>
      <div
        class="cursor"
        aria-hidden="true"
        ref={line}
        style={{ maxInlineSize: `${plate.labelX - 12}px` }}
      >
        <span ref={clock} />
      </div>
    </>
  )
}

/** The chosen step has its own layer of tiles, so choosing another does not repaint all messages. */
function Tile({
  plate,
  top,
  chosen,
}: {
  readonly plate: Plate
  readonly top: number
  readonly chosen?: number
}) {
  const canvas = useRef<HTMLCanvasElement>(null)
  const sharpness = Math.min(2, devicePixelRatio)
  const isBlank = chosen !== undefined && !showsChosen(plate, top, top + tileHeight, chosen)
  useLayoutEffect(() => {
    const pen = canvas.current?.getContext('2d')
    if (!pen || isBlank) return
    pen.reset()
    pen.scale(sharpness, sharpness)
    if (chosen === undefined) paintTile(pen, plate, top, tileHeight)
    else paintChosen(pen, plate, top, chosen)
  }, [plate, top, chosen, sharpness])
  return (
    <canvas
      ref={canvas}
      hidden={isBlank}
      width={plate.width * sharpness}
      height={tileHeight * sharpness}
      style={{ top: `${top}px`, width: `${plate.width}px`, height: `${tileHeight}px` }}
    />
  )
}
