import type { NodeId } from '@quorate/protocol-api'
import type { PictureProps } from '../../kit/game-figure.tsx'
import { Area, Canvas, Label, NodeCircle, Pill, Seal } from '../../kit/shapes.tsx'
import { Target } from '../../kit/targets.tsx'
import { values } from '../../kit/values.ts'
import {
  EntryBox,
  Headings,
  ProposalInFlight,
  RowStart,
  rowY,
  type ShownVote,
  StepArrow,
  type TableLayout,
  TimeOutButton,
  tableLayout,
  VoteBox,
} from '../bft/vote-table.tsx'
import { offeredMoves, type PbftState } from './pbft-games.ts'
import type { Phase } from './pbft-replicas.ts'
import type { PbftViews } from './pbft-views.ts'

type PartProps = PictureProps<PbftState> & {
  readonly views: PbftViews
  readonly layout: TableLayout
  /** The action for a move, if the figure offers it now. */
  readonly press: (move: string) => (() => void) | false
}
type RowProps = PartProps & { readonly id: NodeId }

/** A row for each replica. During a view change, it shows the replica's request instead of its votes. */
export function PbftPicture(props: PictureProps<PbftState>) {
  const { state, viewer, isNarrow } = props
  const { views } = state
  const layout = tableLayout(isNarrow)
  const moves = offeredMoves(state)
  const press = (move: string) => moves.includes(move) && (() => props.play(move))
  const part = { ...props, views, layout, press }
  const { width, height, rowHeight } = layout
  const last = isNarrow ? 'Log' : 'Executed'
  return (
    <Canvas isNarrow={isNarrow} height={height} label="Four PBFT nodes and their votes">
      {viewer !== undefined && (
        <>
          <Area kind="hidden" x={-8} y={66} width={width + 16} height={4 * rowHeight} />
          <Area
            kind="visible"
            x={-8}
            y={rowY(layout, viewer) - 30}
            width={width + 16}
            height={rowHeight}
          />
        </>
      )}
      <Status {...part} />
      <Headings
        layout={layout}
        texts={
          views.isChanging
            ? ['', 'View-change request', '', last]
            : ['Pre-prepare', 'Prepare', 'Commit', last]
        }
      />
      {views.cluster.nodes.map((id) => (
        <Row key={id} {...part} id={id} />
      ))}
      {props.isUntouched && viewer === undefined && (
        <Label x={width / 2} y={height - 12} kind="hint" text={state.hint} />
      )}
    </Canvas>
  )
}

function Status({ state, views, layout, viewer, isNarrow, isUntouched, press }: PartProps) {
  const { view, primary, heard, quorum, isChanging } = views
  const isReader = primary === views.reader && viewer === undefined
  const who = isReader ? 'you' : `node ${primary}`
  const text = isChanging
    ? `To open view ${view}, ${who} need${isReader ? '' : 's'}`
    : `View ${view}: ${who} ${isReader ? 'are' : 'is'}${isNarrow ? '' : ' the'} primary`
  return (
    <>
      <Label x={0} y={18} anchor="start" kind="strong" text={text} />
      {isChanging &&
        Array.from({ length: quorum }, (_, slot) => (
          <Seal
            key={slot}
            x={254 + 32 * slot}
            y={18}
            tone="muted"
            text={(viewer ?? primary) === primary ? heard[slot] : undefined}
          />
        ))}
      <TimeOutButton
        layout={layout}
        onPress={press('timeout')}
        isPrimary={isUntouched && state.firstMove === 'timeout'}
      />
    </>
  )
}

function Row(props: RowProps) {
  const { views, layout, viewer, id } = props
  const y = rowY(layout, id)
  if (viewer !== undefined && viewer !== id)
    return (
      <>
        <NodeCircle {...layout.node} y={y} tone="muted" fill="dashed" text={id} />
        {views.isChanging && viewer === views.primary && views.heard.includes(id) && (
          <Request {...props} />
        )}
      </>
    )
  const isByzantine = id === views.reader
  const executed = isByzantine ? undefined : views.executedBy(id)
  const isLeader = id === views.primary
  return (
    <>
      <RowStart {...{ layout, id, isLeader, isByzantine }} note={noteOf(views, id)} />
      {views.isChanging && <Request {...props} />}
      {!views.isChanging && !isByzantine && <Steps {...props} />}
      {executed && <EntryBox {...{ layout, id }} column={3} value={executed} fill="solid" />}
      {!views.isChanging && isByzantine && (
        <Label
          x={layout.note.x}
          y={y}
          anchor="start"
          tone="fault"
          text="You sign whatever a node has accepted."
        />
      )}
    </>
  )
}

