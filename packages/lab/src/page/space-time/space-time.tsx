import { computed, effect } from '@preact/signals'
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks'
import type { Player } from '../../state/player.ts'
import { usePalette } from '../../ui/palette.ts'
import { clockText } from '../../ui/time-text.ts'
import { useRoving } from '../../ui/use-roving.ts'
import { useSize } from '../../ui/use-size.ts'
import type { DiagramLayout } from './diagram-layout.ts'
import { LaneHeads } from './lane-heads.tsx'
import { clientLabelsOf, lanesOf } from './lanes.ts'
import { MarkLabels } from './mark-labels.tsx'
import { paintSelection, paintTile, showsSelection } from './paint-tile.ts'
import { scaleOf, TimeLabels } from './time-labels.tsx'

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
  const layout = useLayout(player, width)
  return (
    <div class="space-time">
      {layout && <LaneHeads player={player} lanes={layout.lanes} />}
      <div
        class="view"
        ref={view}
        onWheel={(event) => {
          event.preventDefault()
          const { drawnAt, microsAt } = player.timeScale.peek()
          const now = drawnAt(player.cursorMicros.peek())
          player.goTo(microsAt(now + event.deltaY / flightHeight))
        }}
      >
        {layout && <Scrolled player={player} layout={layout} height={height} />}
      </div>
    </div>
  )
}

function useLayout(player: Player, width: number): DiagramLayout | undefined {
  const recording = player.recording.value
  const timeScale = player.timeScale.value
  const order = player.order.value
  const verdicts = player.verdicts.value
  const palette = usePalette()
  return useMemo(() => {
    if (width === 0) return undefined
    const events = verdicts.flatMap((one) => (one.status === 'violated' ? one.events : []))
    const laneCount = recording.nodes + clientLabelsOf(recording).length
    const labelX =
      width < 440
        ? width
        : width - Math.max(width < 520 ? 142 : 196, Math.min(0.45 * width, width - 110 * laneCount))
    const lanes = lanesOf(recording, order, 78, labelX - 28)
    return {
      recording,
      lanes,
      palette,
      broken: recording.steps.filter(({ event }) => events.includes(event)),
      labelX,
      width,
      yOf: (micros) => timeScale.drawnAt(micros) * flightHeight + headroom,
      microsAt: (y) => timeScale.microsAt((y - headroom) / flightHeight),
      microsIn: (pixels) => (pixels / flightHeight) * timeScale.flightMicros,
    }
  }, [recording, timeScale, order, palette, width, verdicts])
}

/** The y of the cursor, and of the top of the visible part. */
function scrollOf(layout: DiagramLayout, cursorMicros: number, height: number) {
  const end = layout.yOf(layout.recording.toMicros)
  const y = Math.max(0, Math.min(end, layout.yOf(cursorMicros)))
  return { y, top: Math.max(0, Math.min(y - height * cursorShare, end + headroom - height)) }
}

function Scrolled({
  player,
  layout,
  height,
}: {
  readonly player: Player
  readonly layout: DiagramLayout
  readonly height: number
}) {
  const sheet = useRef<HTMLDivElement>(null)
  const labels = useRef<HTMLDivElement>(null)
  const future = useRef<HTMLDivElement>(null)
  const line = useRef<HTMLDivElement>(null)
  const clock = useRef<HTMLSpanElement>(null)
  const follow = () => {
    const { y, top } = scrollOf(layout, player.shownMicros.value, height)
    const now = clockText(
      player.readMicros.value,
      player.isTimed.value ? Math.max(3, scaleOf(layout).digits) : 0,
    )
    for (const moved of [sheet.current, labels.current])
      if (moved) moved.style.transform = `translateY(${-top}px)`
    for (const moved of [future.current, line.current])
      if (moved) moved.style.transform = `translateY(${y - top}px)`
    if (clock.current && clock.current.textContent !== now) clock.current.textContent = now
  }
  useLayoutEffect(() => effect(follow), [layout, height])
  const first = useMemo(
    () =>
      computed(() =>
        Math.floor(scrollOf(layout, player.shownMicros.value, height).top / tileHeight),
      ),
    [player, layout, height],
  )
  useRoving(labels, '.mark-label')
  const count = Math.ceil(height / tileHeight) + 1
  // Creating a canvas is expensive, so each one is reused for every `count`th tile.
  const tiles = Array.from(
    { length: count },
    (_, index) => index + count * Math.ceil((first.value - index) / count),
  )
  return (
    <>
      <div class="sheet" ref={sheet}>
        {tiles.map((tile) => (
          <Tile key={tile % count} layout={layout} top={tile * tileHeight} />
        ))}
      </div>
      <div class="future" ref={future} />
      <div class="sheet" ref={labels}>
        {tiles.map((tile) => (
          <Tile
            key={tile % count}
            layout={layout}
            top={tile * tileHeight}
            selected={player.shownStep.value}
          />
        ))}
        <TimeLabels layout={layout} top={first.value * tileHeight} height={count * tileHeight} />
        <MarkLabels
          player={player}
          layout={layout}
          top={first.value * tileHeight}
          height={count * tileHeight}
        />
      </div>
      <div
        class="cursor"
        aria-hidden="true"
        ref={line}
        style={{ maxInlineSize: `${layout.labelX - 12}px` }}
      >
        <span ref={clock} />
      </div>
    </>
  )
}

/** The selected step has its own layer of tiles, so choosing another does not repaint all messages. */
function Tile({
  layout,
  top,
  selected,
}: {
  readonly layout: DiagramLayout
  readonly top: number
  readonly selected?: number
}) {
  const canvas = useRef<HTMLCanvasElement>(null)
  const sharpness = Math.min(2, devicePixelRatio)
  const isBlank = selected !== undefined && !showsSelection(layout, top, top + tileHeight, selected)
  useLayoutEffect(() => {
    const ctx = canvas.current?.getContext('2d')
    if (!ctx || isBlank) return
    ctx.reset()
    ctx.scale(sharpness, sharpness)
    if (selected === undefined) paintTile(ctx, layout, top, tileHeight)
    else paintSelection(ctx, layout, top, selected)
  }, [layout, top, selected, sharpness])
  return (
    <canvas
      ref={canvas}
      hidden={isBlank}
      width={layout.width * sharpness}
      height={tileHeight * sharpness}
      style={{ top: `${top}px`, width: `${layout.width}px`, height: `${tileHeight}px` }}
    />
  )
}
