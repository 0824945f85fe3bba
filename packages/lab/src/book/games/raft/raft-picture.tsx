import type { NodeId } from '@quorate/protocol-api'
import type { PictureProps } from '../../kit/game-figure.tsx'
import {
  Area,
  Box,
  between,
  Canvas,
  Label,
  Line,
  NodeCircle,
  Person,
  Pill,
  type Point,
  primaryLook,
  Seal,
} from '../../kit/shapes.tsx'
import { Moving, Target } from '../../kit/targets.tsx'
import { type RaftState, raftMoves } from './raft-games.ts'
import { RaftLog } from './raft-log.tsx'
import { parseMove, type RaftServers, writeIn } from './raft-servers.ts'
import { isCommitted, lostWrite } from './raft-verdicts.ts'

const point = (x: number, y: number): Point => ({ x, y })

/** The centres of the servers, and the top left corners of their states. */
const layouts = {
  wide: {
    height: 298,
    servers: [point(212, 76), point(492, 76), point(352, 232)],
    states: [point(0, 14), point(532, 14), point(468, 178)],
    client: point(28, 216),
    hint: point(352, 8),
  },
  narrow: {
    height: 436,
    servers: [point(40, 160), point(318, 160), point(150, 318)],
    states: [point(0, 4), point(186, 4), point(186, 316)],
    client: point(24, 354),
    hint: point(179, 120),
  },
}
const stateWidth = 172
const crownClearance = 16
const links = [
  [0, 1],
  [0, 2],
  [1, 2],
] as const

type Props = PictureProps<RaftState>
type PartProps = Props & {
  readonly layout: (typeof layouts)['wide']
  /** The action for a move, if the figure offers it now. */
  readonly press: (move: string) => (() => void) | false
}

/** Three servers, their links and logs, and a client. */
export function RaftPicture(props: Props) {
  const { state, viewer, isNarrow } = props
  const layout = isNarrow ? layouts.narrow : layouts.wide
  const moves = raftMoves(state)
  const press = (move: string) => moves.includes(move) && (() => props.play(move))
  const part = { ...props, layout, press }
  const { nodes } = state.servers.cluster
  const own = viewer === undefined ? undefined : layout.states[viewer]
  return (
    <Canvas isNarrow={isNarrow} height={layout.height} label="Three Raft servers">
      {own && (
        <Area kind="hidden" x={-8} y={0} width={isNarrow ? 374 : 720} height={layout.height} />
      )}
      {own && (
        <Area kind="visible" x={own.x - 4} y={own.y - 2} width={stateWidth + 8} height={122} />
      )}
      {links.map(([one, other]) => (
        <Link key={`${one}${other}`} {...part} one={one} other={other} />
      ))}
      {nodes.map((id) => (
        <Server key={id} {...part} id={id} />
      ))}
      {nodes.flatMap((from) =>
        nodes.map((to) => <Message key={`${from}${to}`} {...part} from={from} to={to} />),
      )}
      {viewer === undefined && <Client {...part} />}
      {props.isUntouched && viewer === undefined && (
        <Label {...layout.hint} kind="hint" text={hintOf(state.firstMove)} />
      )}
    </Canvas>
  )
}

function hintOf(firstMove: string): string {
  const { verb, id } = parseMove(firstMove)
  if (verb === 'heal') return 'Press a cut link to heal it.'
  if (verb === 'write') return 'Press “Write A”.'
  return `Press “${verb === 'read' ? 'Read' : 'Time out'}” at server ${id}.`
}

function Link(props: PartProps & { readonly one: NodeId; readonly other: NodeId }) {
  const { state, layout, viewer, one, other } = props
  const [start, end] = [layout.servers[one], layout.servers[other]] as [Point, Point]
  if (viewer !== undefined)
    return viewer === one || viewer === other ? <Line from={start} to={end} isDotted /> : null
  const isCut = state.servers.isCut(one, other)
  const { x, y } = between(start, end, 0.5)
  return (
    <>
      <Line from={start} to={between(start, end, isCut ? 0.43 : 0.5)} width={2} />
      <Line from={end} to={between(end, start, isCut ? 0.43 : 0.5)} width={2} />
      <Target
        label={`${isCut ? 'Heal the cut' : 'Cut the'} link between servers ${one} and ${other}`}
        onPress={props.press(`${isCut ? 'heal' : 'cut'}${one}${other}`)}
        isSuggested={props.isUntouched && state.firstMove === `heal${one}${other}`}
      >
        <circle cx={x} cy={y} r={20} fill="transparent" />
        {isCut ? (
          <Pill x={x} y={y} tone="fault" fill="dashed" text="cut" />
        ) : (
          state.offered.test('cut') && <NodeCircle x={x} y={y} radius={11} tone="muted" text="✂︎" />
        )}
      </Target>
    </>
  )
}

function Server(props: PartProps & { readonly id: NodeId }) {
  const { state, layout, viewer, id } = props
  const at = layout.servers[id] as Point
  const isUp = state.servers.cluster.isUp(id)
  if (viewer !== undefined && viewer !== id)
    return <NodeCircle {...at} tone="muted" fill="dashed" text={id} />
  return (
    <>
      <Target
        label={`${isUp ? 'Crash' : 'Restart'} server ${id}`}
        onPress={props.press(`${isUp ? 'crash' : 'restart'}${id}`)}
      >
        <NodeCircle
          {...at}
          radius={24}
          text={id}
          isLeader={state.servers.isLeader(id)}
          isDown={!isUp}
        />
      </Target>
      <ServerState {...props} />
    </>
  )
}

