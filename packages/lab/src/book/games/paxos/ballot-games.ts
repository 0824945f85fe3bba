import type { NodeId } from '@quorate/protocol-api'
import { paxosMutants } from '@quorate/protocols/paxos/checks/paxos.mutants'
import { Paxos, type PaxosMessage, type Proposal } from '@quorate/protocols/paxos/paxos'
import { type Game, verdict } from '../../kit/game.ts'
import { withPlantedBugs } from '../../kit/planted-bugs.ts'
import { type Value, valueIn } from '../../kit/values.ts'
import {
  ballotAskedFor,
  decisionOf,
  type PaxosCluster,
  paxosCluster,
  startBallot,
  tallyOf,
} from './paxos-nodes.ts'
import { paxosRules } from './paxos-rules.ts'

/** The proposers, and what their clients want. */
export const wishes: ReadonlyMap<NodeId, Value> = new Map([
  [0, 'A'],
  [2, 'B'],
])

export interface BallotState {
  readonly cluster: PaxosCluster
  readonly maxBallots: number
  readonly offered: RegExp
  /** In rising order. */
  readonly ballots: { readonly number: number; readonly proposer: NodeId }[]
  /** What each acceptor has last answered in each ballot, keyed by `BALLOT-ACCEPTOR`. */
  readonly answers: Map<string, PaxosMessage['kind']>
  narration: string
}

/** The oldest request of a ballot that waits for an acceptor. */
export function requestFor({ cluster }: BallotState, ballot: number, acceptor: NodeId) {
  return cluster.inFlight.find(
    ({ to, message }) => to === acceptor && ballotAskedFor(message) === ballot,
  )
}

/** Whether a ballot can get no value any more: its proposer has restarted, or has moved on to a higher ballot. */
export function isGivenUp({ cluster }: BallotState, ballot: number, proposer: NodeId): boolean {
  const node = cluster.node(proposer)
  const isPreparing = node.phase === 'prepare' && node.ballot === ballot
  return !isPreparing && tallyOf(cluster, ballot).value === undefined
}

/** `ballot0` lets node 0 start a ballot, `send3-1` delivers ballot 3's request to node 1, and `restart1` reboots it. */
export function ballotMoves(state: BallotState): string[] {
  const { cluster, ballots } = state
  // The game ends here, because a node that heard of the other decision would stop with an error.
  if (cluster.violation('agreement')) return []
  const proposers = [...wishes.keys()].filter((id) => decisionOf(cluster, id) === undefined)
  return [
    ...ballots.flatMap(({ number }) =>
      cluster.nodes
        .filter((id) => requestFor(state, number, id))
        .map((id) => `send${number}-${id}`),
    ),
    ...(ballots.length < state.maxBallots ? proposers.map((id) => `ballot${id}`) : []),
    ...cluster.nodes.map((id) => `restart${id}`),
  ].filter((move) => state.offered.test(move))
}

function play(state: BallotState, move: string): void {
  const [first = 0, second = 0] = (move.match(/\d+/g) ?? []).map(Number)
  if (move.startsWith('ballot')) state.narration = beginBallot(state, first)
  else if (move.startsWith('restart')) state.narration = restart(state.cluster, first)
  else state.narration = deliver(state, first, second)
  // Only the proposer hears an answer, so that the other nodes stay in the game.
  state.cluster.drop(({ message }) => ballotAskedFor(message) === undefined)
  if (state.cluster.violation('agreement'))
    state.narration = `Node 0 has decided {${decisionOf(state.cluster, 0)}}, and node 2 has decided {${decisionOf(state.cluster, 2)}}.`
}

function beginBallot({ cluster, ballots, maxBallots, answers }: BallotState, id: NodeId): string {
  startBallot(cluster, id, wishes.get(id) as Value)
  const { ballot } = cluster.node(id)
  if (!ballots.some(({ number }) => number === ballot))
    ballots.push({ number: ballot, proposer: id })
  ballots.sort((one, other) => one.number - other.number)
  answers.set(`${ballot}-${id}`, 'promise')
  const decision = decisionOf(cluster, id)
  const limit = maxBallots > 1 && ballots.length === maxBallots ? ', the last in this figure' : ''
  return decision
    ? `Node ${id} {fault:waits for nobody}, and decides {${decision}} by itself.`
    : `Node ${id} starts **ballot ${ballot}**${limit}. It gives itself a promise, and sends “prepare” to the others.`
}

function restart(cluster: PaxosCluster, id: NodeId): string {
  const { promised, isProposing, ballot } = cluster.node(id)
  cluster.crash(id)
  cluster.restart(id)
  const dropped = isProposing ? ` It no longer runs ballot ${ballot}.` : ''
  return cluster.node(id).promised < promised
    ? `Node ${id} crashes and restarts. It has {fault:forgotten its promise} to ballot ${promised}.${dropped}`
    : `Node ${id} {fault:crashes and restarts}. Any promise or vote that it has made is still on its disk.${dropped}`
}

