import type { NodeId } from '@quorate/protocol-api'
import type { Vote, VoteType } from '@quorate/protocols/tendermint/tendermint.messages'
import type { PictureProps } from '../../kit/game-figure.tsx'
import { Canvas, Label } from '../../kit/shapes.tsx'
import {
  EntryBox,
  Headings,
  ProposalInFlight,
  RowStart,
  type ShownVote,
  StepArrow,
  type TableLayout,
  TimeOutButton,
  tableLayout,
  VoteBox,
} from '../bft/vote-table.tsx'
import type { TendermintState } from './tendermint-game.ts'
import { type TendermintRounds, valueOfBlock } from './tendermint-rounds.ts'

interface RowProps {
  readonly rounds: TendermintRounds
  readonly layout: TableLayout
  readonly id: NodeId
  /** Whether the reader should deliver this node's proposal first. */
  readonly isSuggested?: boolean
  /** The action for a move, if it is allowed now. */
  readonly press: (move: string) => (() => void) | false
}

/** A row for each node, with its lock and the votes that it has received in this round. */
export function TendermintPicture(props: PictureProps<TendermintState>) {
  const { isNarrow } = props
  const { rounds } = props.state
  const layout = tableLayout(isNarrow)
  const moves = rounds.moves()
  const press = (move: string) => moves.includes(move) && (() => props.play(move))
  const status = `Round ${rounds.round}: node ${rounds.proposer} proposes`
  return (
    <Canvas
      isNarrow={isNarrow}
      height={layout.height}
      label="Four Tendermint nodes and their votes"
    >
      <Label x={0} y={18} anchor="start" kind="strong" text={status} />
      <TimeOutButton layout={layout} onPress={press('timeout')} />
      <Headings
        layout={layout}
        texts={['Proposal', 'Prevote', 'Precommit', isNarrow ? 'Log' : 'Decided']}
      />
      {rounds.cluster.nodes.map((id) =>
        rounds.decisionOf(id) ? (
          <DecidedRow key={id} {...{ rounds, layout, id, press }} />
        ) : (
          <Row
            key={id}
            {...{ rounds, layout, id, press }}
            isSuggested={props.isUntouched && id === 2}
          />
        ),
      )}
      {props.isUntouched && (
        <Label
          x={layout.width / 2}
          y={layout.height - 12}
          kind="hint"
          text="Press a message, and later a box of votes."
        />
      )}
    </Canvas>
  )
}

function Row(props: RowProps) {
  const { rounds, layout, id, press, isSuggested = false } = props
  const { proposal: value, proposer } = rounds
  const lock = rounds.lockOf(id)
  const note = lock && { text: `locked on ${lock.value}\nin round ${lock.round}`, tone: lock.value }
  const isLockedNow = lock?.round === rounds.round
  return (
    <>
      <RowStart {...{ layout, id, note }} isLeader={id === proposer} />
      {value && rounds.hasProposal(id) && (
        <EntryBox {...{ layout, id, value }} column={0} fill={isLockedNow ? 'tinted' : 'dashed'} />
      )}
      {value && !rounds.hasProposal(id) && (
        <ProposalInFlight
          {...{ layout, id, value, isSuggested }}
          from={proposer}
          onPress={press(`propose${id}`)}
        />
      )}
      <Votes {...props} type="prevote" isComplete={isLockedNow} />
      {isLockedNow && <StepArrow {...{ layout, id }} column={2} tone={lock.value} />}
      <Votes {...props} type="precommit" isComplete={false} />
    </>
  )
}

function Votes(props: RowProps & { readonly type: VoteType; readonly isComplete: boolean }) {
  const { rounds, layout, id, type, isComplete } = props
  const onPress = props.press(`${type}${id}`)
  const tone = rounds.proposal ?? 'muted'
  const shown =
    (isInFlight: boolean) =>
    (vote: Vote): ShownVote => ({
      signer: vote.voter,
      tone: vote.id ? tone : 'muted',
      isInFlight,
    })
  const votes = [
    ...rounds.votesAt(id, type).map(shown(false)),
    ...(onPress ? rounds.inFlightTo(id, type).map(shown(true)) : []),
  ]
  return (
    <VoteBox
      {...{ layout, id, tone, votes, isComplete, onPress }}
      column={type === 'prevote' ? 1 : 2}
      slots={rounds.cluster.nodes.length}
      label={`Deliver the ${type}s to node ${id}`}
    />
  )
}

/** A node that has decided keeps only the block and the precommits that prove it. */
function DecidedRow({ rounds, layout, id }: RowProps) {
  const { block, certificate } = rounds.decisionOf(id) as NonNullable<
    ReturnType<TendermintRounds['decisionOf']>
  >
  const tone = valueOfBlock(block)
  const votes = certificate.signatures.map(({ voter }) => ({ signer: voter, tone }))
  const note = { text: `decided ${tone}\nin round ${certificate.round}`, tone }
  return (
    <>
      <RowStart {...{ layout, id, note }} isLeader={id === rounds.proposer} />
      <VoteBox
        {...{ layout, id, tone, votes }}
        column={2}
        slots={votes.length}
        isComplete
        label=""
        onPress={false}
      />
      <StepArrow {...{ layout, id, tone }} column={3} />
      <EntryBox {...{ layout, id }} column={3} value={tone} fill="solid" />
    </>
  )
}
