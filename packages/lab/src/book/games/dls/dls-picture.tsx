import type { NodeId } from '@quorate/protocol-api'
import type { Step } from '@quorate/protocols/dls/phase'
import { Button } from '../../controls.tsx'
import type { PictureProps } from '../../kit/game-figure.tsx'
import { Area, Box, Canvas, Label, Line, NodeCircle, Pill } from '../../kit/shapes.tsx'
import { Target } from '../../kit/targets.tsx'
import type { Value } from '../../kit/values.ts'
import { Padlock } from '../hotstuff/padlock.tsx'
import type { DlsBallots, ShownMessage } from './dls-ballots.ts'

type Props = PictureProps<DlsBallots>
type RowProps = Props & { readonly step: Step; readonly y: number }

const layouts = {
  wide: { first: 222, spacing: 138, width: 112, top: 140, rowHeight: 66 },
  narrow: { first: 45, spacing: 89.5, width: 82, top: 164, rowHeight: 86 },
}
const layoutOf = ({ isNarrow }: Props) => (isNarrow ? layouts.narrow : layouts.wide)
const columnOf = (props: Props, id: NodeId) => layoutOf(props).first + layoutOf(props).spacing * id

const rows: readonly { readonly step: Step; readonly name: string; readonly route: string }[] = [
  { step: 'list', name: '1. Lists', route: 'to the coordinator' },
  { step: 'lock', name: '2. Proposal', route: 'from the coordinator' },
  { step: 'acknowledge', name: '3. Acknowledge', route: 'to the coordinator' },
  { step: 'release', name: '4. Release', route: 'from all to all' },
]

export function DlsPicture(props: Props) {
  const { state, isNarrow } = props
  const { top, rowHeight } = layoutOf(props)
  const ballot = `Ballot ${state.coordinator.phase}`
  return (
    <Canvas
      isNarrow={isNarrow}
      height={top + 3 * rowHeight + 36}
      label={`${ballot}: the locks of four nodes, and the messages of each round`}
    >
      {!isNarrow && <Label x={8} y={36} anchor="start" kind="strong" text={ballot} />}
      {!isNarrow && <Label x={8} y={72} anchor="start" text="Locks" />}
      {state.cluster.nodes.map((id) => (
        <NodeWithLocks key={id} {...props} id={id} />
      ))}
      {rows.map(({ step, name, route }, index) => {
        const y = top + index * rowHeight
        const [above, width] = isNarrow ? [46, 358] : [27, 704]
        return (
          <g key={step}>
            {step === state.step && <Area x={0} y={y - above} width={width} height={rowHeight} />}
            <Label x={8} y={y - (isNarrow ? 35 : 8)} anchor="start" kind="strong" text={name} />
            {isNarrow ? (
              <Label x={350} y={y - 35} anchor="end" kind="small" text={route} />
            ) : (
              <Label x={8} y={y + 11} anchor="start" kind="small" text={route} />
            )}
            {state.rounds[step] && <Row {...props} step={step} y={y} />}
          </g>
        )
      })}
      {props.isUntouched && (
        <Label
          x={columnOf(props, 1.5)}
          y={top + rowHeight}
          kind="hint"
          text="Press a message to make it late, then Next."
        />
      )}
    </Canvas>
  )
}

function NodeWithLocks(props: Props & { readonly id: NodeId }) {
  const { state, id } = props
  const x = columnOf(props, id)
  const [decision, locks] = [state.decisionOf(id), state.locksOf(id)]
  const isCoordinator = id === state.coordinator.host.self
  return (
    <>
      <NodeCircle
        x={x}
        y={36}
        radius={18}
        isLeader={isCoordinator}
        tone={decision}
        fill={decision ? 'solid' : 'outline'}
        text={id}
      />
      {locks.length === 0 && !decision && <Label x={x} y={72} kind="small" text="no lock" />}
      {locks.map(({ value, ballot }, index) => (
        <g key={value}>
          <Padlock x={x - 35} y={72 + 24 * index} tone={value} />
          <Label
            x={x - 24}
            y={73 + 24 * index}
            anchor="start"
            kind="small"
            tone={value}
            text={`${value}, ballot ${ballot}`}
          />
        </g>
      ))}
      {decision && locks.length < 2 && (
        <Label x={x} y={96} kind="strong" tone={decision} text={`decided ${decision}`} />
      )}
    </>
  )
}

