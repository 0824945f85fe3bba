import type { NodeId } from '@quorate/protocol-api'
import type { Bit } from '@quorate/protocols/ben-or/ben-or'
import { type Game, verdict } from '../../kit/game.ts'
import type { Value } from '../../kit/values.ts'
import { BenOrRounds } from './ben-or-rounds.ts'

export const toneOf = (bit: Bit): Value => (bit === '0' ? 'A' : 'B')
const chip = (bit: Bit) => `{${toneOf(bit)}:${bit}}`

/** The sender that helps a node least: one with the other bit, or one without a proposal. */
function leastHelpful(state: BenOrRounds, id: NodeId): NodeId {
  const others = state.others(id)
  const unhelpful = others.find((other) => {
    const { report, proposal } = state.of(other).sent
    return state.step === 'report' ? report !== state.of(id).sent.report : proposal === undefined
  })
  return unhelpful ?? (others[0] as NodeId)
}

function afterDelivery(state: BenOrRounds, id: NodeId): string {
  const { sent, outcome } = state.of(id)
  if (outcome === undefined)
    return sent.proposal
      ? `Node ${id} has two reports of ${chip(sent.proposal)}. That is a majority, so it proposes ${chip(sent.proposal)}.`
      : `Node ${id} has two different reports, so it has no proposal to make.`
  const bit = chip(outcome.bit)
  return {
    tossed: `Node ${id} has seen no proposal, so it tosses a coin, and gets ${bit}.`,
    adopted: `Node ${id} has seen one proposal. Another node may have seen two and decided, so it adopts ${bit} without tossing a coin.`,
    decided: `Node ${id} has decided ${bit}.`,
  }[outcome.kind]
}

function beforeReports({ current, rounds }: BenOrRounds): string {
  const [first, ...others] = current.map(({ sent }) => sent.report) as [Bit, ...Bit[]]
  return others.every((bit) => bit === first)
    ? `Round ${rounds.length}: every report says ${chip(first)}. **It no longer matters which ones you deliver.**`
    : `Round ${rounds.length}: each node has its own report, and waits for one more. If the two match, it proposes that bit.`
}

function beforeProposals({ current }: BenOrRounds): string {
  const proposals = current.flatMap(({ sent }) => sent.proposal ?? [])
  const [bit] = proposals
  if (bit === undefined)
    return 'No node has seen a majority, so none has a proposal. Whichever messages you deliver now, all three will toss a coin.'
  if (proposals.length === current.length)
    return `All three nodes propose ${chip(bit)}. Whichever messages you deliver, each will have two proposals, and decide.`
  const who = proposals.length === 1 ? 'One node proposes' : 'Two nodes propose'
  return `${who} ${chip(bit)}. A node decides if it has two proposals, adopts the bit if it has one, and tosses a coin if it has none.`
}

function afterRound(state: BenOrRounds): string {
  const outcomes = state.current.flatMap(({ outcome }) => outcome ?? [])
  const bit = outcomes[0]?.bit as Bit
  const count = (kind: string) => outcomes.filter((outcome) => outcome.kind === kind).length
  if (state.haveAllDecided)
    return `**All three nodes have decided** ${chip(bit)}, by round ${state.rounds.length}. You could delay the decision only for as long as their bits differed.`
  if (count('decided') > 0)
    return `${chip(bit)} is decided. Each undecided node has seen a proposal for it and adopted it, so **no coin can undo the decision.**`
  if (outcomes.some((outcome) => outcome.bit !== bit))
    return 'The nodes still hold different bits, so you can prevent a decision for another round.'
  if (count('tossed') === 0) return `All three nodes have adopted ${chip(bit)}, without a coin.`
  const coins = state.hasCommonCoin ? 'The common coin has' : 'Chance has'
  return `**${coins} left all three nodes with** ${chip(bit)}. See whether you can still stop them in the next round.`
}

function narration(state: BenOrRounds): string {
  const { step, lastReceiver, waiting, current } = state
  if (step === undefined) return afterRound(state)
  if (lastReceiver !== undefined && waiting.length < current.length)
    return afterDelivery(state, lastReceiver)
  return step === 'report' ? beforeReports(state) : beforeProposals(state)
}

function next(state: BenOrRounds): string | undefined {
  if (state.step) return 'rest'
  return state.haveAllDecided ? undefined : 'round'
}

export const benOrGame: Game<BenOrRounds> = {
  title: 'How long can you keep the nodes from deciding?',
  goal: 'You are the scheduler. Choose the message that each node hears first.',
  start: (switched) => new BenOrRounds(switched.has('common')),
  moves: (state) => [
    ...state.waiting.flatMap((id) => state.others(id).map((from) => `to${id}from${from}`)),
    ...[next(state) ?? []].flat(),
  ],
  play(state, move) {
    const [to, from] = (move.match(/\d/g) ?? []).map(Number)
    state.lastReceiver = to
    if (to !== undefined) state.hear(to, from as NodeId)
    else if (move === 'round') state.beginRound()
    else for (const id of state.waiting) state.hear(id, leastHelpful(state, id))
  },
  next,
  narration,
  verdicts({ cluster }) {
    const decided = cluster.nodes.filter((id) => cluster.node(id).decided).length
    return [
      verdict('No two nodes decide differently', cluster.violation('agreement')?.message),
      {
        kind: decided === cluster.nodes.length ? 'held' : 'open',
        text: `${decided} of ${cluster.nodes.length} have decided`,
      },
    ]
  },
  isWon: (state) => state.haveAllDecided,
  solution: { moves: `${'rest rest round '.repeat(3)}rest rest` },
  options: [{ name: 'common', label: 'Use a common coin' }],
}
