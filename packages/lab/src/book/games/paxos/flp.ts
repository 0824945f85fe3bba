import type { NodeId } from '@quorate/protocol-api'
import type { PaxosMessage } from '@quorate/protocols/paxos/paxos'
import { type Game, type Verdict, verdict } from '../../kit/game.ts'
import type { Value, ValueNames } from '../../kit/values.ts'
import {
  ballotAskedFor,
  decisionOf,
  type PaxosCluster,
  paxosCluster,
  startBallot,
  tallyOf,
} from './paxos-nodes.ts'

/** Nodes 0 and 1 propose, and this one's vote would make a majority for either. */
const thirdNode = 2
/** After so many choices, the reader has seen the pattern. */
const choicesToWin = 4

export interface FlpState {
  readonly cluster: PaxosCluster
  readonly names: ValueNames
  readonly noun: string
  /** The ballot that lacks one vote at each point of the run, and its value. */
  readonly path: { readonly ballot: number; readonly value: Value }[]
  /** The higher ballot that has been started meanwhile. */
  nextBallot: number
}

const proposerOf = (ballot: number): NodeId => ballot % 3
const wishOf = (proposer: NodeId): Value => (proposer === 0 ? 'A' : 'B')

/** The value of the latest ballot, if a majority has voted for it. From then on, no other can win. */
export function chosenValue({ cluster, path }: FlpState): Value | undefined {
  const { value, isChosen } = tallyOf(cluster, path.at(-1)?.ballot ?? 0)
  return isChosen ? value : undefined
}

/** The ballot that a request or a vote belongs to. Other answers count as old, so they arrive at once. */
function ballotOf(message: PaxosMessage): number {
  return message.kind === 'accepted' ? message.proposal.ballot : (ballotAskedFor(message) ?? 0)
}

/** The third node promises the next ballot, the other proposer starts a higher one, and all older messages arrive. */
function moveToNextBallot(state: FlpState): void {
  const { cluster, nextBallot: ballot } = state
  const other = 1 - proposerOf(ballot)
  cluster.deliver(({ to, message }) => to === thirdNode && ballotAskedFor(message) === ballot)
  cluster.deliverAll(({ message }) => ballotOf(message) < ballot)
  startBallot(cluster, other, wishOf(other))
  cluster.deliverAll(({ to, message }) => {
    const asked = ballotOf(message)
    return asked < ballot || (asked === ballot && to === other)
  })
  state.nextBallot = cluster.node(other).ballot
  state.path.push({ ballot, value: tallyOf(cluster, ballot).value as Value })
}

function narration(state: FlpState): string {
  const { cluster, path, names } = state
  const chip = (value: Value | undefined) => `{${value}:${names[value ?? 'A']}}`
  const chosen = chosenValue(state)
  if (decisionOf(cluster, 0))
    return `The remaining messages arrive, and all three nodes decide on ${chip(chosen)}. Go back, and try to prevent that.`
  if (chosen)
    return `Two of the three nodes have voted for ${chip(chosen)}. **No order of messages can change the outcome now.**`
  const [earlier, current] = [path.at(-2)?.value, path.at(-1)?.value]
  if (earlier === undefined)
    return `Two messages wait for node 2. One would settle it for ${chip(current)}. The other invites it to a new ${state.noun}, after which it ignores the old one.`
  const late = `The request for ${chip(earlier)} arrived too late to count. In the new ${state.noun}, node ${proposerOf(path.at(-1)?.ballot ?? 0)} has voted for ${chip(current)}, which lacks just one vote.`
  return path.length > choicesToWin ? `${late} **You can keep this up for ever.**` : late
}

function verdicts(state: FlpState): Verdict[] {
  const { cluster, names } = state
  const chosen = chosenValue(state)
  return [
    verdict(
      'No node has crashed',
      cluster.living.size < cluster.nodes.length && 'A node has crashed',
    ),
    chosen
      ? verdict(`${names[chosen]} has won`, false)
      : { kind: 'open', text: 'Still no decision' },
  ]
}

/** @param noun what the figure calls a ballot */
export function flpGame(names: ValueNames, noun = 'ballot'): Game<FlpState> {
  return {
    title: 'You are the network: keep the nodes from deciding',
    goal: 'Each diamond is a state of the whole system. Pick the message that arrives next.',
    start() {
      const cluster = paxosCluster(3)
      startBallot(cluster, 0, wishOf(0))
      const state = { cluster, names, noun, path: [], nextBallot: cluster.node(0).ballot }
      moveToNextBallot(state)
      return state
    },
    moves: (state) =>
      state.cluster.inFlight.length === 0 ? [] : chosenValue(state) ? ['rest'] : ['vote', 'move'],
    play(state, move) {
      const { cluster } = state
      if (move === 'move') moveToNextBallot(state)
      else if (move === 'rest') cluster.deliverAll()
      else cluster.deliver(({ to, message }) => to === thirdNode && message.kind === 'accept')
    },
    next: (state) =>
      state.cluster.inFlight.length === 0 ? undefined : chosenValue(state) ? 'rest' : 'move',
    narration,
    verdicts,
    isWon: (state) => state.path.length > choicesToWin && !chosenValue(state),
    solution: { moves: Array(choicesToWin).fill('move').join(' ') },
  }
}
