import type { NodeId } from '@quorate/protocol-api'
import { commander } from '@quorate/protocols/byzantine-generals/byzantine-generals'
import { Button } from '../../controls.tsx'
import type { PictureProps } from '../../kit/game-figure.tsx'
import {
  Area,
  Box,
  Canvas,
  Label,
  Line,
  NodeCircle,
  Pill,
  type Point,
  Seal,
} from '../../kit/shapes.tsx'
import { Target } from '../../kit/targets.tsx'
import { type GeneralsState, tones } from './generals-games.ts'
import type { GeneralsRun } from './generals-run.ts'

const rows = { commander: 40, order: 92, lieutenant: 146, reports: 222 }
const reportPitch = 50

type PartProps = PictureProps<GeneralsState> & {
  readonly run: GeneralsRun
  readonly lieutenants: readonly NodeId[]
  readonly xOf: (general: NodeId) => number
  readonly columnWidth: number
}
type ColumnProps = PartProps & { readonly id: NodeId }

const decisionY = (lieutenants: readonly NodeId[]) =>
  rows.reports + reportPitch * (lieutenants.length - 1) + 12

/** A column for each lieutenant: the order that he got, what the others report, and what he does. */
export function GeneralsPicture(props: PictureProps<GeneralsState>) {
  const { viewer, isNarrow } = props
  const { run } = props.state
  const lieutenants = run.cluster.nodes.slice(1)
  const [left, width] = isNarrow ? [0, 358] : [110, 594]
  const pitch = width / lieutenants.length
  const xOf = (id: NodeId) => left + (id === commander ? width / 2 : (id - 0.5) * pitch)
  const columnWidth = Math.min(176, pitch - 6)
  const part = { ...props, run, lieutenants, xOf, columnWidth }
  const height = decisionY(lieutenants) + 24
  const shown = viewer === undefined ? lieutenants : [viewer]
  return (
    <Canvas isNarrow={isNarrow} height={height} label="A commander and his lieutenants">
      {viewer !== undefined && (
        <>
          <Area kind="hidden" x={-8} y={0} width={left + width + 16} height={height} />
          <Area
            kind="visible"
            x={xOf(viewer) - columnWidth / 2 - 2}
            y={68}
            width={columnWidth + 4}
            height={height - 68}
          />
        </>
      )}
      {viewer === undefined &&
        run.loyal.map((id) => (
          <Area
            key={id}
            x={xOf(id) - columnWidth / 2}
            y={68}
            width={columnWidth}
            height={height - 68}
          />
        ))}
      {!isNarrow && <Headings resultY={decisionY(lieutenants)} />}
      {shown.map((id) => (
        <GivenOrder key={id} {...part} id={id} />
      ))}
      {run.loyal
        .filter((id) => shown.includes(id))
        .map((id) => (
          <Reports key={id} {...part} id={id} />
        ))}
      {run.cluster.nodes.map((id) => (
        <General key={id} {...part} id={id} />
      ))}
      {props.isUntouched && viewer === undefined && (
        <Label
          x={xOf(run.traitor)}
          y={rows.reports - 8}
          kind="hint"
          text={'Press your\nreport to\nchange it.'}
        />
      )}
    </Canvas>
  )
}

export function GeneralsActions({ state: { run }, play, hasBegun }: PictureProps<GeneralsState>) {
  if (!hasBegun) return null
  const other = run.traitor === commander ? run.army.generals - 1 : commander
  return (
    <Button onClick={() => play(`be${other}`)}>
      Be {other === commander ? 'the commander' : `lieutenant ${other}`} instead
    </Button>
  )
}

function Headings({ resultY }: { readonly resultY: number }) {
  return (
    <>
      <Label x={0} y={rows.order - 8} anchor="start" kind="strong" text="Round 1" />
      <Label x={0} y={rows.order + 11} anchor="start" kind="small" text="The order" />
      <Label x={0} y={rows.lieutenant} anchor="start" kind="small" text="Lieutenants" />
      <Label x={0} y={rows.reports - 8} anchor="start" kind="strong" text="Round 2" />
      <Label x={0} y={rows.reports + 11} anchor="start" kind="small" text="The reports" />
      <Label x={0} y={resultY} anchor="start" kind="strong" text="Decision" />
    </>
  )
}

