import type { NodeId } from '@quorate/protocol-api'
import type { PictureProps } from '../../kit/game-figure.tsx'
import { Area, Box, Canvas, Label, Line, NodeCircle, Pill, Seal } from '../../kit/shapes.tsx'
import { Target } from '../../kit/targets.tsx'
import type { Value } from '../../kit/values.ts'
import {
  accomplice,
  disagree,
  type EquivocationState,
  needsSignature,
  primary,
} from './equivocation.ts'
import type { Phase } from './pbft-replicas.ts'

/** `columns` has the middle of each backup's column, and the rest the middle of each row. */
const layouts = {
  wide: {
    height: 384,
    columns: [216, 415, 614],
    boxWidth: 178,
    sealGap: 50,
    rows: { primary: 38, proposal: 82, backup: 132, prepare: 191, commit: 288, result: 364 },
  },
  narrow: {
    height: 450,
    columns: [58, 179, 300],
    boxWidth: 114,
    sealGap: 35,
    rows: { primary: 38, proposal: 88, backup: 140, prepare: 224, commit: 344, result: 424 },
  },
}
const boxHeight = 72
/** Without the commit phase, each backup's result is this far below the middle of its signatures. */
const earlyResultOffset = boxHeight / 2 + 16
/** The figure opens without the signatures, and shows each backup's result this far below it. */
const firstResultOffset = 32
const backups = [1, 2, 3]
const quorumSlots = [0, 1, 2]

type Props = PictureProps<EquivocationState> & {
  /** Leaves out the commit phase, for a game in which every prepared backup executes. */
  readonly endsAtPrepare?: boolean
}
type Layout = (typeof layouts)['wide']
type ColumnProps = Props & {
  readonly layout: Layout
  readonly id: NodeId
  readonly x: number
  readonly value: Value
  readonly name: string
}

/** A column for each backup, with the proposal that it got and the signatures that it has counted. */
export function EquivocationPicture(props: Props) {
  const { state, viewer, isNarrow, hasBegun, endsAtPrepare = false } = props
  const layout = isNarrow ? layouts.narrow : layouts.wide
  const { columns, rows, boxWidth } = layout
  const fullHeight = endsAtPrepare ? rows.prepare + earlyResultOffset + 14 : layout.height
  const height = hasBegun ? fullHeight : rows.backup + firstResultOffset + 12
  const middle = columns[1] as number
  const xOf = (id: NodeId) => columns[id - 1] as number
  return (
    <Canvas isNarrow={isNarrow} height={height} label="The primary and three backups">
      {viewer !== undefined && (
        <>
          <Area kind="hidden" x={-8} y={0} width={isNarrow ? 374 : 720} height={height} />
          <Area
            kind="visible"
            x={xOf(viewer) - boxWidth / 2 - 5}
            y={60}
            width={boxWidth + 10}
            height={height - 60}
          />
        </>
      )}
      {backups.map((id) => {
        const x = xOf(id)
        if (viewer !== undefined && viewer !== id)
          return <NodeCircle key={id} x={x} y={rows.backup} radius={16} fill="dashed" text={id} />
        if (!state.replicas.correct.includes(id))
          return <Accomplice key={id} {...{ x, layout, state, endsAtPrepare }} />
        const value = state.replicas.proposalAt(id) as Value
        const name = state.wording.names[value]
        return <Backup key={id} {...props} {...{ layout, id, x, value, name }} />
      })}
      {hasBegun &&
        (endsAtPrepare ? (
          <SignaturesHeading rows={rows} isNarrow={isNarrow} />
        ) : (
          <Headings rows={rows} isNarrow={isNarrow} />
        ))}
      {!isNarrow && <Label x={0} y={rows.backup} anchor="start" kind="small" text="Backups" />}
      <Label
        x={middle}
        y={9}
        kind="strong"
        tone={viewer === undefined ? 'fault' : undefined}
        text={viewer === undefined ? 'You, the lying primary' : 'The primary'}
      />
      <NodeCircle
        x={middle}
        y={rows.primary}
        radius={18}
        text={primary}
        {...(viewer === undefined && { tone: 'fault', fill: 'solid' })}
      />
      {props.isUntouched && viewer === undefined && (
        <Label
          x={isNarrow ? 356 : 702}
          y={isNarrow ? 28 : 20}
          kind="hint"
          anchor="end"
          text={isNarrow ? 'Press a proposal.' : 'Press a proposal to switch it.'}
        />
      )}
    </Canvas>
  )
}

