import type { NodeId } from '@quorate/protocol-api'
import { NodeCircle } from '../kit/shapes.tsx'
import { samsNode, sides, stranger } from './network/actions.ts'
import type { Snapshot } from './network/snapshot.ts'

const isLeft = (id: NodeId) => sides.left.includes(id)

/** Each circle is beside its node's panel. Those in the middle row stand further out, so that no wire hides another. */
function locationOf(id: NodeId) {
  const row = sides[isLeft(id) ? 'left' : 'right'].indexOf(id)
  const inset = row === 1 ? 19 : 29
  return { x: `${isLeft(id) ? inset : 100 - inset}%`, y: `${(100 * (row + 0.5)) / 3}%` }
}

/** The network between the panels. The panels and the narration say the same in words. */
export function Wires(props: {
  readonly snapshot: Snapshot
  readonly shown: readonly NodeId[]
  readonly isNarrow: boolean
}) {
  const { snapshot, shown, isNarrow } = props
  const { nodes, isCut, leader, cheating } = snapshot
  const linked = shown.filter(
    (id) => nodes[id] && (id !== stranger || snapshot.protocol === 'nakamoto'),
  )
  const wires = linked.flatMap((from) =>
    linked
      .filter((to) => from < to && (!isCut || isLeft(from) === isLeft(to)))
      .map((to) => ({ key: `${from} ${to}`, from: locationOf(from), to: locationOf(to) })),
  )
  return (
    <svg class="canvas sandbox-wires" aria-hidden="true">
      {wires.map(({ key, from, to }) => (
        <line key={key} x1={from.x} y1={from.y} x2={to.x} y2={to.y} />
      ))}
      {isCut && <line class="is-cut" x1="50%" y1="0" x2="50%" y2="100%" />}
      {shown.map((id) => (
        <svg key={id} aria-hidden="true" {...locationOf(id)}>
          <NodeCircle
            x={0}
            y={0}
            radius={isNarrow ? 10 : 19}
            text={{ [samsNode]: 'S', [stranger]: '?' }[id] ?? id}
            tone={id === samsNode && cheating ? 'fault' : 'ink'}
            isLeader={id === leader}
            isDown={!nodes[id]}
          />
        </svg>
      ))}
    </svg>
  )
}