function General({ run, viewer, xOf, id }: ColumnProps) {
  const [x, y] = [xOf(id), id === commander ? rows.commander : rows.lieutenant]
  const isTraitor = id === run.traitor && viewer === undefined
  const isHidden = viewer !== undefined && viewer !== id
  const tone = isTraitor ? 'fault' : undefined
  return (
    <>
      <NodeCircle
        {...{ x, y, tone }}
        radius={18}
        text={id}
        fill={isTraitor ? 'solid' : isHidden ? 'dashed' : 'outline'}
      />
      {id === commander && (
        <Label
          x={x}
          y={10}
          kind="strong"
          tone={tone}
          text={isTraitor ? 'You, the commander' : 'Commander'}
        />
      )}
      {id !== commander && isTraitor && (
        <Label x={x + 24} y={y} anchor="start" kind="strong" tone={tone} text="You" />
      )}
    </>
  )
}

function GivenOrder(props: ColumnProps) {
  const { run, xOf, id } = props
  const x = xOf(id)
  const tone = tones[run.said(commander, id)]
  const from = { x: xOf(commander), y: rows.commander }
  return (
    <>
      <Line from={from} via={{ x, y: from.y }} to={{ x, y: rows.order - 15 }} tone={tone} />
      <Line from={{ x, y: rows.order }} to={{ x, y: rows.lieutenant - 21 }} tone={tone} hasArrow />
      <Message {...props} from={commander} x={x} y={rows.order} />
    </>
  )
}

function Reports(props: ColumnProps) {
  const { run, lieutenants, xOf, columnWidth, id } = props
  const x = xOf(id)
  const senders = lieutenants.filter((other) => other !== id)
  const decision = run.decisionOf(id)
  return (
    <>
      {senders.map((from, index) => {
        const y = rows.reports + reportPitch * index
        const defect = run.defectOf(from, id)
        const side = Math.sign(from - id)
        return (
          <g key={from}>
            <Line
              from={{ x: xOf(from), y: rows.lieutenant }}
              to={{ x: x + side * (14 + 10 * Math.abs(from - id)), y: rows.reports - 24 }}
              tone={tones[run.said(from, id)]}
              isDotted={run.army.isLate}
              hasArrow
            />
            <Message {...props} {...{ from, x, y }} />
            {defect && (
              <Label x={x} y={y + 30} kind="small" tone="fault" text={`${defect}, so ignored`} />
            )}
          </g>
        )
      })}
      <Box
        x={x}
        y={decisionY(lieutenants)}
        width={Math.min(136, columnWidth - 10)}
        height={34}
        tone={tones[decision]}
        fill="solid"
        text={`${id} ${decision}s`}
      />
    </>
  )
}

/** An order or a report. With signed orders, a seal stands for the commander's signature. */
function Message(props: ColumnProps & Point & { readonly from: NodeId }) {
  const { run, viewer, isNarrow, columnWidth, from, id, x, y } = props
  const order = run.said(from, id)
  const defect = from === commander ? undefined : run.defectOf(from, id)
  const text =
    from === commander
      ? order
      : `${from}${isNarrow || run.army.isSigned ? ':' : ' says'} “${order}”`
  const width = columnWidth - (run.army.isSigned || isNarrow ? 10 : 22)
  const tone = tones[order]
  const ring = { x: x - width / 2 - 4, y: y - 19, width: width + 8, height: 38, rx: 19 }
  return (
    <>
      {from === run.traitor && viewer === undefined && (
        <g class="shape tone-fault">
          <rect class="stroke" {...ring} />
        </g>
      )}
      <Target
        label={`Change ${text} for lieutenant ${id}`}
        onPress={from === run.traitor && (() => props.play(`switch${id}`))}
        isSuggested={props.isUntouched && id === 1}
      >
        <Pill {...{ x, y, width, tone, text }} fill={defect ? 'dashed' : 'outline'} />
      </Target>
      {run.army.isSigned && (
        <g pointer-events="none">
          <Seal
            x={x + width / 2 - 16}
            y={y}
            radius={11}
            tone={tone}
            text={defect === 'forged' ? undefined : commander}
          />
        </g>
      )}
    </>
  )
}
