import type { Player } from '../../state/player.ts'
import { NodeMark } from '../network/node-mark.tsx'
import type { Lanes } from './lanes.ts'

/** The nodes' symbols above their lanes, in their state at the cursor. */
export function LaneHeads({ player, lanes }: { readonly player: Player; readonly lanes: Lanes }) {
  const order = player.order.value
  const radius = Math.min(12, ((lanes.right - lanes.left) / order.length) * 0.4)
  return (
    <svg aria-hidden="true" class="lane-heads">
      {order.map((node) => (
        <g key={node} transform={`translate(${lanes.xOf(node)} 16)`}>
          <Head player={player} node={node} radius={radius} />
        </g>
      ))}
    </svg>
  )
}

function Head({
  player,
  node,
  radius,
}: {
  readonly player: Player
  readonly node: number
  readonly radius: number
}) {
  return <NodeMark name={String(node)} at={player.nodeStates.value[node]?.value} radius={radius} />
}
