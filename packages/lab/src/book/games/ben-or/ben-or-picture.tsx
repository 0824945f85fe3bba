import type { NodeId } from '@quorate/protocol-api'
import type { Bit } from '@quorate/protocols/ben-or/ben-or'
import { Button } from '../../controls.tsx'
import type { PictureProps } from '../../kit/game-figure.tsx'
import { Area, Box, Canvas, Label, Line, Pill, type Point, Seal } from '../../kit/shapes.tsx'
import { Moving, Target } from '../../kit/targets.tsx'
import { toneOf } from './ben-or-game.ts'
import type { BenOrRounds, NodeRound, Step } from './ben-or-rounds.ts'

type Props = PictureProps<BenOrRounds>

const layouts = {
  wide: { first: 234, spacing: 188, report: 62, proposal: 196, outcome: 304, history: 332 },
  narrow: { first: 58, spacing: 121, report: 88, proposal: 244, outcome: 352, history: 386 },
}
const layoutOf = ({ isNarrow }: Props) => (isNarrow ? layouts.narrow : layouts.wide)
const columnOf = (props: Props, id: NodeId) => layoutOf(props).first + layoutOf(props).spacing * id

const inboxWidth = (isNarrow: boolean) => (isNarrow ? 106 : 124)

const headings = {
  report: ['1. Reports', 'Two that match\nmake a proposal'],
  proposal: ['2. Proposals', 'Two proposals\nmake a decision'],
} as const

export function BenOrPicture(props: Props) {
  const { state, isNarrow } = props
  const layout = layoutOf(props)
  const round = state.rounds.length
  return (
    <Canvas
      isNarrow={isNarrow}
      height={layout.history + 58}
      label={`The reports, proposals and coins of three nodes in round ${round}`}
    >
      {!isNarrow && <Label x={0} y={16} anchor="start" kind="strong" text={`Round ${round}`} />}
      {(['report', 'proposal'] as const).map((step) => (
        <Heading key={step} step={step} y={layout[step]} isNarrow={isNarrow} />
      ))}
      {state.current.map(({ sent, outcome }, id) => {
        const x = columnOf(props, id)
        return (
          <g key={`${round} ${x}`}>
            <Label x={x + 18} y={16} anchor="end" kind="strong" text={`Node ${id}`} />
            <Box x={x + 38} y={16} width={26} height={26} {...shown(sent.report)} />
            <Inbox {...props} id={id} step="report" />
            {state.step === 'report' ? (
              <EmptyInbox x={x} y={layout.proposal + 57} isNarrow={isNarrow} />
            ) : (
              <Inbox {...props} id={id} step="proposal" />
            )}
            {outcome && <Outcome x={x} y={layout.outcome} outcome={outcome} />}
          </g>
        )
      })}
      {props.isUntouched && (
        <Label
          x={columnOf(props, 1)}
          y={layout.report + 94}
          kind="hint"
          text="Press one of the two reports for each node."
        />
      )}
      <History {...props} />
    </Canvas>
  )
}

export function NextRound({ state, play }: Props) {
  if (state.step !== undefined || state.haveAllDecided) return null
  return (
    <Button kind="primary" onClick={() => play('round')}>
      Start the next round
    </Button>
  )
}

function shown(bit: Bit | undefined) {
  return bit ? { tone: toneOf(bit), text: bit } : { tone: 'muted' as const, text: '–' }
}

function Heading(props: { readonly step: Step; readonly y: number; readonly isNarrow: boolean }) {
  const { step, y, isNarrow } = props
  const [name, rule] = headings[step]
  return (
    <>
      <Label x={0} y={isNarrow ? y - 38 : y} anchor="start" kind="strong" text={name} />
      {isNarrow ? (
        <Label x={358} y={y - 38} anchor="end" kind="small" text={rule.replace('\n', ' ')} />
      ) : (
        <Label x={0} y={y + 20} anchor="start" kind="small" text={rule} />
      )}
    </>
  )
}

