import {
  equalBytes,
  type LogPosition,
  type Micros,
  maxOf,
  type NodeId,
  type RequestId,
} from '@quorate/protocol-api'
import { micros } from '@quorate/protocol-api/contract/identity'
import { isSignedByClient, Request } from '@quorate/state-machines/signed-request'
import { onCommits, onSnapshot, requestBlocks, sendBlocks } from './block-sync.ts'
import { runDecided } from './execution.ts'
import { onStatus, onStatusTimeout, status } from './gossip.ts'
import { keepForNextHeight, mayKeep } from './later-messages.ts'
import { sameId, TendermintLedger } from './ledger.ts'
import { admit } from './requests.ts'
import { signedProposal, signedVote } from './signed-content.ts'
import { hashOf, restoreSnapshot } from './snapshots.ts'
import {
  Block,
  Certificate,
  Commit,
  type Evidence,
  type Message,
  Proposal,
  type Snapshot,
  type TendermintCommand,
  type TendermintMessage,
  type TendermintRecord,
  Vote,
  type VoteType,
} from './tendermint.messages.ts'
import { checkTendermintParameters } from './tendermint.parameters.ts'
import { type Proposed, Round, type Tally, type VoteSet } from './tendermint.state.ts'
import { proposerRotation } from './voting-power.ts'

/**
 * Tendermint, as in Ethan Buchman, Jae Kwon and Zarko Milosevic, "The latest gossip on BFT consensus"
 * (arXiv:1807.04938, 2018). This file is Algorithm 1, in its order; comments give its line numbers.
 *
 * Model: less than a third of the voting power is Byzantine, n > 3f. Correct validators may crash and recover
 * from their disks. Messages are lost, duplicated, delayed and reordered. Messages and requests are signed.
 * Safe under full asynchrony; live once the network is timely, because the timeouts grow from round to round.
 * There is no view change apart from the rounds themselves: a new proposer begins with what it has, and needs
 * nobody's report of an earlier round.
 *
 * After the algorithm come the message log that its rules look at, valid(v), height changes, and the event
 * handlers. What the paper takes for granted is in separate files: durable state (ledger.ts), quorums and
 * proposer rotation (voting-power.ts), clients' requests (requests.ts), execution (execution.ts,
 * snapshots.ts), and retransmission and catch-up (gossip.ts, block-sync.ts).
 */
export class Tendermint extends TendermintLedger {
  /** Lines 1 to 10. After a crash it resumes from the disk. */
  start(): void {
    checkTendermintParameters(this.parameters)
    this.rotation = proposerRotation(this.host.nodes.map((node) => this.powerOf(node)))
    restoreSnapshot(this)
    runDecided(this, false)
    this.host.setTimer('status', micros(this.parameters.statusMs))
    this.resumeHeight()
    this.broadcast(status(this, false))
  }

  /** Function StartRound, lines 11 to 21. */
  startRound(round: number): void {
    this.round = round // line 12
    this.step = 'propose' // line 13
    this.cancelTimeouts()
    this.roundAt(round)
    if (this.proposer(this.height, round) === this.host.self) this.makeProposal()
    else this.host.setTimer('propose', this.timeoutOf(this.parameters.timeoutProposeMs)) // line 21
  }

  /** Lines 15 to 19. */
  makeProposal(): void {
    const { height, round, valueToRepeat } = this
    const value = valueToRepeat ?? this.getValue() // lines 16, 18
    const validRound = valueToRepeat === undefined ? -1 : this.validRound
    const id = this.idOf(value)
    const signature = this.host.sign(signedProposal({ height, round, validRound }, id))
    const proposal = Proposal({ height, round, value, validRound, signature })
    this.record({ kind: 'proposal', proposal })
    if (valueToRepeat !== undefined) this.sendPolka()
    this.broadcast({ kind: 'proposal', proposal })
    this.roundAt(round).proposals.push({ proposal, id, valid: true })
  }

  /** Line 15. A value that had a polka may be locked by others, or even decided: it is proposed again. */
  get valueToRepeat(): Block | undefined {
    return this.validValue
  }

  /** Line 28 asks for the prevotes of validRound. Sent along, they need not come by gossip. */
  private sendPolka(): void {
    const { validPolka } = this
    if (validPolka !== undefined) this.broadcast({ kind: 'certificate', certificate: validPolka })
  }

