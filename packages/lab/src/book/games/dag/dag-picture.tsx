import type { NodeId } from '@quorate/protocol-api'
import type { Block } from '@quorate/protocols/mysticeti/mysticeti.messages'
import { Button } from '../../controls.tsx'
import type { PictureProps } from '../../kit/game-figure.tsx'
import { Area, Box, between, Canvas, Label, Line, NodeCircle } from '../../kit/shapes.tsx'
import { Target } from '../../kit/targets.tsx'
import { type DagState, dagGame, roundsUpTo } from './dag-game.ts'
import { type DagNodes, nodeIds } from './dag-nodes.ts'

const layouts = {
  wide: { columns: 6, left: 86, gap: 115, boxWidth: 70 },
  narrow: { columns: 5, left: 60, gap: 66, boxWidth: 38 },
}
const boxHeight = 36
const height = 320
const yOf = (node: NodeId) => 60 + 64 * node

type Props = PictureProps<DagState> & {
  readonly boxWidth: number
  readonly firstRound: number
  readonly xOf: (round: number) => number
  readonly evidence: ReturnType<DagNodes['evidenceFor']>
  /** The handler for a move, or false if the move is not allowed. */
  readonly onMove: (move: string) => (() => void) | false
}

/** A row of blocks for each node. The votes and certificates for the selected leader stand out. */
export function DagPicture(given: PictureProps<DagState>) {
  const { state, isNarrow, play } = given
  const { nodes, selected } = state
  const { columns, left, gap, boxWidth } = isNarrow ? layouts.narrow : layouts.wide
  const moves = dagGame.moves(state)
  const nextRound = nodes.newestRound + 1
  // The newest rounds, unless that would hide the selected one. A reader who selects it may want the one before, too.
  const oldestNeeded = state.lastMove.startsWith('show') ? selected - 1 : selected
  const firstRound = Math.max(1, Math.min(oldestNeeded, nextRound - columns + 1))
  const rounds = roundsUpTo(nodes.newestRound).slice(firstRound - 1, firstRound - 1 + columns)
  const xOf = (round: number) => left + gap * (round - firstRound)
  const onMove = (move: string) => moves.includes(move) && (() => play(move))
  const evidence = nodes.evidenceFor(selected)
  const props = { ...given, boxWidth, firstRound, xOf, onMove, evidence }
  const blocks = rounds.flatMap((round) => nodes.blocksIn(round))
  return (
    <Canvas isNarrow={isNarrow} height={height} label="The blocks of four nodes, by round">
      <Area x={xOf(selected) - boxWidth / 2 - 9} y={20} width={boxWidth + 18} height={262} />
      {blocks.map((block) => (
        <References key={`${block.round} ${block.author}`} {...props} block={block} />
      ))}
      {moves.includes('add') && nextRound < firstRound + columns && <NextRound {...props} />}
      {rounds.map((round) => (
        <Round key={round} {...props} round={round} />
      ))}
      {nodeIds.map((id) => (
        <Target key={id} label={`Crash node ${id}`} onPress={onMove(`crash${id}`)}>
          <NodeCircle x={16} y={yOf(id)} radius={14} text={id} isDown={!nodes.cluster.isUp(id)} />
        </Target>
      ))}
      {given.isUntouched && (
        <Label
          x={xOf(2) + boxWidth / 2 + (isNarrow ? 14 : 30)}
          y={yOf(1) - 20}
          kind="hint"
          anchor="start"
          text={
            'Add a round. Or first\npress a dashed block to\ndelay the leader’s block,\nor a node to crash it.'
          }
        />
      )}
    </Canvas>
  )
}

function References(props: Props & { readonly block: Block }) {
  const { block, evidence, xOf, boxWidth, firstRound } = props
  const { proposal, votes, certificates } = evidence
  const supported = certificates.includes(block) ? votes : proposal ? [proposal] : []
  return (
    <>
      {block.references
        .filter(({ round }) => round >= firstRound)
        .map((reference) => {
          const isEvidence = supported.some(
            ({ author, round }) =>
              author === reference.author && round === reference.round && round === block.round - 1,
          )
          return (
            <Line
              key={reference.author}
              from={{ x: xOf(block.round) - boxWidth / 2, y: yOf(block.author) }}
              to={{ x: xOf(reference.round) + boxWidth / 2, y: yOf(reference.author) }}
              tone={isEvidence ? 'ink' : 'muted'}
              width={isEvidence ? 2 : 0.8}
            />
          )
        })}
    </>
  )
}

const statusWords = { commit: 'committed', skip: 'skipped', undecided: 'undecided' }