/** Delivers a request and its answer. */
function deliver(state: BallotState, ballot: number, id: NodeId): string {
  const { cluster } = state
  const request = requestFor(state, ballot, id)
  const proposer = request?.from as NodeId
  const { promised } = cluster.node(id)
  const { phase, ballot: latestBallot, accepted: ownVote } = cluster.node(proposer)
  const before = {
    needsPromise: phase === 'prepare' && latestBallot === ballot,
    isChosen: tallyOf(cluster, ballot).isChosen,
  }
  cluster.deliver((sent) => sent === request)
  const answer = cluster.deliver(
    ({ from, to, message }) =>
      from === id && to === proposer && ballotAskedFor(message) === undefined,
  )?.message as PaxosMessage
  state.answers.set(`${ballot}-${id}`, answer.kind)
  const { value, isChosen } = tallyOf(cluster, ballot)
  if (answer.kind === 'rejected')
    return `Node ${id} **refuses**, because it has promised the higher ballot ${answer.promised}.`
  if (answer.kind === 'decided')
    return `Node ${id} has already decided {${valueIn(answer.value)}}, and tells node ${proposer}.`
  if (answer.kind === 'promise') {
    const reported = answer.accepted && valueIn(answer.accepted.value)
    const report = reported
      ? `its vote for {${reported}} in ballot ${answer.accepted?.ballot}`
      : 'no vote'
    const promise = `Node ${id} **promises**, and reports ${report}.`
    if (value === undefined) return `${promise} But node ${proposer} has given up this ballot.`
    if (!before.needsPromise) return promise
    const choice = choiceText(value, wishes.get(proposer), reported, ownVote)
    return `${promise} Node ${proposer} now has a majority. It proposes ${choice}, and votes for it.`
  }
  const vote = `Node ${id} votes for {${value}}${promised > ballot ? `, {fault:although it promised ballot ${promised}}` : ''}.`
  const unaware = decisionOf(cluster, proposer)
    ? ''
    : ` Node ${proposer} does not know that, and has not decided.`
  return isChosen && !before.isChosen
    ? `${vote} That is a majority in one ballot, so {${value}} **is chosen**.${unaware}`
    : vote
}

/** Where a proposed value comes from. The proposer's own vote counts like a reported one. */
function choiceText(
  value: Value,
  wish: Value | undefined,
  reported: Value | undefined,
  ownVote: Proposal | undefined,
): string {
  if (value !== reported && ownVote && valueIn(ownVote.value) === value)
    return `{${value}}, its own vote in ballot ${ownVote.ballot}`
  if (value !== wish) return `{${value}}, **not its own value**`
  return `its own value {${value}}${reported && reported !== value ? ' {fault:all the same}' : ''}`
}

function ballotGame(
  setting: Pick<Game<BallotState>, 'title' | 'goal' | 'solution' | 'rules' | 'isWon'> &
    Pick<BallotState, 'maxBallots' | 'offered' | 'narration'>,
): Game<BallotState> {
  const { maxBallots, offered, narration } = setting
  return {
    ...setting,
    start: (switched) => ({
      cluster: paxosCluster(3, withPlantedBugs<Paxos>(Paxos, paxosMutants, switched)),
      ballots: [],
      answers: new Map(),
      maxBallots,
      offered,
      narration,
    }),
    moves: ballotMoves,
    play,
    next: (state) => ballotMoves(state).find((move) => !move.startsWith('restart')),
    narration: (state, viewer) =>
      viewer === undefined
        ? state.narration
        : `**Node ${viewer} knows only its own column**, and the answers to its own ballots. It cannot see how the others have voted elsewhere.`,
    verdicts: ({ cluster }) => [
      verdict(
        'All nodes that decide agree',
        cluster.violation('agreement') && 'Two nodes have decided different values',
      ),
    ],
    behaviour: ({ cluster, answers }) => [
      [...answers],
      cluster.nodes.map((id) => [cluster.node(id).accepted, decisionOf(cluster, id)]),
    ],
    viewers: { noun: 'node', nodes: [0, 1, 2] },
  }
}

export const oneBallot = ballotGame({
  title: 'Get {A} chosen',
  narration:
    'Node 0’s client wants {A}. Each row will be a ballot, and each column is an acceptor.',
  maxBallots: 1,
  offered: /^(ballot0|send)/,
  solution: { moves: 'ballot0 send3-1 send3-1' },
  isWon: ({ cluster }) => decisionOf(cluster, 0) === 'A',
})

export const breakIt = ballotGame({
  title: 'Break it: make two nodes decide differently',
  narration:
    'Node 0 wants {A}, and node 2 wants {B}. You decide who starts a ballot, and which request arrives.',
  maxBallots: 4,
  offered: /./,
  isWon: ({ cluster }) => cluster.violation('agreement') !== undefined,
  rules: paxosRules,
})
