// The parts of a picture with a row for each node, and a column for each step from proposal to decision.

import type { NodeId } from '@quorate/protocol-api'
import {
  Box,
  Label,
  Line,
  NodeCircle,
  Pill,
  type Point,
  primaryLook,
  Seal,
  type Tone,
} from '../../kit/shapes.tsx'
import { Target } from '../../kit/targets.tsx'

/** `columns` and `widths` are for the proposal, the two votes and the decision. */
const layouts = {
  wide: {
    width: 704,
    height: 336,
    rowHeight: 62,
    node: { x: 20, radius: 17 },
    note: { x: 48, y: -8 },
    columns: [232, 372, 536, 668],
    widths: [84, 136, 136, 66],
  },
  narrow: {
    width: 358,
    height: 410,
    rowHeight: 76,
    node: { x: 16, radius: 15 },
    note: { x: 38, y: 32 },
    columns: [72, 161, 263, 338],
    widths: [68, 97, 97, 38],
  },
} as const

export type TableLayout = (typeof layouts)[keyof typeof layouts]
type Column = 0 | 1 | 2 | 3

export const tableLayout = (isNarrow: boolean) => (isNarrow ? layouts.narrow : layouts.wide)

const headingsY = 56
const cellHeight = 42

export function rowY({ rowHeight }: TableLayout, id: NodeId): number {
  return 96 + rowHeight * id
}

export function Headings(props: { readonly layout: TableLayout; readonly texts: string[] }) {
  const { layout, texts } = props
  return (
    <>
      {texts.map((text, column) => (
        <Label
          key={column}
          x={layout.columns[column] as number}
          y={headingsY}
          kind={layout === layouts.narrow ? 'small' : 'plain'}
          text={text}
        />
      ))}
    </>
  )
}

export function RowStart(props: {
  readonly layout: TableLayout
  readonly id: NodeId
  readonly isLeader: boolean
  readonly isByzantine?: boolean
  /** Two lines, which a phone shows as one. */
  readonly note?: { readonly text: string; readonly tone: Tone } | undefined
}) {
  const { layout, id, isLeader, isByzantine, note } = props
  const y = rowY(layout, id)
  return (
    <>
      <NodeCircle
        {...layout.node}
        y={y}
        text={id}
        isLeader={isLeader}
        {...(isByzantine && { tone: 'fault', fill: 'solid' })}
      />
      {note && (
        <Label
          x={layout.note.x}
          y={y + layout.note.y}
          anchor="start"
          kind="small"
          tone={note.tone}
          text={layout === layouts.narrow ? note.text.replace('\n', ' ') : note.text}
        />
      )}
    </>
  )
}

/** The arrow into a column from the one before. A phone has no room for it. */
export function StepArrow(props: {
  readonly layout: TableLayout
  readonly id: NodeId
  readonly column: 1 | 2 | 3
  readonly tone: Tone
}) {
  const { layout, column, tone } = props
  if (layout === layouts.narrow) return null
  const y = rowY(layout, props.id)
  const edge = (at: Column, side: number): Point => ({
    x: layout.columns[at] + side * (layout.widths[at] / 2 + 4),
    y,
  })
  return <Line from={edge((column - 1) as Column, 1)} to={edge(column, -1)} tone={tone} hasArrow />
}

export interface ShownVote {
  readonly signer: NodeId
  readonly tone: Tone
  /** Whether it has yet to arrive. */
  readonly isInFlight?: boolean
  readonly isFaulty?: boolean
}

/** The votes that one node has of one kind, with a gap for each that it lacks. A press delivers those in flight. */
export function VoteBox(props: {
  readonly layout: TableLayout
  readonly id: NodeId
  readonly column: 1 | 2
  readonly tone: Tone
  readonly votes: readonly ShownVote[]
  readonly slots: number
  readonly isComplete: boolean
  readonly label: string
  readonly onPress: (() => void) | false
}) {
  const { layout, column, votes, slots } = props
  const [x, y, width] = [layout.columns[column], rowY(layout, props.id), layout.widths[column]]
  const gap = (width - 6) / Math.max(3, slots)
  return (
    <>
      <Target label={props.label} onPress={props.onPress}>
        <Box
          {...{ x, y, width }}
          height={cellHeight}
          tone={props.tone}
          fill={props.isComplete ? 'tinted' : props.onPress ? 'outline' : 'dashed'}
        />
      </Target>
      <g pointer-events="none">
        {Array.from({ length: slots }, (_, slot) => (
          <Seal
            key={slot}
            x={x + (slot - (slots - 1) / 2) * gap}
            y={y}
            radius={Math.min(14, gap / 2 - (slots > 3 ? 0.5 : 3))}
            text={votes[slot]?.signer}
            tone={votes[slot]?.tone}
            fill={votes[slot]?.isInFlight ? 'dashed' : 'solid'}
            isFaulty={votes[slot]?.isFaulty === true}
          />
        ))}
      </g>
    </>
  )
}

/** An entry in the first or the last column. */
export function EntryBox(props: {
  readonly layout: TableLayout
  readonly id: NodeId
  readonly column: 0 | 3
  readonly value: 'A' | 'B'
  readonly fill: 'dashed' | 'tinted' | 'solid'
}) {
  const { layout, column, value } = props
  return (
    <Box
      x={layout.columns[column]}
      y={rowY(layout, props.id)}
      width={layout.widths[column]}
      height={32}
      tone={value}
      fill={props.fill}
      text={value}
    />
  )
}

export function ProposalInFlight(props: {
  readonly layout: TableLayout
  readonly id: NodeId
  readonly from: NodeId
  readonly value: 'A' | 'B'
  readonly onPress: (() => void) | false
  readonly isSuggested: boolean
}) {
  const { layout, id, from, value } = props
  return (
    <Target
      label={`Deliver the proposal ${value} from ${from} to node ${id}`}
      isSuggested={props.isSuggested}
      onPress={props.onPress}
    >
      <Pill
        x={layout.columns[0]}
        y={rowY(layout, id)}
        width={layout.widths[0]}
        tone={value}
        text={layout === layouts.narrow ? value : `${value} from ${from}`}
      />
    </Target>
  )
}

export function TimeOutButton(props: {
  readonly layout: TableLayout
  readonly onPress: (() => void) | false
  readonly isPrimary?: boolean
}) {
  if (!props.onPress) return null
  return (
    <Target label="Time out" onPress={props.onPress}>
      <Box
        x={props.layout.width - 48}
        y={18}
        width={90}
        height={32}
        text="Time out"
        {...(props.isPrimary && primaryLook)}
      />
    </Target>
  )
}