function noteOf(views: PbftViews, id: NodeId) {
  if (id === views.reader)
    return views.isChanging
      ? ({ text: 'You always claim\nto have none.', tone: 'fault' } as const)
      : undefined
  const refused = views.refused.get(id)
  if (refused && views.proposalAt(id) === undefined)
    return { text: `refuses ${refused}\nin view ${views.view}`, tone: 'ink' } as const
  const prepared = views.entryOf(id)?.prepared?.prePrepare
  if (prepared === undefined) return undefined
  const value = views.valueWith(prepared.digest)
  return { text: `prepared for ${value}\nin view ${prepared.view}`, tone: value }
}

function Request({ views, layout, press, id }: RowProps) {
  const prepared = views.requests[id]?.prepared[0]?.prePrepare
  const value = prepared && views.valueWith(prepared.digest)
  const text = prepared ? `certificate for ${value}, view ${prepared.view}` : 'no certificate'
  const isHeard = views.heard.includes(id)
  return (
    <Target label={`Deliver the request of node ${id}: ${text}`} onPress={press(`request${id}`)}>
      <Pill
        x={layout.columns[1]}
        y={rowY(layout, id)}
        width={232}
        tone={value ?? 'muted'}
        fill={isHeard ? 'tinted' : 'outline'}
        text={isHeard ? `✓ ${text}` : text}
      />
    </Target>
  )
}

function Steps(props: RowProps) {
  const { views, layout, id } = props
  const value = views.proposalAt(id)
  const isPrepared = views.isPrepared(id)
  return (
    <>
      {value ? (
        <EntryBox {...{ layout, id, value }} column={0} fill={isPrepared ? 'tinted' : 'dashed'} />
      ) : (
        <Proposals {...props} />
      )}
      <Votes {...props} phase="prepare" />
      <Votes {...props} phase="commit" />
      {value && <StepArrow {...{ layout, id }} column={1} tone={value} />}
      {value && isPrepared && <StepArrow {...{ layout, id }} column={2} tone={value} />}
      {views.executedBy(id) && (
        <StepArrow {...{ layout, id }} column={3} tone={views.executedBy(id) ?? 'muted'} />
      )}
    </>
  )
}

/** What can reach a replica that has no proposal yet. */
function Proposals({ state, views, layout, isUntouched, press, id }: RowProps) {
  const isFirst = (move: string) => isUntouched && move === state.firstMove
  const [x, y, width] = [layout.columns[0], rowY(layout, id), layout.widths[0]]
  const onPress = press(`propose${id}`)
  const sent = onPress && views.proposalAt(views.primary)
  if (sent)
    return (
      <ProposalInFlight
        {...{ layout, id, onPress }}
        from={views.primary}
        value={sent}
        isSuggested={isFirst(`propose${id}`)}
      />
    )
  const verb = id === views.primary ? 'Send the command' : 'Propose'
  return (
    <>
      {values.map(
        (value, index) =>
          press(`${value}${id}`) && (
            <Target
              key={value}
              label={`${verb} ${value} to node ${id}`}
              onPress={press(`${value}${id}`)}
              isSuggested={isFirst(`${value}${id}`)}
            >
              <Pill
                x={x + (index - 0.5) * (width / 2 + 2)}
                y={y}
                width={width / 2 - 2}
                tone={value}
                text={value}
              />
            </Target>
          ),
      )}
    </>
  )
}

function Votes(props: RowProps & { readonly phase: Phase }) {
  const { views, layout, viewer, id, phase } = props
  // A replica that has executed the command keeps that certificate, and counts no later commits.
  const committed = phase === 'commit' ? views.entryOf(id)?.committed : undefined
  const tone = committed ? views.valueWith(committed.digest) : (views.proposalAt(id) ?? 'muted')
  const counted = committed?.commits.map(({ replica }) => replica) ?? views.signersAt(id, phase)
  const onPress = props.press(`${phase}${id}`)
  const coming = onPress && viewer === undefined ? views.inFlightTo(id, phase) : []
  const votes = [...counted, ...coming].map(
    (signer): ShownVote => ({
      signer,
      tone,
      isInFlight: !counted.includes(signer),
      isFaulty: signer === views.reader && viewer === undefined,
    }),
  )
  return (
    <VoteBox
      {...{ layout, id, tone, votes, onPress }}
      column={phase === 'prepare' ? 1 : 2}
      slots={views.quorum}
      isComplete={phase === 'prepare' ? views.isPrepared(id) : committed !== undefined}
      label={`Deliver the ${phase} messages to node ${id}`}
    />
  )
}
