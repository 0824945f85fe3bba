import { computed } from '@preact/signals'
import type { RecordedNodeState } from '@quorate/lab-recorder'
import type { NodeId } from '@quorate/protocol-api'
import { useMemo } from 'preact/hooks'
import type { Player } from '../../state/player.ts'
import { toneOf } from '../../ui/period-tone.ts'
import { NodeMark } from './node-mark.tsx'
import type { Point, RingGeometry } from './ring-geometry.ts'

/** In a larger ring, the nodes' labels would overlap. */
export const maxLabelledNodes = 10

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
  const point = geometry.positionOf(node)
  const { nodeRadius } = geometry
  const at = player.nodeStates.value[node]?.value
  const selection = player.selection.value
  const isSelected = selection?.kind === 'node' && selection.node === node
  const half = nodeRadius + 7
  const name = player.recording.value.protocol.labels?.[node] ?? String(node)
  return (
    <button
      type="button"
      class="node"
      aria-pressed={isSelected}
      data-node={node}
      style={{ translate: `${point.x}px ${point.y}px`, '--half': `${half}px` }}
      onClick={() => {
        player.selection.value = isSelected ? undefined : { kind: 'node', node }
      }}
    >
      <svg aria-hidden="true">
        {nodeRadius >= 15 && <TimeLeft player={player} at={at} radius={nodeRadius + 5} />}
        <NodeMark name={name} at={at} radius={nodeRadius} />
        {isSelected && <circle class="selected" r={nodeRadius + 9} />}
      </svg>
      <span class="unseen">{name} </span>
      {player.order.value.length <= maxLabelledNodes ? (
        <NodeLabel player={player} node={node} at={at} point={point} />
      ) : (
        <span class="unseen">{at?.summary?.role ?? 'down'}</span>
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
function NodeLabel({
  player,
  node,
  at,
  point,
}: {
  readonly player: Player
  readonly node: NodeId
  readonly at: RecordedNodeState | undefined
  readonly point: Point
}) {
  const { summary, condition, byzantineStrategy } = at ?? {}
  const period = summary?.period
  const periodText = ` ${period?.name} ${period?.number}`
  const { isOfProgram, protocol } = player.recording.value
  // A program has no summary of its own, so its declared role says more.
  const declared = isOfProgram && protocol.roles?.[node]
  const role = (condition === 'up' ? (declared ?? summary?.role) : condition) ?? ''
  return (
    <span class={`words ${besideOf(point)}`}>
      <span class={summary?.status === 'leader' ? 'role leads' : 'role'}>
        {role.endsWith(periodText) ? role.slice(0, -periodText.length) : role}
      </span>
      {period && condition !== 'down' && (
        <span class={`period ${toneOf(period)}`}>{periodText} </span>
      )}
      {summary?.value && protocol.shape !== 'log' && !summary.role.includes(summary.value) && (
        <span> {summary.value}</span>
      )}
      {byzantineStrategy && <span class="strategy"> {byzantineStrategy}</span>}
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
  const { summary } = at ?? {}
  const { nodes } = player.recording.value
  if (!summary || nodes > 9) return null
  const tone = toneOf(summary.period)
  const reached =
    summary.tally?.from.length ??
    (summary.status === 'leader'
      ? player.sides.value
          .find((side) => side.includes(node))
          ?.filter((other) => player.nodeStates.value[other]?.value?.condition !== 'down').length
      : undefined)
  if (reached === undefined) return null
  const title = summary.tally
    ? `, ${summary.tally.what}: ${reached} (${summary.tally.needed} needed)`
    : `, reaches ${reached} of ${nodes}`
  return (
    <>
      <svg aria-hidden="true" class={`pips ${tone}`} width={nodes * 9} height="9">
        {Array.from({ length: nodes }, (_, index) => (
          <circle
            key={index}
            class={index < reached ? 'full' : ''}
            cx={index * 9 + 4.5}
            cy="4.5"
            r="3"
          />
        ))}
      </svg>
      <span class="unseen">{title}</span>
    </>
  )
}