/** The two messages on their way to a node, and under them its own message beside the one that arrived. */
function Inbox(props: Props & { readonly id: NodeId; readonly step: Step }) {
  const { state, isNarrow, id, step } = props
  const [x, y] = [columnOf(props, id), layoutOf(props)[step]]
  const { sent, heard } = state.of(id)
  const sender = heard[step]
  const [own, other] = [sent[step], sender === undefined ? undefined : state.of(sender).sent[step]]
  const match = own === other ? own : undefined
  const pillOf = (from: NodeId) => ({
    x: x + (isNarrow ? 27 : 42) * (2 * state.others(id).indexOf(from) - 1),
    y,
  })
  const gap = { x: x + 31, y: y + 57 }
  return (
    <>
      {state.others(id).map((from) => (
        <Message key={from} {...props} {...pillOf(from)} from={from} gap={gap} />
      ))}
      <Box
        x={x}
        y={gap.y}
        width={inboxWidth(isNarrow)}
        height={38}
        tone={match ? toneOf(match) : 'muted'}
        fill={match ? 'tinted' : 'dashed'}
      />
      <Label x={x - 36} y={gap.y} kind="small" text="own" />
      <Seal x={x - 4} y={gap.y} {...shown(own)} />
      {sender === undefined ? (
        <Seal {...gap} />
      ) : (
        <Moving {...gap} from={pillOf(sender)}>
          <Seal x={0} y={0} {...shown(other)} />
        </Moving>
      )}
      {step === 'report' && sender !== undefined && (
        <Label
          x={x}
          y={y + 89}
          tone={sent.proposal && toneOf(sent.proposal)}
          text={sent.proposal ? `proposes ${sent.proposal}` : 'no proposal'}
        />
      )}
    </>
  )
}

function EmptyInbox({ x, y, isNarrow }: Point & { readonly isNarrow: boolean }) {
  return (
    <>
      <Box x={x} y={y} width={inboxWidth(isNarrow)} height={38} tone="muted" fill="dashed" />
      <Seal x={x - 4} y={y} />
      <Seal x={x + 31} y={y} />
    </>
  )
}

function Message(
  props: Props &
    Point & {
      readonly id: NodeId
      readonly step: Step
      readonly from: NodeId
      readonly gap: Point
    },
) {
  const { state, play, isNarrow, x, y, id, step, from, gap } = props
  const bit = state.of(from).sent[step]
  const sender = state.of(id).heard[step]
  const isLate = sender !== undefined && sender !== from
  const [text, detail] = [bit ?? 'none', isLate ? 'late' : `from ${from}`]
  const tone = bit && !isLate ? toneOf(bit) : 'muted'
  return (
    <>
      {!isLate && (
        <Line
          from={{ x, y: y + 22 }}
          to={{ x: gap.x, y: gap.y - 19 }}
          tone={tone}
          isDotted={sender === undefined}
        />
      )}
      <Target
        label={`${text} ${detail}: deliver this ${step} to node ${id}`}
        onPress={sender === undefined && (() => play(`to${id}from${from}`))}
        isSuggested={props.isUntouched && id === 1 && from === 0}
      >
        <Pill
          {...{ x, y, text, detail, tone }}
          width={isNarrow ? 52 : 72}
          fill={isLate ? 'dashed' : 'outline'}
        />
      </Target>
    </>
  )
}

function Outcome({ x, y, outcome }: Point & { readonly outcome: Required<NodeRound>['outcome'] }) {
  const { kind, bit } = outcome
  const verb = { tossed: 'tosses', adopted: 'adopts', decided: 'decided' }[kind]
  return (
    <>
      <Label x={x + 12} y={y} anchor="end" kind="strong" text={verb} />
      <NewBit x={x + 34} y={y} size={32} kind={kind} bit={bit} />
    </>
  )
}

/** The bit with which a node ends a round. A coin has a rim, which tells it from a node. */
function NewBit(props: Point & Required<NodeRound>['outcome'] & { readonly size: number }) {
  const { x, y, size, kind, bit } = props
  if (kind !== 'tossed')
    return (
      <Box
        {...{ x, y, ...shown(bit) }}
        width={size - 4}
        height={size - 4}
        fill={kind === 'decided' ? 'solid' : 'outline'}
      />
    )
  return (
    <g class={`shape tone-${toneOf(bit)}`} transform={`translate(${x} ${y})`}>
      <circle r={size / 2} stroke-width={1} />
      <circle r={size / 2 - 2.5} stroke-width={1} />
      <text>{bit}</text>
    </g>
  )
}

/** How each of the latest rounds ended. */
function History(props: Props) {
  const { state, isNarrow } = props
  const y = layoutOf(props).history
  const [columns, width] = isNarrow ? [4, 89.5] : [7, 100.5]
  const first = Math.max(0, state.rounds.length - columns)
  return (
    <>
      {state.rounds.slice(first).map((round, column) => {
        const x = (column + 0.5) * width
        return (
          <g key={x}>
            <Area x={column * width + 1} y={y} width={width - 3} height={56} />
            <Label x={x} y={y + 13} kind="small" text={`Round ${first + column + 1}`} />
            {round.map(({ outcome }, id) => {
              const at = { x: x + 27 * (id - 1), y: y + 37 }
              return outcome ? (
                <NewBit key={at.x} {...at} {...outcome} size={25} />
              ) : (
                <Seal key={at.x} {...at} radius={12} />
              )
            })}
          </g>
        )
      })}
    </>
  )
}