function Round(props: Props & { readonly round: number }) {
  const { state, round, xOf, boxWidth, onMove } = props
  const { nodes, selected } = state
  const x = xOf(round)
  const leader = nodes.rule.leaderOf(round)
  const { kind } = nodes.statusOf(round)
  const blocks = nodes.blocksIn(round)
  const proposal = blocks.find(({ author }) => author === leader)
  return (
    <>
      <Label
        x={x}
        y={9}
        kind={round === selected && !props.isNarrow ? 'strong' : 'small'}
        text={`round ${round}`}
      />
      {blocks
        .filter((block) => block !== proposal)
        .map((block) => (
          <BlockBox key={block.author} {...props} block={block} />
        ))}
      <Target
        label={`Explain the leader of round ${round}: ${proposal ? wordsIn(props, proposal) : 'none'}`}
        onPress={onMove(`show${round}`)}
      >
        {proposal ? (
          <BlockBox {...props} block={proposal} />
        ) : (
          <Box
            x={x}
            y={yOf(leader)}
            width={boxWidth}
            height={boxHeight}
            tone="fault"
            fill="dashed"
          />
        )}
        <path
          class="shape is-solid tone-ink"
          d={`M${x - 7} ${yOf(leader) - boxHeight / 2 - 3}l-2-8 5 3 4-6 4 6 5-3-2 8z`}
        />
      </Target>
      <Label
        x={x}
        y={props.isNarrow && round % 2 === 0 ? 310 : 294}
        kind="small"
        tone={kind === 'skip' ? 'fault' : kind === 'commit' ? 'ink' : undefined}
        text={statusWords[kind]}
      />
    </>
  )
}

function roleOf({ evidence, isNarrow }: Props, block: Block): string | undefined {
  if (evidence.votes.includes(block)) return 'vote'
  if (evidence.certificates.includes(block)) return isNarrow ? 'cert.' : 'certificate'
  return evidence.nonVotes.includes(block) ? (isNarrow ? 'no' : 'no vote') : undefined
}

const wordsIn = (props: Props, block: Block) =>
  `${props.state.nodes.entryOf(block)?.position ?? ''} ${roleOf(props, block) ?? ''}`.trim()

function BlockBox(props: Props & { readonly block: Block }) {
  const { state, block, xOf, boxWidth, evidence } = props
  const position = state.nodes.entryOf(block)?.position
  const role = roleOf(props, block)
  const isSupport = role !== undefined && !evidence.nonVotes.includes(block)
  const at = { x: xOf(block.round), y: yOf(block.author) }
  const box = { ...at, width: boxWidth, height: boxHeight }
  if (position !== undefined) return <Box {...box} fill="solid" text={position} detail={role} />
  return (
    <>
      <Box {...box} tone={isSupport ? 'ink' : 'muted'} fill={isSupport ? 'tinted' : 'outline'} />
      {role && <Label {...at} kind="small" tone={isSupport ? 'ink' : 'fault'} text={role} />}
    </>
  )
}

/** The blocks that are about to be made, and whether the newest leader's block reaches each in time. */
function NextRound({ state: { nodes, lateAt }, xOf, boxWidth, onMove }: Props) {
  const { newestRound, rule } = nodes
  const x = xOf(newestRound + 1)
  const leader = { x: xOf(newestRound) + boxWidth / 2, y: yOf(rule.leaderOf(newestRound)) }
  return (
    <>
      <Label x={x} y={9} kind="small" text="next" />
      {nodes.living.map((id) => {
        const isLate = lateAt.has(id)
        const from = { x: x - boxWidth / 2, y: yOf(id) }
        const tone = isLate ? 'fault' : 'muted'
        return (
          <g key={id}>
            {rule.proposals(newestRound).length > 0 && (
              <Line
                from={leader}
                to={between(leader, from, isLate ? 0.55 : 1)}
                tone={tone}
                isDotted
              />
            )}
            <Target
              label={`Deliver the leader’s block to node ${id} ${isLate ? 'in time, not late' : 'late'}`}
              onPress={onMove(`delay${id}`)}
            >
              <Box
                {...{ x, tone }}
                y={from.y}
                width={boxWidth}
                height={boxHeight}
                fill="dashed"
                text={isLate ? 'late' : undefined}
              />
            </Target>
          </g>
        )
      })}
    </>
  )
}

export function AddRound({ state, play }: PictureProps<DagState>) {
  return (
    <Button kind="primary" onClick={dagGame.next?.(state) !== undefined && (() => play('add'))}>
      Add a round
    </Button>
  )
}