function ServerState(props: PartProps & { readonly id: NodeId }) {
  const {
    state: { servers },
    layout,
    viewer,
    id,
  } = props
  const { x, y } = layout.states[id] as Point
  const node = servers.cluster.stateOf(id)
  const isUp = servers.cluster.isUp(id)
  const role = `${node.role[0]?.toUpperCase()}${node.role.slice(1)}`
  const vote = node.votedFor === undefined ? 'no vote' : `voted for ${node.votedFor}`
  return (
    <g transform={`translate(${x} ${y})`}>
      <Label
        {...point(2, 10)}
        anchor="start"
        kind="strong"
        tone={isUp ? undefined : 'fault'}
        text={isUp ? `${role} in term ${node.currentTerm}` : `Server ${id} has crashed`}
      />
      {node.role === 'follower' ? (
        <Label
          x={2}
          y={40}
          anchor="start"
          text={isUp ? vote : `${vote} in term ${node.currentTerm}`}
        />
      ) : (
        [0, 1].map((slot) => (
          <Seal
            key={slot}
            x={13 + 27 * slot}
            y={40}
            radius={13}
            tone="muted"
            text={[...node.votes][slot]}
          />
        ))
      )}
      {node.role !== 'follower' && <Label x={56} y={40} anchor="start" kind="small" text="votes" />}
      <ServerButton {...props} />
      <RaftLog {...{ servers, id }} x={0} y={82} width={stateWidth} isOwnView={viewer === id} />
      <DiskNote servers={servers} id={id} />
    </g>
  )
}

function ServerButton({ state, isUntouched, id, press }: PartProps & { readonly id: NodeId }) {
  const write = state.servers.nextWrite ?? 'A'
  const action = [
    { move: 'elect', text: 'Time out', label: `Time out server ${id}` },
    { move: 'write', text: `Write ${write}`, label: `Write ${write} at server ${id}` },
    { move: 'read', text: 'Read', label: `Read from server ${id}` },
  ].find(({ move }) => press(`${move}${id}`))
  if (action === undefined) return null
  const move = `${action.move}${id}`
  return (
    <Target label={action.label} onPress={press(move)}>
      <Box
        x={133}
        y={40}
        width={78}
        height={30}
        tone={action.move === 'write' ? write : 'ink'}
        text={action.text}
        {...(isUntouched && move === state.firstMove && primaryLook)}
      />
    </Target>
  )
}

/** What a crash would cost a server now. */
function DiskNote({ servers, id }: { readonly servers: RaftServers; readonly id: NodeId }) {
  const at = { x: 2, y: 110, anchor: 'start', kind: 'small' } as const
  if (servers.hasUnwrittenEntries(id))
    return <Label {...at} tone="fault" text="not on disk until next move" />
  if (servers.hasUnwrittenVote(id))
    return <Label {...at} tone="fault" text="its vote is not on disk" />
  return servers.caughtUp.includes(id) ? <Label {...at} text="its log is now on disk" /> : null
}

function Message(props: PartProps & { readonly from: NodeId; readonly to: NodeId }) {
  const { state, layout, viewer, from, to } = props
  const { servers } = state
  const deliverable = servers.waiting(from, to)
  const waiting = deliverable ?? (servers.isAsking(from, to) ? 'vote request' : undefined)
  if (waiting === undefined || (viewer !== undefined && viewer !== to && viewer !== from))
    return null
  const [start, end] = [layout.servers[from], layout.servers[to]] as [Point, Point]
  const value = typeof waiting === 'string' ? undefined : writeIn(waiting)
  const entry = value ? `entry ${value}` : 'no-op'
  const text = waiting === 'vote request' ? 'vote?' : typeof waiting === 'string' ? waiting : entry
  const width = 18 + 7.8 * text.length
  const onLink = between(start, end, 0.27)
  // The two messages of the bottom server would cover its crown, and each other.
  const clearance = Math.max(Math.abs(onLink.x - start.x), width / 2 + crownClearance)
  const at =
    start.y > end.y ? point(start.x + Math.sign(end.x - start.x) * clearance, onLink.y) : onLink
  const length = Math.hypot(end.x - start.x, end.y - start.y)
  const ahead = between(at, end, (start.y === end.y ? width / 2 + 12 : 34) / (0.73 * length))
  return (
    <>
      <Line from={at} to={ahead} tone={value ?? (deliverable ? 'ink' : 'muted')} hasArrow />
      <Moving key={text} {...at} from={start}>
        <Target
          label={`Deliver “${text}” from server ${from} to server ${to}`}
          onPress={props.press(`send${from}${to}`)}
        >
          <Pill
            x={0}
            y={0}
            width={width}
            tone={value}
            text={text}
            {...(!deliverable && { tone: 'muted', fill: 'dashed' })}
          />
        </Target>
      </Moving>
    </>
  )
}

function Client({ state: { servers }, layout: { client } }: PartProps) {
  if (servers.writes.length === 0) return null
  const lost = lostWrite(servers)
  return (
    <>
      <Person {...client} name="Client" />
      {servers.writes.map((write, index) => {
        const at = point(client.x + 48, client.y + 16 + 30 * index)
        const isDone = isCommitted(servers, write)
        const status = write === lost ? 'lost' : isDone ? 'committed' : 'waiting'
        return (
          <g key={write}>
            <Box
              {...at}
              width={36}
              height={24}
              tone={write}
              fill={isDone ? 'solid' : 'dashed'}
              text={write}
            />
            <Label
              {...at}
              x={at.x + 24}
              anchor="start"
              tone={write === lost ? 'violation' : undefined}
              text={status}
            />
          </g>
        )
      })}
    </>
  )
}
