import type { NodeId } from '@quorate/protocol-api'
import type { PictureProps } from '../../kit/game-figure.tsx'
import { Area, Box, Canvas, Label, NodeCircle, Pill, primaryLook, Seal } from '../../kit/shapes.tsx'
import { Moving, Target } from '../../kit/targets.tsx'
import { valueIn } from '../../kit/values.ts'
import { type BallotState, ballotMoves, isGivenUp, requestFor, wishes } from './ballot-games.ts'
import { decisionOf, isPromiseOnDisk, tallyOf, voteOf } from './paxos-nodes.ts'
import { Tally } from './tally.tsx'

const layouts = {
  wide: { firstColumn: 196, columnWidth: 146, width: 704 },
  narrow: { firstColumn: 100, columnWidth: 103, width: 358 },
}
const headHeight = 132
const rowHeight = 50

type PartProps = PictureProps<BallotState> & {
  readonly columnOf: (id: NodeId) => number
  readonly press: (move: string) => (() => void) | false
}

/** A table with a column for each acceptor and a row for each ballot. */
export function BallotPicture(props: PictureProps<BallotState>) {
  const { state, isNarrow, viewer } = props
  const { firstColumn, columnWidth, width } = isNarrow ? layouts.narrow : layouts.wide
  const moves = ballotMoves(state)
  const part: PartProps = {
    ...props,
    columnOf: (id) => firstColumn + columnWidth * id,
    press: (move) => moves.includes(move) && (() => props.play(move)),
  }
  const height = headHeight + rowHeight * state.maxBallots
  const rowOf = (index: number) => headHeight + rowHeight * (index + 0.5)
  return (
    <Canvas isNarrow={isNarrow} height={height} label="The ballots of three Paxos nodes">
      {Array.from({ length: state.maxBallots }, (_, index) => (
        <Area key={index} x={0} y={rowOf(index) - 23} width={width} height={46} />
      ))}
      {state.cluster.nodes.map((id) =>
        viewer === undefined || viewer === id ? (
          <Acceptor key={id} {...part} id={id} />
        ) : (
          <g key={id}>
            <Area kind="hidden" x={part.columnOf(id) - 50} y={0} width={100} height={height} />
            <NodeCircle x={part.columnOf(id)} y={24} tone="muted" fill="dashed" text={id} />
          </g>
        ),
      )}
      {state.ballots.map((ballot, index) => (
        <Row key={ballot.number} {...part} {...ballot} y={rowOf(index)} />
      ))}
      {props.isUntouched && (
        <Label
          x={width / 2}
          y={rowOf(0)}
          kind="hint"
          text={`Press “Propose A”${part.press('restart0') ? ', or a node to restart it' : ''}.`}
        />
      )}
    </Canvas>
  )
}

function Acceptor({
  state: { cluster },
  id,
  columnOf,
  press,
  isUntouched,
}: PartProps & { readonly id: NodeId }) {
  const x = columnOf(id)
  const { promised, accepted } = cluster.node(id)
  const isOnDisk = isPromiseOnDisk(cluster, id)
  const [vote, decision, wish] = [
    accepted && valueIn(accepted.value),
    decisionOf(cluster, id),
    wishes.get(id),
  ]
  return (
    <>
      <Target label={`Crash and restart node ${id}`} onPress={press(`restart${id}`)}>
        <NodeCircle x={x} y={24} text={id} />
      </Target>
      <Label
        x={x}
        y={60}
        kind="small"
        tone={isOnDisk ? undefined : 'fault'}
        text={promised ? `promised ${promised}` : 'no promise'}
      />
      {!isOnDisk && (
        <Label x={x - 24} y={22} anchor="end" kind="small" tone="fault" text={'not on\ndisk'} />
      )}
      <Label
        x={x}
        y={77}
        kind="small"
        tone={vote}
        text={accepted ? `voted ${vote} in ${accepted.ballot}` : 'no vote'}
      />
      {decision && (
        <Box
          x={x}
          y={107}
          width={94}
          height={30}
          tone={decision}
          fill="solid"
          text={`decided ${decision}`}
        />
      )}
      {press(`ballot${id}`) && (
        <Target label={`Propose ${wish} in a new ballot`} onPress={press(`ballot${id}`)}>
          <Box
            x={x}
            y={107}
            width={94}
            height={30}
            tone={wish}
            text={`Propose ${wish}`}
            {...(isUntouched && wish === 'A' && primaryLook)}
          />
        </Target>
      )}
    </>
  )
}

interface RowProps extends PartProps {
  readonly number: number
  readonly proposer: NodeId
  readonly y: number
}

function Row(props: RowProps) {
  const { state, viewer, isNarrow, number, proposer, y } = props
  const isSeen = (id: NodeId) => viewer === undefined || viewer === id || viewer === proposer
  const { value, isChosen } = tallyOf(state.cluster, number)
  const showsTally = viewer === undefined || viewer === proposer
  return (
    <>
      <Label
        x={isNarrow ? 3 : 12}
        y={y - 9}
        anchor="start"
        kind={isNarrow ? 'small' : 'strong'}
        text={isNarrow ? 'Ballot' : `Ballot ${number}`}
      />
      <Label
        x={12}
        y={y + 9}
        anchor="start"
        kind={isNarrow ? 'strong' : 'small'}
        text={isNarrow ? `${number}` : `of node ${proposer}`}
      />
      {showsTally && isChosen && (
        <Box
          x={props.columnOf(1)}
          y={y}
          width={props.columnOf(2) - props.columnOf(0) + 100}
          height={42}
          tone={value}
          fill="tinted"
        />
      )}
      {state.cluster.nodes.filter(isSeen).map((id) => (
        <Cell key={id} {...props} id={id} />
      ))}
      {showsTally && !isNarrow && <Tally cluster={state.cluster} ballot={number} x={648} y={y} />}
    </>
  )
}

function Cell({
  state,
  number,
  proposer,
  id,
  y,
  columnOf,
  press,
}: RowProps & { readonly id: NodeId }) {
  const x = columnOf(id)
  const request = requestFor(state, number, id)?.message
  const vote = voteOf(state.cluster, id, number)
  if (request) {
    const value = request.kind === 'accept' ? valueIn(request.proposal.value) : undefined
    const text = value ? `accept ${value}` : 'prepare'
    return (
      <Moving key={text} x={x} y={y} from={{ x: columnOf(proposer), y }}>
        <Target
          label={`Deliver “${text}” of ballot ${number} to node ${id}`}
          onPress={press(`send${number}-${id}`)}
        >
          <Pill x={0} y={0} tone={value} text={text} />
        </Target>
      </Moving>
    )
  }
  if (id === proposer && isGivenUp(state, number, proposer))
    return <Label x={x} y={y} text="gave up" />
  if (vote) return <Seal x={x} y={y} radius={17} tone={vote} text={vote} />
  const answer = state.answers.get(`${number}-${id}`)
  const text = answer === 'promise' ? 'promised' : answer === 'decided' ? 'has decided' : 'refused'
  return <Label x={x} y={y} text={text} />
}