  /**
   * Applies the "upon" rules, lines 22 to 56, until none applies any more. Called after every change.
   * @param heard the round of the message received: a rule can newly apply only there or in the current round
   */
  react(heard: number): void {
    while (
      this.uponProposal() ||
      this.uponProposalAgain() ||
      this.uponPrevotes() ||
      this.uponPolka() ||
      this.uponPolkaForNil() ||
      this.uponPrecommits() ||
      this.uponLaterRound(heard)
    );
    if (!this.uponCommit(heard)) this.uponCommit(this.round)
  }

  /** Lines 22 to 27: upon ⟨PROPOSAL, h, round, v, −1⟩ in step propose. The value is new. */
  uponProposal(): boolean {
    if (this.step !== 'propose') return false
    const [proposed] = this.roundAt(this.round).proposals
    if (proposed === undefined || proposed.proposal.validRound !== -1) return false
    const { id, valid, proposal } = proposed
    const agrees = valid && this.mayPrevoteNew(proposal.value) // line 23
    this.vote('prevote', agrees ? id : undefined) // lines 24, 26
    this.step = 'prevote' // line 27
    return true
  }

  /** The lock, line 23: a locked validator does not prevote a different new value. */
  mayPrevoteNew(value: Block): boolean {
    return this.lockedRound === -1 || this.isLockedOn(value)
  }

  /**
   * Lines 28 to 33: upon ⟨PROPOSAL, h, round, v, vr⟩ and 2f+1 ⟨PREVOTE, h, vr, id(v)⟩ in step propose.
   * The value had a polka in the earlier round vr.
   */
  uponProposalAgain(): boolean {
    if (this.step !== 'propose') return false
    const [proposed] = this.roundAt(this.round).proposals
    if (proposed === undefined) return false
    const { id, valid, proposal } = proposed
    const { validRound, value } = proposal
    if (validRound === -1 || !this.hasPolka(validRound, id)) return false
    const agrees = valid && this.mayPrevoteAgain(value, validRound) // line 29
    this.vote('prevote', agrees ? id : undefined) // lines 30, 32
    this.step = 'prevote' // line 33
    return true
  }

  /** The lock, line 29: a polka from the locked round or a later one overrides it. */
  mayPrevoteAgain(value: Block, validRound: number): boolean {
    return this.lockedRound <= validRound || this.isLockedOn(value)
  }

  private isLockedOn(value: Block): boolean {
    return this.lockedValue !== undefined && Block.equal(this.lockedValue, value)
  }

  /** Lines 34 and 35: upon 2f+1 ⟨PREVOTE, h, round, ∗⟩ in step prevote, for the first time. */
  uponPrevotes(): boolean {
    if (this.step !== 'prevote') return false
    const round = this.roundAt(this.round)
    if (round.prevoteTimeoutScheduled || round.prevotes.power < this.quorum) return false
    round.prevoteTimeoutScheduled = true
    this.host.setTimer('prevote', this.timeoutOf(this.parameters.timeoutPrevoteMs))
    return true
  }

  /**
   * Lines 36 to 43: upon ⟨PROPOSAL, h, round, v, ∗⟩ and 2f+1 ⟨PREVOTE, h, round, id(v)⟩ in step prevote
   * or later, for the first time. Those 2f+1 prevotes are a polka: here a validator locks.
   */
  uponPolka(): boolean {
    if (this.step === 'newHeight' || this.step === 'propose') return false
    const round = this.roundAt(this.round)
    if (round.polkaSeen) return false
    const tally = this.polkaOf(round)
    if (tally?.id === undefined) return false
    const proposed = this.proposedIn(round, tally.id)
    if (proposed === undefined || !proposed.valid) return false
    round.polkaSeen = true
    const { value } = proposed.proposal
    const polka = this.certify(tally)
    if (this.step !== 'prevote') {
      this.record({ kind: 'valid', value, polka }) // lines 42, 43
      return true
    }
    this.recordLock({ kind: 'lock', value, polka }) // lines 38, 39, 42, 43
    this.vote('precommit', tally.id) // line 40
    this.step = 'precommit' // line 41
    return true
  }

  polkaOf(round: Round): Tally | undefined {
    return this.quorumIn(round.prevotes)
  }

  recordLock(record: TendermintRecord): void {
    this.record(record)
  }

  /** Lines 44 to 46: upon 2f+1 ⟨PREVOTE, h, round, nil⟩ in step prevote. */
  uponPolkaForNil(): boolean {
    if (this.step !== 'prevote') return false
    const tally = this.quorumIn(this.roundAt(this.round).prevotes)
    if (tally === undefined || tally.id !== undefined) return false
    this.vote('precommit', undefined) // line 45
    this.step = 'precommit' // line 46
    return true
  }

