import type { NodeId } from '@quorate/protocol-api'
import { parseMove, type RaftServers } from '../games/raft/raft-servers.ts'
import { gameFigure, type PictureProps } from '../kit/game-figure.tsx'
import { Area, Box, Canvas, Label, Line, NodeCircle, Pill } from '../kit/shapes.tsx'
import { Moving, Target } from '../kit/targets.tsx'
import { values } from '../kit/values.ts'
import { isPaid, leaderChange, outcomeAt, paymentsAt } from './leader-change.ts'
import { payees } from './payees.ts'

type Props = PictureProps<RaftServers>

const serverY = 52
const buttons = [
  { verb: 'crash', text: 'Crash', label: 'Crash' },
  { verb: 'elect', text: 'Time out', label: 'Time out' },
  { verb: 'write', text: 'Pay Ben', label: 'Pay Ben at' },
] as const

const layoutOf = (isNarrow: boolean) => {
  const [panel, step] = isNarrow ? [114, 122] : [220, 242]
  return { panel, centreOf: (id: NodeId) => panel / 2 + step * id }
}

function Picture(props: Props) {
  const { state: servers, isNarrow } = props
  const { centreOf } = layoutOf(isNarrow)
  const send = leaderChange.moves(servers).find((move) => move.startsWith('send'))
  return (
    <Canvas isNarrow={isNarrow} height={282} label="Three Raft servers, and who has been paid">
      {servers.cluster.nodes.map((id) => (
        <g key={id} transform={`translate(${centreOf(id)})`}>
          <Server {...props} id={id} />
        </g>
      ))}
      {send && <Message {...props} move={send} />}
      {values.map((payment, index) => {
        const hasMoney = isPaid(servers, payment)
        const at = {
          x: centreOf(1) + (index === 0 ? -70 : 70),
          tone: hasMoney ? payment : 'muted',
        } as const
        return (
          <g key={payment}>
            <Label {...at} y={240} text={`paid to ${payees[payment]}`} />
            <Label {...at} y={266} kind="large" text={hasMoney ? '$100' : '$0'} />
          </g>
        )
      })}
    </Canvas>
  )
}

/** Drawn around x = 0. */
function Server({ state: servers, play, isNarrow, id }: Props & { readonly id: NodeId }) {
  const { panel } = layoutOf(isNarrow)
  const role = servers.cluster.living.get(id)?.role
  const moves = leaderChange.moves(servers)
  const button = buttons.find(({ verb }) => moves.includes(`${verb}${id}`))
  return (
    <>
      <NodeCircle
        x={0}
        y={serverY}
        radius={22}
        text={id}
        isLeader={role === 'leader'}
        isDown={!role}
      />
      <Area x={-panel / 2} y={84} width={panel} height={136} />
      <Label
        x={0}
        y={100}
        kind="strong"
        tone={role ? undefined : 'fault'}
        text={role ?? 'crashed'}
      />
      {[0, 1].map((position) => (
        <LogEntry key={position} {...{ servers, id, position, panel }} />
      ))}
      {button && (
        <Target label={`${button.label} server ${id}`} onPress={() => play(`${button.verb}${id}`)}>
          <Box x={0} y={195} width={96} height={36} fill="solid" text={button.text} />
        </Target>
      )}
    </>
  )
}

/** A position of the log, drawn like a payment in the first scene. */
function LogEntry(props: {
  readonly servers: RaftServers
  readonly id: NodeId
  readonly position: number
  readonly panel: number
}) {
  const { servers, id, position, panel } = props
  const box = { x: (position - 0.5) * (panel / 2 - 3), y: 133, width: panel / 2 - 9, height: 32 }
  const payment = paymentsAt(servers, id)[position]
  if (payment === undefined) return <Box {...box} tone="muted" fill="dashed" />
  const outcome = outcomeAt(servers, id, payment)
  const copies = servers.cluster.nodes.filter((node) => paymentsAt(servers, node).includes(payment))
  const tone = outcome === 'refused' ? 'muted' : payment
  const fill = outcome
    ? ({ paid: 'solid', refused: 'outline' } as const)[outcome]
    : copies.length > 1
      ? 'tinted'
      : 'dashed'
  return (
    <>
      <Box
        {...box}
        tone={tone}
        fill={fill}
        text={`${panel > 200 ? 'to ' : ''}${payees[payment]}`}
      />
      {outcome && (
        <Label
          x={box.x}
          y={162}
          kind="small"
          tone={outcome === 'paid' ? payment : undefined}
          text={outcome}
        />
      )}
    </>
  )
}

function Message({ state: servers, play, isNarrow, move }: Props & { readonly move: string }) {
  const { centreOf } = layoutOf(isNarrow)
  const { id, other } = parseMove(move)
  const side = Math.sign(other - id)
  const from = { x: centreOf(id) + 26 * side, y: serverY }
  const to = { x: centreOf(other) - 26 * side, y: serverY }
  const text = servers.isLeader(id) ? 'my log' : 'vote?'
  return (
    <>
      <Line from={from} to={to} tone="ink" isDotted hasArrow />
      <Moving key={text} x={(from.x + to.x) / 2} y={serverY - (isNarrow ? 26 : 0)} from={from}>
        <Target
          label={`Deliver “${text}” from server ${id} to server ${other}`}
          onPress={() => play(move)}
        >
          <Pill x={0} y={0} text={text} />
        </Target>
      </Moving>
    </>
  )
}

export const sceneRaft = gameFigure(leaderChange, { Picture })