type HeadingProps = Pick<Layout, 'rows'> & { readonly isNarrow: boolean }

function SignaturesHeading({ rows, isNarrow }: HeadingProps) {
  return isNarrow ? (
    <Label x={179} y={rows.prepare - 50} text="Each backup needs three signatures" />
  ) : (
    <Label
      x={0}
      y={rows.prepare - 8}
      anchor="start"
      kind="small"
      text={'Each needs\nthree signatures'}
    />
  )
}

function Headings({ rows, isNarrow }: HeadingProps) {
  if (isNarrow)
    return (
      <>
        <Label x={179} y={rows.prepare - 50} text="Prepare: three nodes sign one proposal" />
        <Label x={179} y={rows.commit - 50} text="Commit: three nodes say they are prepared" />
      </>
    )
  const headings = [
    [rows.proposal - 8, 'Pre-prepare', 'Your proposal'],
    [rows.prepare - 18, 'Prepare', 'Three nodes sign\none proposal'],
    [rows.commit - 18, 'Commit', 'Three nodes say\nthey are prepared'],
  ] as const
  return (
    <>
      {headings.map(([y, title, text]) => (
        <g key={title}>
          <Label x={0} y={y} anchor="start" kind="strong" text={title} />
          <Label x={0} y={y + 19} anchor="start" kind="small" text={text} />
        </g>
      ))}
    </>
  )
}

function Backup(props: ColumnProps) {
  const { layout, isNarrow, id, x, value, name } = props
  const { rows } = layout
  const start = { x: layout.columns[1] as number, y: rows.primary }
  const text = isNarrow ? `${name} first` : `${name} goes first`
  return (
    <>
      <Line from={start} via={{ x, y: start.y }} to={{ x, y: rows.proposal - 15 }} tone={value} />
      <Line from={{ x, y: rows.proposal }} to={{ x, y: rows.backup - 19 }} tone={value} hasArrow />
      <Target
        label={`Switch the proposal “${text}” for backup ${id}`}
        onPress={() => props.play(`switch${id}`)}
        isSuggested={props.isUntouched && id === 3}
      >
        <Pill x={x} y={rows.proposal} width={isNarrow ? 100 : 136} tone={value} text={text} />
      </Target>
      <NodeCircle x={x} y={rows.backup} radius={16} text={id} />
      {props.hasBegun ? (
        <Phases {...props} text={text} />
      ) : (
        <Label
          x={x}
          y={rows.backup + firstResultOffset}
          kind="strong"
          tone={value}
          text={`${props.state.wording.verb} ${name}`}
        />
      )}
    </>
  )
}

function Phases(props: ColumnProps & { readonly text: string }) {
  const isPrepared = props.state.replicas.isPrepared(props.id)
  const NextPhase = isPrepared ? Commit : Unprepared
  return (
    <>
      <Signatures {...props} phase="prepare" text={`“${props.text}”`} isFull={isPrepared} />
      {props.endsAtPrepare ? <EarlyResult {...props} /> : <NextPhase {...props} />}
    </>
  )
}

function EarlyResult({ state, layout: { rows }, id, x, value, name }: ColumnProps) {
  const y = rows.prepare + earlyResultOffset
  return state.replicas.executedBy(id) === undefined ? (
    <Label x={x} y={y} text="waits" />
  ) : (
    <Label x={x} y={y} kind="strong" tone={value} text={`${state.wording.verb} ${name}`} />
  )
}

function Executed({ state, layout: { rows }, isNarrow, x, value, name }: ColumnProps) {
  const [fromY, y] = [rows.commit + boxHeight / 2, rows.result]
  return (
    <>
      <Line from={{ x, y: fromY + 3 }} to={{ x, y: y - 20 }} tone={value} hasArrow />
      <Box
        {...{ x, y }}
        width={isNarrow ? 108 : 136}
        height={34}
        tone={value}
        fill="solid"
        text={`${state.wording.verb} ${name}`}
      />
    </>
  )
}

function Unprepared({ layout: { rows }, viewer, isNarrow, x, name }: ColumnProps) {
  const reason = isNarrow
    ? 'The others have\nalready signed\nthe other one.'
    : 'Only another backup\ncould fill the gap, and\nboth have already\nsigned the other one.'
  return (
    <>
      {viewer === undefined && (
        <Label x={x} y={rows.commit - (isNarrow ? 18 : 32)} kind="hint" text={reason} />
      )}
      <Label
        x={x}
        y={rows.result - (isNarrow ? 9 : 0)}
        text={`is not prepared${isNarrow ? '\n' : ' '}for ${name}`}
      />
    </>
  )
}