  /** Lines 47 and 48: upon 2f+1 ⟨PRECOMMIT, h, round, ∗⟩, for the first time. */
  uponPrecommits(): boolean {
    if (this.step === 'newHeight') return false
    const round = this.roundAt(this.round)
    if (round.precommitTimeoutScheduled || round.precommits.power < this.quorum) return false
    round.precommitTimeoutScheduled = true
    this.host.setTimer('precommit', this.timeoutOf(this.parameters.timeoutPrecommitMs))
    return true
  }

  /** Lines 49 to 54: upon ⟨PROPOSAL, h, r, v, ∗⟩ and 2f+1 ⟨PRECOMMIT, h, r, id(v)⟩, in any round r. */
  uponCommit(number: number): boolean {
    const round = this.rounds.get(number)
    if (round === undefined) return false
    const tally = this.quorumIn(round.precommits)
    if (tally?.id === undefined) return false
    const proposed = this.proposedIn(round, tally.id)
    if (proposed === undefined || !proposed.valid) return false // line 50
    this.decide(Commit({ block: proposed.proposal.value, certificate: this.certify(tally) }))
    this.enterNextHeight() // line 54
    return true
  }

  /** Lines 51 to 53. */
  decide(commit: Commit): void {
    this.record({ kind: 'commit', commit })
    this.leaveHeight()
    runDecided(this, true)
  }

  /** Lines 55 and 56: upon f+1 ⟨∗, h, r, ∗, ∗⟩ of a later round r, where some correct validator must be. */
  uponLaterRound(heard: number): boolean {
    if (heard <= this.round || this.step === 'newHeight') return false
    if (this.powerHeardIn(heard) < this.oneCorrect) return false
    this.startRound(heard)
    return true
  }

  // A new round cancels the previous round's timers, so a timer always belongs to the current height and
  // round.

  /** Function OnTimeoutPropose, lines 57 to 60. */
  onTimeoutPropose(): void {
    if (this.step !== 'propose') return
    this.vote('prevote', undefined)
    this.step = 'prevote'
    this.react(this.round)
  }

  /** Function OnTimeoutPrevote, lines 61 to 64. */
  onTimeoutPrevote(): void {
    if (this.step !== 'prevote') return
    this.vote('precommit', undefined)
    this.step = 'precommit'
    this.react(this.round)
  }

  /** Function OnTimeoutPrecommit, lines 65 to 67. */
  onTimeoutPrecommit(): void {
    this.startRound(this.round + 1)
    this.react(this.round)
  }

  /** timeoutPropose(round), timeoutPrevote(round) and timeoutPrecommit(round). */
  timeoutOf(initialMs: number): Micros {
    return micros(initialMs + this.round * this.parameters.timeoutDeltaMs)
  }

  private cancelTimeouts(): void {
    this.host.cancelTimer('propose')
    this.host.cancelTimer('prevote')
    this.host.cancelTimer('precommit')
  }

  // ── A validator's own votes. ──

  /** Signs, records and broadcasts ⟨PREVOTE, h, round, id⟩ or ⟨PRECOMMIT, h, round, id⟩. */
  vote(type: VoteType, id: Uint8Array | undefined): void {
    const { height, round, ownVotes } = this
    const earlier = ownVotes.find((own) => own.type === type && own.round === round)
    if (earlier !== undefined && !sameId(earlier.id, id)) {
      throw new Error(`would ${type} twice in height ${height}, round ${round}`)
    }
    const signature = this.host.sign(signedVote({ type, height, round, id }))
    const vote = Vote({ type, height, round, id, voter: this.host.self, signature })
    this.recordVote(vote)
    this.broadcast({ kind: 'vote', vote })
  }

  /**
   * A broadcast reaches its sender too. But a validator counts its own vote only once the vote is on its
   * disk. Otherwise it could decide by a precommit, lose it in a crash, and vote for something else.
   */
  recordVote(vote: Vote): void {
    const position = this.record({ kind: 'vote', vote })
    this.votesUnderWay.push({ position, vote })
  }

