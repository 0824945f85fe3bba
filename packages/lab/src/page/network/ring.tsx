import { useMemo, useRef } from 'preact/hooks'
import type { FaultInjector } from '../../state/fault-injector.ts'
import type { Player } from '../../state/player.ts'
import { useRoving } from '../../ui/use-roving.ts'
import { useSize } from '../../ui/use-size.ts'
import { CutGesture } from './cut-gesture.tsx'
import { Messages } from './messages.tsx'
import { maxLabelledNodes, NodeButton } from './node-button.tsx'
import { cutLines, labelRoom, type RingGeometry, ringGeometry } from './ring-geometry.ts'

/** The margin around the ring for the nodes and their labels, in pixels. */
const room = { beside: 96, above: 52 }

/**
 * The network as a ring: the nodes with their roles, the messages in flight, and a partition as a dashed
 * line.
 * @param injector partitions the network when the user drags a line across the ring
 * @param isDisabled whether the ring is only a picture, in which nothing can be selected
 */
export function Ring({
  player,
  injector,
  isDisabled = false,
}: {
  readonly player: Player
  readonly injector: FaultInjector | undefined
  readonly isDisabled?: boolean
}) {
  const order = player.order.value
  const ring = useRef<HTMLFieldSetElement>(null)
  const { width, height } = useSize(ring)
  const { beside, above } = order.length > maxLabelledNodes ? { beside: 30, above: 32 } : room
  const radius = Math.max(56, Math.floor(Math.min(width / 2 - beside, height / 2 - above)))
  const geometry = useMemo(() => ringGeometry(order, radius), [order, radius])
  const isOdd = order.length % 2 === 1 && order.length < 8
  useRoving(ring, '.node')
  return (
    <fieldset
      ref={ring}
      class={`ring${isOdd ? ' odd' : ''} ${labelClassOf(labelRoom(order, geometry))}`}
      aria-label="Nodes and messages"
      disabled={isDisabled}
      onPointerDown={() => isDisabled || (player.leader ?? player).pause()}
    >
      <svg aria-hidden="true" class="lines">
        <circle class="orbit" r={radius} />
      </svg>
      {injector?.offers('partition') && (
        <CutGesture order={order} geometry={geometry} onCut={(sides) => injector.cut(sides)} />
      )}
      <CutLines player={player} geometry={geometry} />
      <Messages player={player} geometry={geometry} />
      {order.map((node) => (
        <NodeButton key={node} player={player} node={node} geometry={geometry} />
      ))}
    </fieldset>
  )
}

/** With less height for each label, the labels get smaller, and then shorter. */
function labelClassOf(height: number): string {
  if (height < 50) return 'tight crowded'
  return height < 70 ? 'tight' : ''
}

function CutLines({
  player,
  geometry,
}: {
  readonly player: Player
  readonly geometry: RingGeometry
}) {
  const lines = cutLines(player.sides.value, geometry)
  return (
    <>
      <svg aria-hidden="true" class="lines">
        {lines.map(({ from, to }, index) => (
          <path key={index} class="cut" d={`M${from.x} ${from.y}L${to.x} ${to.y}`} />
        ))}
      </svg>
      {lines.length > 0 && <span class="partition-key">partition</span>}
    </>
  )
}
