// Istanbul BFT (EIP 650) for one height. It tolerates f Byzantine validators of 3f + 1 under
// partial synchrony. Validators do not restart.
//
// The bug (Saltini and Hyland-Wood, "Correctness Analysis of IBFT", 2019): a validator counts a
// commit message without verifying its seal. One malformed seal then makes the insertion of the
// block fail, and the validator unlocks, although another validator may have inserted that block.
// With fixed=1 a commit message with an invalid seal is ignored. The bug needs 4 nodes.
//
// The locks of IBFT 1.0 have a separate liveness bug. So in this model a lock is a prepared
// certificate that round changes carry, as in IBFT 2.0, and a validator unlocks by discarding it.

import {
  bool,
  bytes,
  defineProtocol,
  encode,
  equalBytes,
  type Infer,
  list,
  machine,
  type NodeId,
  natural,
  nodeId,
  oneOf,
  option,
  perNode,
  type RequestId,
  requestId,
  struct,
  union,
} from 'quorate'

const Vote = struct({ phase: oneOf('prepare', 'commit'), round: natural, value: bytes })
/** The signature of a commit vote is its seal, which becomes part of the block. */
const Signature = struct({ signer: nodeId, signature: bytes })
const SignedVote = struct({ vote: Vote, by: Signature })
const Certificate = struct({ vote: Vote, signatures: list(Signature) })
const RoundChange = struct({ round: natural, prepared: option(Certificate) })
const SignedRoundChange = struct({ roundChange: RoundChange, by: Signature })
const Message = union({
  proposal: { round: natural, value: bytes, proof: list(SignedRoundChange) },
  vote: { vote: Vote, by: Signature },
  roundChange: { roundChange: RoundChange, by: Signature },
  decided: { certificate: Certificate },
})
const Command = union({ propose: { value: bytes } })
type Proof = readonly Infer<typeof SignedRoundChange>[]

// The first byte keeps a signature on one kind of statement from passing for the other.
const voteBytes = (vote: Infer<typeof Vote>) => Uint8Array.of(0, ...encode(Vote, vote))
const roundChangeBytes = (roundChange: Infer<typeof RoundChange>) =>
  Uint8Array.of(1, ...encode(RoundChange, roundChange))

/** The value of the prepared certificate of the highest round. */
function highestPrepared(proof: Proof) {
  const votes = proof.flatMap(({ roundChange }) => roundChange.prepared?.vote ?? [])
  return votes.sort((a, b) => b.round - a.round)[0]?.value
}

