import type { NodeId } from '@quorate/protocol-api'
import { type Game, type Verdict, verdict } from '../../kit/game.ts'
import { nodeList } from '../bft/node-list.ts'
import { DagNodes, nodeIds } from './dag-nodes.ts'

const maxRounds = 12

export interface DagState {
  readonly nodes: DagNodes
  /** The nodes that get the newest leader's block only after they have made their next one. */
  readonly lateAt: Set<NodeId>
  /** The round whose leader the picture and the narration explain. */
  selected: number
  lastMove: string
}

export const roundsUpTo = (last: number) => Array.from({ length: last }, (_, index) => index + 1)

/** The moves are `add`, `delay0` and `crash0` for each node, and `show1` for each round. */
export const dagGame: Game<DagState> = {
  title: 'Get a leader skipped, and commit a later one',
  goal: 'Each row is a node, and each column a round. A number is a block’s position in the log.',
  start: () => ({ nodes: new DagNodes(), lateAt: new Set(), selected: 1, lastMove: '' }),
  moves({ nodes, selected }) {
    const { newestRound, living } = nodes
    const shows = roundsUpTo(newestRound).flatMap((round) =>
      round === selected ? [] : `show${round}`,
    )
    if (newestRound === maxRounds) return shows
    // With only three blocks in a round, a node needs all of them, and would wait for a late one.
    const mayDelay = nodes.blocksIn(newestRound).length === nodeIds.length
    const receivers = living.filter((id) => mayDelay && id !== nodes.rule.leaderOf(newestRound))
    const crashes = living.length === nodeIds.length ? living.map((id) => `crash${id}`) : []
    return ['add', ...receivers.map((id) => `delay${id}`), ...crashes, ...shows]
  },
  play(state, move) {
    const { nodes, lateAt } = state
    const number = Number(move.replace(/\D+/, ''))
    state.lastMove = move
    if (move === 'add') addRound(state)
    else if (move.startsWith('show')) state.selected = number
    else if (move.startsWith('crash')) {
      nodes.cluster.crash(number)
      lateAt.delete(number)
    } else if (!lateAt.delete(number)) lateAt.add(number)
  },
  next: ({ nodes }) => (nodes.newestRound < maxRounds ? 'add' : undefined),
  narration(state) {
    const { nodes, lateAt, lastMove } = state
    if (lastMove === '')
      return 'Every node has made a block in round 1. Node 1 leads this round, so its block is marked with a crown.'
    if (lastMove.startsWith('crash'))
      return `Node ${lastMove.at(-1)} {fault:has crashed}. The other three are still a quorum. Add rounds until it is its turn to lead.`
    if (!lastMove.startsWith('delay')) return slotText(state)
    const block = `The leader’s block of round ${nodes.newestRound}`
    return lateAt.size === 0
      ? `${block} will reach every node in time.`
      : `${block} will reach ${nodeList(
          'node',
          nodeIds.filter((id) => lateAt.has(id)),
        )} {fault:too late}. The blocks that are made without it will not count as votes.`
  },
  verdicts: ({ nodes }) => [
    verdict('All logs agree', nodes.cluster.violation('state-machine safety') && 'The logs differ'),
    progress('A leader is skipped', firstSkip(nodes) !== undefined),
    progress('A later one is committed', hasRecovered(nodes)),
  ],
  isWon: ({ nodes }) => hasRecovered(nodes),
  solution: { moves: 'add add delay0 delay1 delay2 add add add add' },
}

const progress = (text: string, isMet: boolean): Verdict => ({
  kind: isMet ? 'held' : 'open',
  text,
})

function firstSkip(nodes: DagNodes): number | undefined {
  return roundsUpTo(nodes.newestRound).find((round) => nodes.statusOf(round).kind === 'skip')
}

function hasRecovered(nodes: DagNodes): boolean {
  return roundsUpTo(nodes.decidedRound)
    .slice(firstSkip(nodes) ?? nodes.decidedRound)
    .some((round) => nodes.statusOf(round).kind === 'commit')
}

/** Selects the leader about which the new round says most: a skipped one, or else the oldest that was undecided. */
function addRound(state: DagState): void {
  const { nodes, lateAt } = state
  const oldest = nodes.decidedRound + 1
  nodes.addRound(lateAt)
  lateAt.clear()
  const previous = nodes.newestRound - 1
  state.selected = nodes.statusOf(previous).kind === 'skip' ? previous : oldest
}

const counted = (count: number, noun: string) =>
  `${count === 0 ? 'no' : count} ${noun}${count === 1 ? '' : 's'}`

function slotText({ nodes, selected: round }: DagState): string {
  const status = nodes.statusOf(round)
  const { proposal, votes, certificates, nonVotes } = nodes.evidenceFor(round)
  const leader = `The leader of round ${round}`
  if (status.kind === 'undecided') return undecidedText(nodes, round)
  if (status.kind === 'skip') {
    if (status.anchor !== undefined)
      return `${leader} is **skipped** after all. The leader of round ${status.anchor} is committed, and its history has no certificate for it.`
    return proposal
      ? `${leader} is **skipped**: ${nonVotes.length} blocks of round ${round + 1} do not point to it, so it can never have 3 votes. A later leader can still bring its block into the log.`
      : `${leader} made no block, so the others timed out. Their ${nonVotes.length} blocks of round ${round + 1} do not point to it, and it is **skipped**.`
  }
  const entries = roundsUpTo(round)
    .flatMap((earlier) => nodes.blocksIn(earlier))
    .filter((block) => nodes.entryOf(block)?.leaderRound === round).length
  const effect =
    round > nodes.decidedRound
      ? `The log must wait for the verdict on round ${nodes.decidedRound + 1}.`
      : `It adds ${counted(entries, 'block')} to the log.`
  return status.anchor === undefined
    ? `${leader} has ${votes.length} votes, and ${certificates.length} blocks point to a quorum of them. With these **certificates**, it is **committed**. ${effect}`
    : `${leader} is **committed** after all, since the committed leader of round ${status.anchor} has a certificate for it in its history. ${effect}`
}

function undecidedText(nodes: DagNodes, round: number): string {
  const { proposal, votes, certificates, nonVotes } = nodes.evidenceFor(round)
  const leader = `The leader of round ${round}`
  if (proposal === undefined) return `${leader} has crashed, and made no block.`
  if (round === nodes.newestRound) return `${leader} has no votes yet. Add a round.`
  if (round + 1 === nodes.newestRound)
    return `${leader} has ${counted(votes.length, 'vote')}, and needs 3. Every block of round ${round + 1} that points to its block counts as a **vote**.`
  return `${leader} has ${counted(certificates.length, 'certificate')}, and is left out by ${counted(nonVotes.length, 'block')} of round ${round + 1}. It takes 3 to commit or to skip it. **A later leader will decide,** and the log waits.`
}
