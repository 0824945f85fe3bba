import type { NodeId } from '@quorate/protocol-api'
import { type Game, verdict } from '../../kit/game.ts'
import { nodesDo } from '../bft/node-list.ts'
import { TendermintRounds } from './tendermint-rounds.ts'

export interface TendermintState {
  readonly rounds: TendermintRounds
  narration: string
}

export const overturn: Game<TendermintState> = {
  title: 'Decide {A}, then try to decide {B}',
  goal: 'Only node 0 has the command {A}. The others would propose {B}.',
  start: () => ({
    rounds: new TendermintRounds(),
    narration:
      'Node 0 has proposed {A}. Can you get it decided without node 1, the next proposer, ever getting the block?',
  }),
  moves: ({ rounds }) => rounds.moves(),
  play(state, move) {
    state.narration = playAndNarrate(state.rounds, move)
  },
  next({ rounds }) {
    // In the first round, Next follows the solution.
    if (rounds.round === 0) return undefined
    const moves = rounds.moves()
    return moves.find((move) => move.startsWith('propose')) ?? moves[0]
  },
  narration: ({ rounds, narration }) =>
    rounds.undecided.length > 0 && rounds.moves().length === 0
      ? `${narration} The figure ends here, but real nodes would go on until all have decided.`
      : narration,
  verdicts: ({ rounds }) => [
    verdict('Nodes agree', rounds.cluster.violation('agreement') && 'Nodes disagree'),
  ],
  isWon: ({ rounds }) => rounds.undecided.some((id) => rounds.hasRefused(id)),
  solution: {
    moves:
      'propose2 propose3 timeout prevote0 prevote2 prevote3 timeout precommit0 timeout propose2 propose3',
  },
}

function playAndNarrate(rounds: TendermintRounds, move: string): string {
  const { step, round, undecided } = rounds
  const stepOf = (node: NodeId) => rounds.cluster.node(node).step
  const waiting = undecided.filter((node) => stepOf(node) === step)
  const id = Number(move.at(-1))
  const stepBefore = move === 'timeout' ? step : stepOf(id)
  const value = `{${rounds.proposal}}`
  rounds.play(move)
  const deciding = undecided.filter((node) => rounds.decisionOf(node))
  const decided =
    deciding.length > 0
      ? `${nodesDo(deciding, 'has', 'have')} three precommits, and **${deciding.length === 1 ? 'decides' : 'decide'} ${value}**. `
      : ''
  if (rounds.round > round) return `${decided}${newRoundText(rounds)}`
  if (decided) return decided
  if (move === 'timeout') return timeoutText(rounds, step, waiting)
  if (stepBefore !== 'precommit' && stepOf(id) === 'precommit')
    return rounds.lockOf(id)?.round === round
      ? `Node ${id} has three prevotes for ${value}, so it **locks** ${value} and precommits it.`
      : `Node ${id} has three prevotes for nil, so it precommits nil.`
  if (!move.startsWith('propose'))
    return `Node ${id} does not have both a block and three ${stepBefore}s for it, so it waits.`
  if (stepBefore !== 'propose')
    return `The proposal reaches node ${id} too late: it has prevoted nil.`
  return rounds.hasRefused(id)
    ? `Node ${id} is **locked** on {${rounds.lockOf(id)?.value}}, so it prevotes nil. If two nodes do that, ${value} cannot get three prevotes.`
    : `Node ${id} receives the proposal, and sends everyone a prevote for ${value}.`
}

function timeoutText(rounds: TendermintRounds, step: string, waiting: readonly NodeId[]): string {
  if (step === 'propose')
    return `${nodesDo(waiting, 'gets no proposal in time, and prevotes', 'get no proposal in time, and prevote')} nil.`
  const locking = waiting.filter((id) => rounds.lockOf(id)?.round === rounds.round)
  const others = waiting.filter((id) => !locking.includes(id))
  return [
    locking.length > 0 &&
      `${nodesDo(locking, 'locks', 'lock')} {${rounds.proposal}} anyway: the timer starts only after three prevotes, and all are for it.`,
    others.length > 0 &&
      `${nodesDo(others, 'lacks the block or three prevotes for it, and precommits', 'lack the block or three prevotes for it, and precommit')} nil.`,
  ]
    .filter(Boolean)
    .join(' ')
}

function newRoundText({ round, proposer, proposal, cluster }: TendermintRounds): string {
  const start = `Round ${round} begins, and the locks stay.`
  if (proposal === undefined) return `${start} Its proposer has decided, and proposes nothing.`
  return cluster.node(proposer).validValue
    ? `${start} Node ${proposer} has seen three prevotes for {${proposal}}, so it proposes {${proposal}} again.`
    : `${start} Node ${proposer} is not locked, and proposes {${proposal}}.`
}