function Row(props: RowProps) {
  const { state, step, y } = props
  return (
    <>
      {state.cluster.nodes.map((id) => {
        const message = state.rounds[step]?.get(id)
        if (message) return <Message key={id} {...props} id={id} message={message} />
        if (id === state.coordinator.host.self && step !== 'release')
          return <CoordinatorCell key={id} {...props} />
        return <Label key={id} x={columnOf(props, id)} y={y} text="–" />
      })}
    </>
  )
}

const listText = (values: readonly Value[]) => values.join(' or ') || 'nothing'
const toneOf = (values: readonly Value[]) => (values.length === 1 ? values[0] : undefined)

function wordsOf({ state, step }: RowProps, id: NodeId, message: ShownMessage): [string, string] {
  const text = listText(message.values)
  const released = state.releasedBy(id)
  switch (step) {
    case 'list':
      return [text, 'acceptable']
    case 'lock':
      return [`lock ${text}`, 'certified']
    case 'acknowledge':
      return [text, 'is locked']
    case 'release':
      return [`sees ${text}`, released ? `releases ${released}` : `ballot ${message.ballot}`]
  }
}

function Message(props: RowProps & { readonly id: NodeId; readonly message: ShownMessage }) {
  const { state, play, step, y, id, message } = props
  const { isLate, values } = message
  const x = columnOf(props, id)
  const [text, words] = wordsOf(props, id, message)
  const detail = isLate ? 'late' : words
  const tone = isLate ? 'fault' : toneOf(values)
  const distance = id - state.coordinator.host.self
  const node = { x, y: y + 22 }
  const coordinator = { x: columnOf(props, id - distance) + 36 / distance, y: y + 23 }
  return (
    <>
      {step !== 'release' && !isLate && (
        <Line
          from={step === 'lock' ? coordinator : node}
          to={step === 'lock' ? node : coordinator}
          via={{ x: (x + coordinator.x) / 2, y: y + 36 + 6 * Math.abs(distance) }}
          tone={tone ?? 'ink'}
          width={1.3}
          isDotted={step === state.step}
          hasArrow
        />
      )}
      <Target
        label={`${text} ${detail}, at node ${id}: make it ${isLate ? 'timely' : 'late'}`}
        onPress={step === state.step && !state.isTimely && (() => play(`late${id}`))}
      >
        <Pill
          {...{ x, y, text, detail, tone }}
          width={layoutOf(props).width}
          fill={isLate ? 'dashed' : 'outline'}
        />
      </Target>
    </>
  )
}

/** What the coordinator has in a round: its own list, its proposal, or its count of locks. */
function CoordinatorCell(props: RowProps) {
  const { state, step, y } = props
  const { coordinator, proposal, ownList } = state
  const { host, acknowledged, acknowledgementsNeeded, locks, phase } = coordinator
  const x = columnOf(props, host.self)
  const box = { x, y, width: layoutOf(props).width, height: 42 }
  if (step === 'list')
    return <Box {...box} tone={toneOf(ownList)} text={listText(ownList)} detail="its own list" />
  if (proposal === undefined)
    return <Label x={x} y={y} kind="small" text={step === 'lock' ? 'no proposal' : '–'} />
  if (step === 'lock') {
    const lists = locks.find((lock) => lock.phase === phase)?.proof.length
    return (
      <Box {...box} tone={proposal} fill="tinted" text={proposal} detail={`on ${lists} lists`} />
    )
  }
  const isDecided = acknowledged.size >= acknowledgementsNeeded
  return (
    <Box
      {...box}
      tone={proposal}
      fill={isDecided ? 'solid' : 'dashed'}
      text={`${acknowledged.size} ${acknowledged.size === 1 ? 'lock' : 'locks'}`}
      detail={isDecided ? `decides ${proposal}` : `needs ${acknowledgementsNeeded}`}
    />
  )
}

export function Stabilise({ state, play, hasBegun }: Props) {
  if (!hasBegun) return null
  return (
    <Button onClick={!state.isTimely && !state.haveAllDecided && (() => play('gst'))}>
      {state.isTimely ? 'The network is timely' : 'Make the network timely (GST)'}
    </Button>
  )
}