  /** The disk holds all records up to `position`: the votes among them count from now on. */
  override durable(position: LogPosition): void {
    let reached = 0
    while (reached < this.votesUnderWay.length) {
      if ((this.votesUnderWay[reached]?.position ?? 0) > position) break
      reached += 1
    }
    for (const { vote } of this.votesUnderWay.splice(0, reached)) {
      // The votes before it may have ended its height.
      if (vote.height !== this.height) continue
      this.count(vote)
      this.react(vote.round)
    }
  }

  // ── The message log of the current height: verified proposals and votes, by round. ──
  // logProposal, logVote and logCertificate return true for what is new and properly signed.

  /** The log of a round, created if necessary. */
  roundAt(round: number): Round {
    const known = this.rounds.get(round)
    if (known !== undefined) return known
    const begun = Round.initial()
    this.rounds.set(round, begun)
    return begun
  }

  votesOf(round: Round, type: VoteType): VoteSet {
    return type === 'prevote' ? round.prevotes : round.precommits
  }

  /** The id, or nil, that 2f+1 have voted for. */
  quorumIn(votes: VoteSet): Tally | undefined {
    const { quorum } = this
    for (const tally of votes.tallies) if (tally.power >= quorum) return tally
    return undefined
  }

  /** Are there 2f+1 ⟨PREVOTE, h, round, id⟩? */
  hasPolka(round: number, id: Uint8Array): boolean {
    const tally = this.rounds.get(round)?.prevotes.tallies.find((some) => sameId(some.id, id))
    return tally !== undefined && tally.power >= this.quorum
  }

  /** The total power of the validators that have sent any message in a round. */
  private powerHeardIn(number: number): number {
    const round = this.rounds.get(number)
    if (round === undefined) return 0
    const heard = new Set([...round.prevotes.byVoter.keys(), ...round.precommits.byVoter.keys()])
    if (round.proposals.length > 0) heard.add(this.proposer(this.height, number))
    let power = 0
    for (const node of heard) power += this.powerOf(node)
    return power
  }

  /** The proposal in this round of the value with this id. */
  private proposedIn(round: Round, id: Uint8Array): Proposed | undefined {
    return round.proposals.find((proposed) => sameId(proposed.id, id))
  }

  /** A second proposal of one round is evidence, and kept only if 2f+1 have voted for it. */
  private logProposal(proposal: Proposal): boolean {
    const { round: number, value, validRound } = proposal
    if (validRound >= number || validRound < -1) return false
    const proposer = this.proposer(this.height, number)
    if (!mayKeep(this, number, proposer)) return false
    const known = this.rounds.get(number)?.proposals ?? []
    const id = this.idOf(value)
    if (known.some((some) => sameId(some.id, id))) return false
    const signed = signedProposal(proposal, id)
    if (!this.host.verify(proposer, signed, proposal.signature)) return false
    const first = known[0]
    if (first !== undefined) {
      this.accuse(proposer, { kind: 'proposals', first: first.proposal, second: proposal })
      if (!this.isVotedFor(this.roundAt(number), id)) return false
    }
    this.roundAt(number).proposals.push({ proposal, id, valid: this.valid(value) })
    return true
  }

  /** Have 2f+1 prevoted or precommitted this value? Then it is needed, whatever else its proposer signed. */
  isVotedFor({ prevotes, precommits }: Round, id: Uint8Array): boolean {
    return [prevotes, precommits].some((votes) => {
      const tally = this.quorumIn(votes)
      return tally !== undefined && sameId(tally.id, id)
    })
  }

  /** A second vote of one type and round is evidence, and does not count. */
  logVote(vote: Vote): boolean {
    const { round, voter, type } = vote
    // A validator's own votes come from its disk.
    if (voter === this.host.self || !this.isValidator(voter)) return false
    if (!mayKeep(this, round, voter)) return false
    const known = this.rounds.get(round)
    const first = known && this.votesOf(known, type).byVoter.get(voter)
    if (first !== undefined && sameId(first.id, vote.id)) return false
    if (!this.host.verify(voter, signedVote(vote), vote.signature)) return false
    if (first !== undefined) {
      this.accuse(voter, { kind: 'votes', first, second: vote })
      return false
    }
    this.count(vote)
    return true
  }

  /** All votes in a certificate count, even those of voters who equivocated. */
  private logCertificate(certificate: Certificate): boolean {
    const { type, round, id } = certificate
    const known = this.rounds.get(round)
    const quorum = known && this.quorumIn(this.votesOf(known, type))
    if (quorum !== undefined && sameId(quorum.id, id)) return false
    if (!this.isProof(certificate)) return false
    this.countCertificate(certificate)
    return true
  }