export class Ibft extends machine({
  state: {
    round: natural,
    hasAccepted: bool,
    prepared: option(Certificate),
    votes: list(SignedVote),
    roundChanges: perNode(SignedRoundChange),
    input: option(bytes),
    clients: list(requestId),
    decision: option(Certificate),
  },
  message: Message,
  record: union({}),
  command: Command,
  timers: ['round'],
  parameters: {
    fixed: {
      what: 'verify the seal of a commit message when it arrives',
      unit: 'flag',
      initial: 0,
      minimum: 0,
      maximum: 1,
    },
  },
}) {
  start() {
    this.restartTimer()
  }

  restartTimer() {
    this.host.setTimer('round', 500_000 * (this.round + 1))
  }

  propose({ value }: Infer<typeof Command>, request: RequestId) {
    this.input ??= value
    this.clients.push(request)
    if (this.decision) this.answer(this.decision.vote.value)
    else this.lead()
  }

  lead() {
    const { round } = this
    if (this.proposerOf(round) !== this.host.self || this.hasAccepted) return
    const proof = this.host.nodes
      .flatMap((node) => this.roundChanges.get(node) ?? [])
      .filter(({ roundChange }) => roundChange.round === round)
    if (round > 0 && proof.length < this.quorum()) return
    const value = highestPrepared(proof) ?? this.input
    if (value) this.sendToAll({ kind: 'proposal', round, value, proof })
  }

  receive(from: NodeId, message: Infer<typeof Message>) {
    if (this.decision) {
      if (message.kind === 'roundChange')
        this.host.send(from, { kind: 'decided', certificate: this.decision })
    } else if (message.kind === 'proposal')
      this.onProposal(from, message.round, message.value, message.proof)
    else if (message.kind === 'vote') this.onVote(from, { vote: message.vote, by: message.by })
    else if (message.kind === 'roundChange')
      this.onRoundChange(from, { roundChange: message.roundChange, by: message.by })
    else if (this.certifies('commit', message.certificate)) this.decide(message.certificate)
  }

  onProposal(from: NodeId, round: number, value: Uint8Array, proof: Proof) {
    if (round < this.round || (round === this.round && this.hasAccepted)) return
    if (from !== this.proposerOf(round) || !this.justifies(round, proof)) return
    if (!equalBytes(highestPrepared(proof) ?? value, value)) return
    if (round > this.round) this.enter(round)
    if (round !== this.round) return
    this.hasAccepted = true
    this.cast({ phase: 'prepare', round, value })
  }

  cast(vote: Infer<typeof Vote>) {
    this.sendToAll({ kind: 'vote', vote, by: this.sign(voteBytes(vote)) })
  }

  onVote(from: NodeId, signed: Infer<typeof SignedVote>) {
    const { vote } = signed
    const signatures = this.tally(from, signed)
    if (signatures.length < this.quorum()) return
    if (vote.phase === 'commit') this.insertBlock({ vote, signatures })
    else if (vote.round === this.round && this.prepared?.vote.round !== vote.round) {
      this.prepared = { vote, signatures }
      this.cast({ ...vote, phase: 'commit' })
    }
  }

  /** The chain verifies the seals. If it refuses the block, the validator unlocks and changes round. */
  insertBlock(certificate: Infer<typeof Certificate>) {
    if (this.certifies('commit', certificate)) return this.decide(certificate)
    if (certificate.vote.round !== this.round) return
    this.prepared = undefined
    this.enter(this.round + 1)
  }

  /** Keeps the sender's latest vote of each phase, and returns the matching signatures. */
  tally(from: NodeId, { vote, by }: Infer<typeof SignedVote>) {
    const content = voteBytes(vote)
    const isVerified = vote.phase === 'prepare' || this.parameters.fixed
    if (by.signer !== from || (isVerified && !this.host.verify(from, content, by.signature)))
      return []
    const isReplaced = (old: Infer<typeof SignedVote>) =>
      old.by.signer === from && old.vote.phase === vote.phase
    if (this.votes.some((old) => isReplaced(old) && old.vote.round >= vote.round)) return []
    this.votes = [...this.votes.filter((old) => !isReplaced(old)), { vote, by }].sort(
      (a, b) => a.by.signer - b.by.signer,
    )
    return this.votes.filter((one) => equalBytes(voteBytes(one.vote), content)).map((one) => one.by)
  }

  enter(round: number) {
    this.round = round
    this.hasAccepted = false
    this.announce()
  }

  announce() {
    const roundChange = { round: this.round, prepared: this.prepared }
    this.restartTimer()
    this.sendToAll({
      kind: 'roundChange',
      roundChange,
      by: this.sign(roundChangeBytes(roundChange)),
    })
  }

  /** A validator leaves a round only after a quorum has reached it, so that none runs ahead. */
  timeout() {
    if (this.roundReachedBy(this.quorum()) >= this.round) this.enter(this.round + 1)
    else this.announce()
  }

  roundReachedBy(count: number) {
    const rounds = [...this.roundChanges.values()].map(({ roundChange }) => roundChange.round)
    return rounds.sort((a, b) => b - a)[count - 1] ?? 0
  }

  onRoundChange(from: NodeId, signed: Infer<typeof SignedRoundChange>) {
    const known = this.roundChanges.get(from)?.roundChange.round ?? 0
    if (signed.by.signer !== from || signed.roundChange.round <= known || !this.isValid(signed))
      return
    const wasWaiting = this.roundReachedBy(this.quorum()) < this.round
    this.roundChanges.set(from, signed)
    const joined = this.roundReachedBy(this.faults() + 1)
    if (joined > this.round) return this.enter(joined)
    if (wasWaiting && this.roundReachedBy(this.quorum()) >= this.round) this.restartTimer()
    this.lead()
  }

  justifies(round: number, proof: Proof) {
    if (round === 0) return proof.length === 0
    if (!proof.every((one) => one.roundChange.round === round && this.isValid(one))) return false
    return (
      proof.length >= this.quorum() &&
      new Set(proof.map(({ by }) => by.signer)).size === proof.length
    )
  }

  isValid({ roundChange, by }: Infer<typeof SignedRoundChange>) {
    if (roundChange.prepared && !this.certifies('prepare', roundChange.prepared)) return false
    return this.host.verify(by.signer, roundChangeBytes(roundChange), by.signature)
  }

  certifies(phase: Infer<typeof Vote>['phase'], { vote, signatures }: Infer<typeof Certificate>) {
    const content = voteBytes(vote)
    const valid = signatures.filter(({ signer, signature }) =>
      this.host.verify(signer, content, signature),
    )
    return vote.phase === phase && new Set(valid.map(({ signer }) => signer)).size >= this.quorum()
  }

  decide(certificate: Infer<typeof Certificate>) {
    this.decision = certificate
    this.host.cancelTimer('round')
    this.host.output({ kind: 'decided', value: certificate.vote.value })
    this.answer(certificate.vote.value)
  }

  answer(result: Uint8Array) {
    for (const client of this.clients) this.host.reply(client, { kind: 'done', result })
    this.clients = []
  }

  faults() {
    return Math.floor((this.host.nodes.length - 1) / 3)
  }

  quorum() {
    return this.host.nodes.length - this.faults()
  }

  proposerOf(round: number) {
    return round % this.host.nodes.length
  }

  sign(content: Uint8Array) {
    return { signer: this.host.self, signature: this.host.sign(content) }
  }

  sendToAll(message: Infer<typeof Message>) {
    this.broadcast(message)
    this.receive(this.host.self, message)
  }

  apply() {}
}

export default defineProtocol({
  name: 'ibft-malformed-seal',
  family: 'byzantine',
  shape: 'decision',
  node: Ibft,
  crashes: 'stop',
})
