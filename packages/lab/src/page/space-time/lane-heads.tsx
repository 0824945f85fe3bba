import { fitted } from '@quorate/primitives/shortened-text'
import type { Player } from '../../state/player.ts'
import { NodeMark } from '../network/node-mark.tsx'
import type { Lanes } from './lanes.ts'

const letterWidth = 6.5
/** Fewer letters would not tell the roles apart. */
const minRoleLength = 3

/** The nodes' symbols above their lanes, in their state at the cursor. */
export function LaneHeads({ player, lanes }: { readonly player: Player; readonly lanes: Lanes }) {
  const order = player.order.value
  const room = (lanes.right - lanes.left) / (order.length + lanes.clients.length)
  const radius = Math.min(12, room * 0.4)
  const { roles } = player.recording.value.protocol
  const maxLength = Math.floor(room / letterWidth)
  return (
    <svg aria-hidden="true" class={roles ? 'lane-heads with-roles' : 'lane-heads'}>
      {order.map((node) => (
        <g key={node} transform={`translate(${lanes.xOf(node)} 16)`}>
          <Head player={player} node={node} radius={radius} />
          {roles && maxLength >= minRoleLength && (
            <text class="lane-role" y="29">
              {fitted(roles[node] ?? '', maxLength)}
            </text>
          )}
        </g>
      ))}
      {lanes.clients.map(({ x, label }) => (
        <g key={label} class="mark client none" transform={`translate(${x} 16)`}>
          <rect
            class="body"
            x={-radius}
            y={-radius}
            width={2 * radius}
            height={2 * radius}
            rx="4"
          />
          {radius >= 9 && <text dy="0.36em">{label}</text>}
          {roles && maxLength >= minRoleLength && (
            <text class="lane-role" y="29">
              {fitted(label === 'c' ? 'clients' : 'client', maxLength)}
            </text>
          )}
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
  const name = player.recording.value.protocol.labels?.[node] ?? String(node)
  return <NodeMark name={name} at={player.nodeStates.value[node]?.value} radius={radius} />
}