  /** Counts the votes of a certificate that is verified. */
  private countCertificate({ type, height, round, id, signatures }: Certificate): void {
    for (const { voter, signature } of signatures) {
      this.count(Vote({ type, height, round, id, voter, signature }))
    }
  }

  /** Counts a vote whose signature is verified. */
  count(vote: Vote): void {
    const { round, type, voter, id } = vote
    const votes = this.votesOf(this.roundAt(round), type)
    const power = this.powerOf(voter)
    const first = votes.byVoter.get(voter)
    if (first === undefined) {
      votes.byVoter.set(voter, vote)
      votes.power += power
    }
    let tally = votes.tallies.find((some) => sameId(some.id, id))
    if (tally === undefined) {
      tally = { id, power: 0, votes: [] }
      votes.tallies.push(tally)
    } else if (first !== undefined && tally.votes.some((some) => some.voter === voter)) return
    if (first !== undefined) this.accuse(voter, { kind: 'votes', first, second: vote })
    tally.power += power
    tally.votes.push(vote)
  }

  /** Stores evidence of equivocation. The first evidence against a validator is enough. */
  accuse(culprit: NodeId, evidence: Evidence): void {
    if (this.evidence.has(culprit)) return
    this.record({ kind: 'evidence', culprit, evidence })
  }

  // ── Quorum certificates: 2f+1 votes that any validator can verify. ──

  /** The votes of a tally that has a quorum, as a certificate. */
  certify({ id, votes }: Tally): Certificate {
    const { type, height, round } = votes[0] as Vote
    const signatures = votes
      .map(({ voter, signature }) => ({ voter, signature }))
      .sort((left, right) => left.voter - right.voter)
    return Certificate({ type, height, round, id, signatures })
  }

  /** Are these the signatures of 2f+1? They come in the order of their voters, so that none counts twice. */
  isProof(certificate: Certificate): boolean {
    const signed = signedVote(certificate)
    let power = 0
    let last = -1
    for (const { voter, signature } of certificate.signatures) {
      if (voter <= last || !this.isValidator(voter)) return false
      if (!this.host.verify(voter, signed, signature)) return false
      power += this.powerOf(voter)
      last = voter
    }
    return power >= this.quorum
  }

  /** Does the certificate prove that this block is decided? Then f+1 correct validators found it valid. */
  isDecision({ block, certificate }: Commit): boolean {
    return (
      certificate.type === 'precommit' &&
      certificate.height === block.height &&
      sameId(certificate.id, this.idOf(block)) &&
      this.isProof(certificate)
    )
  }

  /** Is this the state whose hash the block carries? Then the block's certificate proves it too. */
  isStateBefore(block: Block, snapshot: Snapshot): boolean {
    return equalBytes(block.stateHash, hashOf(this, snapshot))
  }

  // ── Values. ──

  /** The paper's getValue(): a block of the pending requests, oldest first. */
  getValue(): Block {
    const waiting = [...this.pool.values()].sort((left, right) => left.arrival - right.arrival)
    return Block({
      height: this.height,
      previous: this.lastBlock,
      stateHash: this.stateHash,
      requests: waiting.slice(0, this.parameters.maxRequestsPerBlock).map(({ request }) => request),
    })
  }

  /**
   * The paper's valid(v): the block is the next one, and holds only what clients asked for. It may hold
   * a request that was committed before, which does nothing a second time.
   */
  private valid(block: Block): boolean {
    return (
      block.height === this.height &&
      equalBytes(block.previous, this.lastBlock) &&
      equalBytes(block.stateHash, this.stateHash) &&
      block.requests.length <= this.parameters.maxRequestsPerBlock &&
      block.requests.every((request) => this.isAuthentic(request))
    )
  }

  /** Did the client sign this request? A pending request was already verified on arrival. */
  isAuthentic(request: Request): boolean {
    const known = this.pool.get(request.client)
    return (
      (known !== undefined && Request.equal(known.request, request)) ||
      isSignedByClient(this.host, request)
    )
  }

  // ── Height changes. ──

  /**
   * Waits until there is something to commit at the current height, so that an idle system is silent
   * (`create_empty_blocks = false` in CometBFT).
   */
  beginHeight(): void {
    if (this.pool.size > 0) this.beginRounds()
    else this.host.setTimer('empty', micros(this.parameters.emptyBlockMs))
  }