function Commit(props: ColumnProps) {
  const { state, layout, isNarrow, id, x, value, name } = props
  const { rows } = layout
  const isExecuted = state.replicas.executedBy(id) !== undefined
  const [top, bottom] = [rows.prepare + boxHeight / 2 + 3, rows.commit - boxHeight / 2 - 3]
  return (
    <>
      {!isNarrow && <Line from={{ x, y: top }} to={{ x, y: bottom }} tone={value} hasArrow />}
      <Label
        x={isNarrow ? x : x + 10}
        y={rows.prepare + boxHeight / 2 + (isNarrow ? 9 : 12)}
        anchor={isNarrow ? 'middle' : 'start'}
        kind="small"
        tone={value}
        text="prepared"
      />
      <Signatures
        {...props}
        phase="commit"
        text={isNarrow ? '“I am prepared”' : `“I am prepared for ${name}”`}
        isFull={isExecuted}
      />
      {isExecuted ? (
        <Executed {...props} />
      ) : (
        <Label
          x={x}
          y={rows.result - (isNarrow ? 9 : 0)}
          text={`waits for a third${isNarrow ? '\n' : ' '}signature`}
        />
      )}
    </>
  )
}

function Signatures(
  props: ColumnProps & { readonly phase: Phase; readonly text: string; readonly isFull: boolean },
) {
  const { state, layout, viewer, isNarrow, id, x, value, phase } = props
  const y = layout.rows[phase]
  const counted = state.replicas.signersAt(id, phase)
  const isOffered = phase === 'commit' && needsSignature(state, id)
  // The reader's signature keeps the last slot, so that the same place gives and withholds it.
  const signers = isOffered ? [...counted.filter((signer) => signer !== primary), primary] : counted
  return (
    <>
      <Box
        {...{ x, y }}
        width={layout.boxWidth}
        height={boxHeight}
        tone={value}
        fill={props.isFull ? 'tinted' : 'dashed'}
      />
      <Label x={x} y={y - 21} kind={isNarrow ? 'small' : 'plain'} tone={value} text={props.text} />
      {quorumSlots.map((slot) => {
        const signer = signers[slot]
        const at = { x: x + (slot - 1) * layout.sealGap, y: y + 12, radius: isNarrow ? 13 : 16 }
        const isFaulty = viewer === undefined && !state.replicas.correct.includes(signer as NodeId)
        const isWithheld = signer !== undefined && !counted.includes(signer)
        return (
          <Target
            key={slot}
            label={
              isWithheld
                ? `Sign a commit message for backup ${id}`
                : `Withhold the signature of node ${primary} from backup ${id}`
            }
            onPress={isOffered && signer === primary && (() => props.play(`sign${id}`))}
          >
            {isWithheld ? (
              <Pill {...at} width={isNarrow ? 39 : 46} tone="fault" text="sign" />
            ) : (
              <Seal {...at} tone={value} text={signer} isFaulty={isFaulty} />
            )}
          </Target>
        )
      })}
    </>
  )
}

function Accomplice(props: Pick<ColumnProps, 'x' | 'layout' | 'state' | 'endsAtPrepare'>) {
  const { x, layout, state } = props
  const { rows, columns, boxWidth } = layout
  const reach = x - (columns[0] as number) - boxWidth / 2
  const resultY = props.endsAtPrepare ? rows.prepare + earlyResultOffset : rows.result
  return (
    <>
      <Line from={{ x, y: rows.primary }} to={{ x, y: rows.backup }} tone="fault" />
      <NodeCircle x={x} y={rows.backup} radius={16} tone="fault" fill="solid" text={accomplice} />
      <Label x={x} y={rows.prepare - 22} kind="strong" tone="fault" text="Accomplice" />
      <Label x={x} y={rows.prepare} kind="hint" text={'It signs what\nyou propose.'} />
      {disagree(state) && (
        <>
          <Line
            from={{ x: x - reach, y: resultY }}
            to={{ x: x + reach, y: resultY }}
            tone="violation"
          />
          <Box x={x} y={resultY} width={26} height={26} tone="violation" fill="solid" text="≠" />
        </>
      )}
    </>
  )
}
