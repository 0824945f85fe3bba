import { computed } from '@preact/signals'
import type { NodeId } from '@quorate/core/model'
import type { RecordedNodeState } from '@quorate/core/recording'
import { useMemo } from 'preact/hooks'
import { toneOf } from '../period-tone.ts'
import type { Player } from '../player.ts'
import { NodeMark } from './node-mark.tsx'
import type { Point, RingGeometry } from './ring-geometry.ts'

/** In a larger ring, the nodes' labels would overlap. */
export const maxWithWords = 10

/** A node in the ring: a button that selects it. */
export function NodeButton({
  player,
  node,
  geometry,
}: {
  readonly player: Player
  readonly node: NodeId
  readonly geometry: RingGeometry
}) {
  const place = geometry.placeOf(node)
  const { nodeRadius } = geometry
  const at = player.glances.value[node]?.value
  const held = player.held.value
  const isHeld = held?.kind === 'node' && held.node === node
  const half = nodeRadius + 7
  return (
    <button
      type="button"
      class="node"
      aria-pressed={isHeld}
      data-node={node}
      style={{ translate: `${place.x}px ${place.y}px`, '--half': `${half}px` }}
      onClick={() => {
        player.held.value = isHeld ? undefined : { kind: 'node', node }
      }}
    >
      <svg aria-hidden="true">
        {nodeRadius >= 15 && <TimeLeft player={player} at={at} radius={nodeRadius + 5} />}
        <NodeMark name={String(node)} at={at} radius={nodeRadius} />
        {isHeld && <circle class="held" r={nodeRadius + 9} />}
      </svg>
      <span class="unseen">{node} </span>
      {player.order.value.length <= maxWithWords ? (
        <NodeWords player={player} node={node} at={at} place={place} />
      ) : (
        <span class="unseen">{at?.glance?.role ?? 'down'}</span>
      )}
    </button>
  )
}

/** The time left on the node's timer, as a shrinking arc. */
function TimeLeft({
  player,
  at,
  radius,
}: {
  readonly player: Player
  readonly at: RecordedNodeState | undefined
  readonly radius: number
}) {
  const { setMicros = 0, dueMicros = 0 } = at?.timer ?? {}
  const round = 2 * Math.PI * radius
  // Rounded to whole pixels, so that it is not redrawn in every frame.
  const left = useMemo(
    () =>
      computed(() => {
        const share = (dueMicros - player.readMicros.value) / Math.max(1, dueMicros - setMicros)
        return Math.round(round * Math.max(0, Math.min(1, share)))
      }),
    [player, setMicros, dueMicros, round],
  ).value
  return (
    <>
      <circle class="timer" r={radius} />
      {left > 0 && (
        <circle
          class="timer left"
          r={radius}
          transform="rotate(-90)"
          stroke-dasharray={`${left} ${round}`}
        />
      )}
    </>
  )
}

/** A node's label: its role, its term, and how many nodes it reaches or has votes from. */
function NodeWords({
  player,
  node,
  at,
  place,
}: {
  readonly player: Player
  readonly node: NodeId
  readonly at: RecordedNodeState | undefined
  readonly place: Point
}) {
  const { glance, condition, lies } = at ?? {}
  const period = glance?.period
  const periodText = ` ${period?.name} ${period?.number}`
  const role = (condition === 'up' ? glance?.role : condition) ?? ''
  return (
    <span class={`words ${besideOf(place)}`}>
      <span class={glance?.standing === 'leads' ? 'role leads' : 'role'}>
        {role.endsWith(periodText) ? role.slice(0, -periodText.length) : role}
      </span>
      {period && condition !== 'down' && (
        <span class={`period ${toneOf(period)}`}>{periodText} </span>
      )}
      {glance?.value &&
        player.film.value.protocol.shape !== 'log' &&
        !glance.role.includes(glance.value) && <span> {glance.value}</span>}
      {lies && <span class="lie"> {lies}</span>}
      {condition === 'up' && <Pips player={player} node={node} at={at} />}
    </span>
  )
}

function besideOf({ x, y }: Point): string {
  if (Math.abs(x) < 1) return y < 0 ? 'above' : 'below'
  return x < -1 ? 'left' : 'right'
}

/** One dot per node, filled for those that a leader reaches or that have voted. */
function Pips({
  player,
  node,
  at,
}: {
  readonly player: Player
  readonly node: NodeId
  readonly at: RecordedNodeState | undefined
}) {
  const { glance } = at ?? {}
  const { nodes } = player.film.value
  if (!glance || nodes > 9) return null
  const tone = toneOf(glance.period)
  const reached =
    glance.tally?.from.length ??
    (glance.standing === 'leads'
      ? player.sides.value
          .find((side) => side.includes(node))
          ?.filter((other) => player.glances.value[other]?.value?.condition !== 'down').length
      : undefined)
  if (reached === undefined) return null
  const title = glance.tally
    ? `, ${reached} of ${glance.tally.needed} ${glance.tally.what}`
    : `, reaches ${reached} of ${nodes}`
  return (
    <>
      <svg aria-hidden="true" class={`pips ${tone}`} width={nodes * 9} height="9">
        {Array.from({ length: nodes }, (_, place) => (
          <circle
            key={place}
            class={place < reached ? 'full' : ''}
            cx={place * 9 + 4.5}
            cy="4.5"
            r="3"
          />
        ))}
      </svg>
      <span class="unseen">{title}</span>
    </>
  )
}