  /** Starts round 0, because a request arrived or a peer's message shows that it has one. */
  private beginRounds(): void {
    if (this.step !== 'newHeight') return
    this.host.setTimer('status', micros(this.parameters.statusMs))
    this.startRound(0)
    this.react(0)
  }

  /** Line 53: clears the message log of the finished height. */
  leaveHeight(): void {
    this.cancelTimeouts()
    this.rounds.clear()
    this.votesUnderWay = []
    this.round = 0
    this.step = 'newHeight'
  }

  /** Line 54: moves to the next height, and replays the messages buffered for it. */
  enterNextHeight(): void {
    this.beginHeight()
    const { ahead } = this
    this.ahead = new Map()
    for (const peer of this.host.peers) {
      for (const message of ahead.get(peer) ?? []) this.receive(peer, message)
    }
  }

  /** After a crash: resumes the current height in the latest round in which this validator signed anything. */
  resumeHeight(): void {
    const { ownProposals, ownVotes, validPolka } = this
    const signed = [...ownProposals, ...ownVotes].map(({ round }) => round)
    if (signed.length === 0) {
      this.beginHeight()
      return
    }
    this.round = maxOf(signed)
    for (const proposal of ownProposals) {
      const id = this.idOf(proposal.value)
      this.roundAt(proposal.round).proposals.push({ proposal, id, valid: true })
    }
    for (const vote of ownVotes) this.count(vote)
    if (validPolka !== undefined) this.countCertificate(validPolka)
    const cast = ownVotes.filter(({ round }) => round === this.round).map(({ type }) => type)
    this.step = cast.includes('precommit')
      ? 'precommit'
      : cast.includes('prevote')
        ? 'prevote'
        : 'propose'
    this.roundAt(this.round).polkaSeen = this.step === 'precommit' && this.validRound === this.round
    this.react(this.round)
  }

  // ── Event handlers, besides `start` and `durable`. ──

  propose(command: TendermintCommand, request: RequestId): void {
    if (admit(this, command, request)) this.beginRounds()
  }

  receive(from: NodeId, message: TendermintMessage): void {
    switch (message.kind) {
      case 'proposal':
        return this.onProposal(from, message)
      case 'vote':
        return this.onVote(from, message.vote, message)
      case 'votes':
        for (const vote of message.votes) this.onVote(from, vote, message)
        return
      case 'certificate':
        return this.onCertificate(from, message)
      case 'status':
        return this.onStatus(from, message)
      case 'commits':
        return onCommits(this, from, message)
      case 'snapshot':
        return onSnapshot(this, from, message)
    }
  }

  onProposal(from: NodeId, message: Message<'proposal'>): void {
    const { proposal } = message
    if (!this.isOfThisHeight(from, proposal.height, message)) return
    if (this.logProposal(proposal)) this.heardIn(proposal.round)
  }

  private onVote(from: NodeId, vote: Vote, message: Message<'vote' | 'votes'>): void {
    if (!this.isOfThisHeight(from, vote.height, message)) return
    if (this.logVote(vote)) this.heardIn(vote.round)
  }

  private onCertificate(from: NodeId, message: Message<'certificate'>): void {
    const { certificate } = message
    if (!this.isOfThisHeight(from, certificate.height, message)) return
    if (this.logCertificate(certificate)) this.heardIn(certificate.round)
  }

  private heardIn(round: number): void {
    this.beginRounds()
    this.react(round)
  }

  /** A message for the next height waits: its sender has decided, and this validator is about to. */
  private isOfThisHeight(from: NodeId, height: number, message: TendermintMessage): boolean {
    if (height <= this.height) return height === this.height
    if (height === this.height + 1) keepForNextHeight(this, from, message)
    if (height > this.height + 1 || this.step === 'newHeight') requestBlocks(this, from, height)
    return false
  }

  // The next two are methods so that an attack can override them.

  onStatus(peer: NodeId, message: Message<'status'>): void {
    onStatus(this, peer, message)
  }

  /** Sends blocks to a peer that is at an earlier height. */
  sendBlocks(peer: NodeId, from: number): void {
    sendBlocks(this, peer, from)
  }

  timeout(timer: 'propose' | 'prevote' | 'precommit' | 'empty' | 'status'): void {
    switch (timer) {
      case 'propose':
        return this.onTimeoutPropose()
      case 'prevote':
        return this.onTimeoutPrevote()
      case 'precommit':
        return this.onTimeoutPrecommit()
      case 'empty':
        return this.beginRounds()
      case 'status':
        return onStatusTimeout(this)
    }
  }
}
