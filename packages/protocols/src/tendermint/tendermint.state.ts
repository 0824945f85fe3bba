import {
  bool,
  bytes,
  durable,
  type Infer,
  int,
  list,
  map,
  natural,
  nodeId,
  oneOf,
  option,
  perNode,
  struct,
  type Type,
} from '@quorate/protocol-api'
import { Sessions } from '@quorate/state-machines/session'
import { Request } from '@quorate/state-machines/signed-request'
import {
  Block,
  Certificate,
  Commit,
  Evidence,
  Proposal,
  Snapshot,
  TendermintMessage,
  Vote,
} from './tendermint.messages.ts'

/** A round, or −1 if there is none. */
const roundOrNone: Type<number> = { ...int, initial: () => -1 }

/** Votes for one id, or for nil. */
const Tally = struct({ id: option(bytes), power: natural, votes: list(Vote) })
export type Tally = Infer<typeof Tally>

/** The votes of one type that were received for one round. */
export const VoteSet = struct({
  /** The first vote of each voter, and their total power. */
  byVoter: perNode(Vote),
  power: natural,
  /** Several votes of an equivocating voter may count, because each may be part of a valid certificate. */
  tallies: list(Tally),
})
export type VoteSet = Infer<typeof VoteSet>

/** A received proposal, with its value's id and validity computed once. */
const Proposed = struct({ proposal: Proposal, id: bytes, valid: bool })
export type Proposed = Infer<typeof Proposed>

/** The message log of one round of the current height, and which once-per-round rules have fired. */
export const Round = struct({
  /** More than one only if the proposer equivocates and a later proposal got the votes. */
  proposals: list(Proposed),
  prevotes: VoteSet,
  precommits: VoteSet,
  /** Whether lines 34, 36 and 47 have applied: each does so once a round. */
  prevoteTimeoutScheduled: bool,
  polkaSeen: bool,
  precommitTimeoutScheduled: bool,
})
export type Round = Infer<typeof Round>

export const tendermintState = {
  // The paper's h_p and decision_p. `commits` holds the decisions from height `discarded` on.
  height: durable(natural),
  commits: durable(list(Commit)),
  discarded: durable(natural),
  lastBlock: durable(bytes),
  snapshot: durable(option(Snapshot)),

  // What this validator has signed at the current height, which it must never contradict.
  ownProposals: durable(list(Proposal)),
  ownVotes: durable(list(Vote)),
  lockedValue: durable(option(Block)),
  lockedRound: durable(roundOrNone),
  validValue: durable(option(Block)),
  validRound: durable(roundOrNone),
  /** The 2f+1 prevotes of validRound: with them any validator can justify a re-proposal, whatever it has forgotten. */
  validPolka: durable(option(Certificate)),

  /** The first evidence against each equivocating validator. */
  evidence: durable(perNode(Evidence)),

  // The paper's round_p and step_p. Before the first round of a height there is nothing to commit.
  round: natural,
  step: oneOf('newHeight', 'propose', 'prevote', 'precommit'),
  rounds: map(natural, Round),
  /** Its own votes at the current height that may not be on disk yet, with their WAL positions. */
  votesUnderWay: list(struct({ position: natural, vote: Vote })),
  /** By peer: buffered messages for the next height, from peers that have already decided. */
  ahead: perNode(list(TendermintMessage)),
  /** The proposer rotation: see voting-power.ts. */
  rotation: list(nodeId),

  // The replicated state outside the state machine, as of the blocks before `executed`.
  executed: natural,
  index: natural,
  sessions: Sessions,
  /** The state hash that the block of the current height must carry. */
  stateHash: bytes,
  /** A snapshot that no decision has proved yet. */
  checkpoint: option(Snapshot),

  /** The mempool: each client's latest uncommitted request, with its order of arrival. */
  pool: map(natural, struct({ request: Request, arrival: natural })),
  arrivals: natural,

  /** Where this validator was at the last status timeout: if it is still there at the next, it is stuck. */
  statusHeight: natural,
  statusRound: natural,
  /** By peer, the greatest height for which it was asked for blocks since the last status timeout. */
  askedHeights: perNode(natural),
}
