import { useSignalEffect } from '@preact/signals'
import type { Outline } from '@quorate/lab-recorder'
import type { Micros } from '@quorate/protocol-api'
import { type NodeRoles, nodeName } from '@quorate/protocol-api/contract/roles'
import { useRef } from 'preact/hooks'
import type { Player } from '../state/player.ts'
import { toneOf } from '../ui/period-tone.ts'
import { faultEdges } from '../ui/recording-at.ts'
import { roundStep, seconds, timeTicks } from '../ui/time-text.ts'

/** How far a key moves the slider, as a share of the run. */
const keyShares: { readonly [key: string]: number } = {
  ArrowLeft: -0.01,
  ArrowDown: -0.01,
  ArrowRight: 0.01,
  ArrowUp: 0.01,
}

/**
 * The timeline of the whole run: leaders, faults, commits and the cursor.
 * @param shown the run that is drawn, if several share the cursor of `player`
 */
export function Scrubber({
  player,
  shown = player,
}: {
  readonly player: Player
  readonly shown?: Player
}) {
  const outline = shown.outline.value
  const endMicros = Math.max(1, player.endMicros.value)
  const recordedMicros = shown.recordedPart.value?.toMicros ?? endMicros
  const violated = shown.verdicts.value.find(({ status }) => status === 'violated')
  const parts = {
    outline,
    at: (micros: Micros) => `${((micros / endMicros) * 100).toFixed(3)}%`,
    endMicros,
  }
  return (
    <div class="scrubber">
      <div class="row-names" aria-hidden="true">
        <span>{outline.leaders.length > 0 && 'leader'}</span>
        <span>{outline.faults.length > 0 && 'faults'}</span>
        <span>
          {achievements[outline.marks.find(({ kind }) => kind !== 'elected')?.kind ?? '']}
        </span>
      </div>
      <div class="track">
        <LeaderIntervals {...parts} roles={shown.recording.value.protocol.roles} />
        <Faults {...parts} />
        <Commits {...parts} />
        {recordedMicros < shown.endMicros.value && (
          <div class="unrecorded" style={{ left: parts.at(recordedMicros) }}>
            <span>not recorded yet</span>
          </div>
        )}
        <Ticks {...parts} isTimed={player.isTimed.value} />
        {violated && <div class="broke" style={{ left: parts.at(violated.atMicros) }} />}
        <Slider player={player} />
      </div>
    </div>
  )
}

const achievements: { readonly [kind: string]: string } = {
  committed: 'commits',
  decided: 'decisions',
  block: 'blocks',
}

function Slider({ player }: { readonly player: Player }) {
  const handle = useRef<HTMLDivElement>(null)
  const input = useRef<HTMLInputElement>(null)
  useSignalEffect(() => {
    const now = player.cursorMicros.value
    const end = Math.max(1, player.endMicros.value)
    if (!handle.current || !input.current) return
    handle.current.style.translate = `${(100 * now) / end}cqi`
    // The input is invisible, so updating it in every frame would only waste time.
    if (player.isPlaying.value) return
    input.current.max = String(end)
    input.current.value = String(Math.round(now))
    input.current.setAttribute(
      'aria-valuetext',
      player.isTimed.value ? seconds(now, 3) : `step ${Math.floor(now / 1e6)}`,
    )
  })
  return (
    <>
      <div class="handle" ref={handle} />
      <input
        ref={input}
        type="range"
        aria-label="Time"
        onInput={(event) => player.goTo(Number(event.currentTarget.value))}
        onKeyDown={(event) => {
          const share = keyShares[event.key]
          if (share === undefined && event.key !== 'End') return
          event.preventDefault()
          if (share === undefined) player.goToEnd()
          else player.goTo(player.cursorMicros.peek() + share * player.endMicros.peek())
        }}
      />
    </>
  )
}

interface PartProps {
  readonly outline: Outline
  readonly endMicros: Micros
  /** A time as a share of the track's width, for CSS. */
  readonly at: (micros: Micros) => string
}

/** The leaders over time. Two simultaneous leaders are drawn in separate rows. */
function LeaderIntervals({
  outline: { leaders },
  at,
  endMicros,
  roles,
}: PartProps & { readonly roles: NodeRoles }) {
  let until = 0
  let row = 1
  return leaders.map(({ node, fromMicros, toMicros, period }, index) => {
    row = fromMicros < until ? 1 - row : 0
    until = Math.max(until, toMicros)
    const room = (leaders[index + 1]?.fromMicros ?? endMicros) - fromMicros
    return (
      <div
        key={index}
        class={`leader-interval ${toneOf(period)} row-${row}`}
        style={{ left: at(fromMicros), width: at(toMicros - fromMicros) }}
      >
        {room > 0.12 * endMicros && (
          <span>
            {nodeName(roles, node)}
            {period && `, ${period.name} ${period.number}`}
          </span>
        )}
      </div>
    )
  })
}

/** One path for each colour: hundreds of elements would slow every frame. */
function Commits({ outline: { marks }, endMicros }: PartProps) {
  const commits = marks.filter(({ kind }) => kind !== 'elected')
  return (
    <svg class="commits" aria-hidden="true" viewBox="0 0 1000 9" preserveAspectRatio="none">
      {[...Map.groupBy(commits, ({ period }) => toneOf(period))].map(([tone, some]) => (
        <path
          key={tone}
          class={tone}
          d={some.map(({ atMicros }) => `M${(1000 * atMicros) / endMicros} 0v9`).join('')}
        />
      ))}
    </svg>
  )
}

function Faults({ outline: { faults }, at, endMicros }: PartProps) {
  const edges = faultEdges(faults, endMicros)
  return edges.map(({ atMicros, text }, index) => {
    const room = (edges[index + 1]?.atMicros ?? endMicros) - atMicros
    return (
      <div key={index} class="struck" style={{ left: at(atMicros), maxWidth: at(room) }}>
        {room > 0.05 * endMicros && <span>{text}</span>}
      </div>
    )
  })
}

function Ticks({ at, endMicros, isTimed }: PartProps & { readonly isTimed: boolean }) {
  return (isTimed ? timeTicks(endMicros) : stepTicks(endMicros)).map(({ atMicros, text }) => (
    <span key={atMicros} class="tick" style={{ left: at(atMicros) }}>
      {text}
    </span>
  ))
}

/** In a recording without time, one second stands for one step. */
function stepTicks(endMicros: Micros) {
  const step = roundStep(endMicros / 1e6 / 9)
  return Array.from({ length: Math.floor(endMicros / 1e6 / step) + 1 }, (_, index) => ({
    atMicros: index * step * 1e6,
    text: index * step,
  }))
}
