import type { NodeId } from '@quorate/protocol-api'
import { micros } from '@quorate/protocol-api/contract/identity'
import { sameId } from './ledger.ts'
import type { Message, RoundHeld, Vote, VoteType } from './tendermint.messages.ts'
import type { Round, VoteSet } from './tendermint.state.ts'
import type { Tendermint } from './tendermint.ts'

// The paper assumes gossip: soon after GST, every message that one correct validator has received reaches all
// of them. Lossy links do not provide that. So a stalled validator sends its peers a status, and they send it
// the messages that it lacks, whoever signed them.

/** The maximum number of votes in one message. The next status fetches the rest. */
const maxVotes = 256

/** Broadcasts a status if there was no progress since the last timeout, and occasionally while idle. */
export function onStatusTimeout(validator: Tendermint): void {
  const { height, round, parameters } = validator
  const idle = validator.step === 'newHeight'
  if (idle || (validator.statusHeight === height && validator.statusRound === round)) {
    validator.broadcast(status(validator, false))
  }
  validator.statusHeight = height
  validator.statusRound = round
  validator.askedHeights = new Map()
  validator.host.setTimer('status', micros(idle ? parameters.idleStatusMs : parameters.statusMs))
}

export function status(validator: Tendermint, answer: boolean): Message<'status'> {
  const rounds = roundNumbers(validator).map((number) => held(validator, number))
  return { kind: 'status', height: validator.height, rounds, answer }
}

function roundNumbers({ rounds }: Tendermint): number[] {
  return [...rounds.keys()].sort((left, right) => left - right)
}

function held(validator: Tendermint, number: number): RoundHeld {
  const { proposals, prevotes, precommits } = validator.roundAt(number)
  return {
    round: number,
    proposals: proposals.map(({ id }) => id),
    prevotes: votersOf(prevotes),
    precommits: votersOf(precommits),
    prevoteQuorum: validator.quorumIn(prevotes) !== undefined,
    precommitQuorum: validator.quorumIn(precommits) !== undefined,
  }
}

function votersOf({ byVoter }: VoteSet): NodeId[] {
  return [...byVoter.keys()].sort((left, right) => left - right)
}

/** Sends a peer what it lacks, and requests what this validator lacks. */
export function onStatus(validator: Tendermint, peer: NodeId, theirs: Message<'status'>): void {
  if (!theirs.answer && wantsFrom(validator, theirs)) {
    validator.host.send(peer, status(validator, true))
  }
  if (theirs.height < validator.height) validator.sendBlocks(peer, theirs.height)
  if (theirs.height === validator.height) sendMissing(validator, peer, theirs)
}

/** Does the peer have a message that this validator lacks? */
function wantsFrom(validator: Tendermint, { height, rounds }: Message<'status'>): boolean {
  if (height !== validator.height) return height > validator.height
  return rounds.some((theirs) => {
    const mine = validator.rounds.get(theirs.round)
    if (mine === undefined) return true
    const { prevotes, precommits, proposals } = mine
    return (
      (theirs.proposals.length > 0 && proposals.length === 0) ||
      lacks(validator, prevotes, theirs.prevotes, theirs.prevoteQuorum) ||
      lacks(validator, precommits, theirs.precommits, theirs.precommitQuorum)
    )
  })
}

function lacks(
  validator: Tendermint,
  mine: VoteSet,
  voters: readonly NodeId[],
  quorum: boolean,
): boolean {
  if (voters.some((voter) => !mine.byVoter.has(voter))) return true
  return quorum && validator.quorumIn(mine) === undefined
}

/** Sends what the peer lacks of the current height, latest round first. */
function sendMissing(validator: Tendermint, peer: NodeId, { rounds }: Message<'status'>): void {
  const votes: Vote[] = []
  for (const number of roundNumbers(validator).reverse()) {
    const mine = validator.roundAt(number)
    const theirs = rounds.find(({ round }) => round === number)
    forwardVotes(validator, peer, mine, theirs, 'prevote', votes)
    forwardVotes(validator, peer, mine, theirs, 'precommit', votes)
    forwardProposals(validator, peer, mine, theirs)
  }
  if (votes.length > 0) {
    validator.host.send(peer, { kind: 'votes', votes: votes.slice(0, maxVotes) })
  }
}

/** A quorum is sent as a certificate, which counts whatever else its voters have signed. Single votes are added to `votes`. */
function forwardVotes(
  validator: Tendermint,
  peer: NodeId,
  round: Round,
  theirs: RoundHeld | undefined,
  type: VoteType,
  votes: Vote[],
): void {
  const mine = validator.votesOf(round, type)
  const quorum = validator.quorumIn(mine)
  const theyHaveQuorum = type === 'prevote' ? theirs?.prevoteQuorum : theirs?.precommitQuorum
  if (quorum !== undefined && theyHaveQuorum !== true) {
    validator.host.send(peer, { kind: 'certificate', certificate: validator.certify(quorum) })
    return
  }
  const known = new Set(type === 'prevote' ? theirs?.prevotes : theirs?.precommits)
  for (const voter of votersOf(mine)) {
    if (voter !== peer && !known.has(voter)) votes.push(mine.byVoter.get(voter) as Vote)
  }
}

/** If the peer has another proposal of the round already, it gets only the one that 2f+1 voted for. */
function forwardProposals(
  validator: Tendermint,
  peer: NodeId,
  round: Round,
  theirs: RoundHeld | undefined,
): void {
  const known = theirs?.proposals ?? []
  for (const { proposal, id } of round.proposals) {
    if (known.some((some) => sameId(some, id))) continue
    if (known.length === 0 || validator.isVotedFor(round, id)) {
      validator.host.send(peer, { kind: 'proposal', proposal })
    }
  }
}
