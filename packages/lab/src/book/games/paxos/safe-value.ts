import type { Invariant, NodeId } from '@quorate/protocol-api'
import { paxosInvariants } from '@quorate/protocols/paxos/checks/paxos.invariants'
import type { Paxos, PaxosMessage, Proposal } from '@quorate/protocols/paxos/paxos'
import { type Game, verdict } from '../../kit/game.ts'
import { bytesOf, type Value, valueIn } from '../../kit/values.ts'
import { type PaxosCluster, paxosCluster } from './paxos-nodes.ts'

export const ownBallot = 3

export interface SafeValueState {
  readonly cluster: PaxosCluster
  /** The majority that the reader asks, with the one that joined it first in front. */
  asked: readonly NodeId[]
  proposed: Value | undefined
  isViolated: boolean
  /** Whether the picture shows only what the proposer is told. */
  readonly hidesVotes: boolean
}

const chosenValuesAreStable = paxosInvariants.find(
  ({ property }) => property === 'chosen values are stable',
) as Invariant<Paxos>

/** The reader is the proposer, so the game sends the requests. No learner hears of the votes. */
function ask(cluster: PaxosCluster, acceptors: readonly NodeId[], message: PaxosMessage): void {
  for (const to of acceptors) cluster.hand({ from: 0, to, message })
  cluster.drop((sent) => sent.message.kind !== 'promise' || sent.message.ballot !== ownBallot)
}

function accept(ballot: number, value: Value): PaxosMessage {
  return { kind: 'accept', proposal: { ballot, value: bytesOf(value) } as Proposal }
}

/** The vote that an acceptor has reported with its promise. */
export function reportOf({ cluster }: SafeValueState, id: NodeId) {
  const message = cluster.inFlight.find(({ from }) => from === id)?.message
  const accepted = message?.kind === 'promise' ? message.accepted : undefined
  return accepted && { ballot: accepted.ballot, value: valueIn(accepted.value) }
}

function narration(state: SafeValueState): string {
  if (state.isViolated)
    return '**Now two values are chosen.** {B} had a majority in ballot 2, and the higher ballot number was your only warning.'
  if (state.proposed)
    return '**That is safe.** {B} was already chosen in ballot 2, and your ballot has only chosen it again.'
  const forA = state.asked.filter((id) => reportOf(state, id)?.value === 'A').length
  return [
    'All three acceptors report {B}. Ask others, or make your choice.',
    'One acceptor reports {A}, and two report {B} from a higher ballot. Ask others, or make your choice.',
    'Two acceptors report {A}. Only one reports {B}, but from a higher ballot. Ask others, or make your choice.',
  ][forA] as string
}

export const safeValue: Game<SafeValueState> = {
  title: 'Which value is safe to propose?',
  goal: 'A value may already be chosen, and you hear from only three acceptors of five.',
  start(switched) {
    const cluster = paxosCluster(5)
    ask(cluster, [0, 1, 2], { kind: 'prepare', ballot: 1 })
    ask(cluster, [0, 1], accept(1, 'A'))
    ask(cluster, [2, 3, 4], { kind: 'prepare', ballot: 2 })
    ask(cluster, [2, 3, 4], accept(2, 'B'))
    ask(cluster, [0, 1, 2], { kind: 'prepare', ballot: ownBallot })
    return {
      cluster,
      asked: [0, 1, 2],
      proposed: undefined,
      isViolated: false,
      hidesVotes: switched.has('answers'),
    }
  },
  moves: ({ cluster, asked, proposed }) =>
    proposed
      ? []
      : [
          'A',
          'B',
          ...[0, 1, 2].map((first) => `from${first}`),
          ...cluster.nodes.filter((id) => !asked.includes(id)).map((id) => `ask${id}`),
        ],
  play(state, move) {
    const { cluster, asked } = state
    if (move !== 'A' && move !== 'B') {
      const id = Number(move.at(-1))
      state.asked = move.startsWith('ask') ? [...asked.slice(1), id] : [id, id + 1, id + 2]
      return ask(cluster, state.asked, { kind: 'prepare', ballot: ownBallot })
    }
    state.proposed = move
    // The invariant looks at each acceptor's latest vote, so it gets the old votes beside the new ones.
    const votes = cluster.nodes.map((id) => ({ ...cluster.node(id) }) as Paxos)
    ask(cluster, asked, accept(ownBallot, move))
    votes.push(cluster.node(asked[0] as NodeId))
    state.isViolated = chosenValuesAreStable.broken(new Map(votes.entries())) !== undefined
  },
  narration,
  verdicts: ({ isViolated }) => [
    verdict(
      'Only one value is chosen',
      isViolated && 'Two values are chosen: B in ballot 2 and A in ballot 3',
    ),
  ],
  isWon: ({ proposed }) => proposed === 'B',
  solution: { moves: 'from1 from2 from0 B' },
  options: [{ name: 'answers', label: 'See only the answers' }],
}
