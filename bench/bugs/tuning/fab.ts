// Parameterized FaB Paxos (Martin and Alvisi 2006) with t = 0, as summarised in section 3.1 of
// "Revisiting Fast Practical Byzantine Fault Tolerance" (Abraham et al. 2017). It tolerates f
// Byzantine nodes among 3f + 1.
//
// Bug (Abraham et al. 2017): a progress certificate can vouch for no value at all, so the new leader
// cannot propose. This breaks termination. With fixed=1, the evidence of the highest view wins
// (Abraham et al. 2018). The parameter lastView bounds the views.
//
// The bug needs 4 nodes.
import {
  bytes,
  defineProtocol,
  durable,
  encode,
  equalBytes,
  type Infer,
  list,
  machine,
  natural,
  nodeId,
  option,
  perNode,
  type RequestId,
  requestId,
  struct,
  union,
} from 'quorate'

const Vote = struct({ view: natural, value: bytes })
const Signed = struct({ node: nodeId, signature: bytes })
const Certificate = struct({ vote: Vote, by: list(Signed) })
const Report = struct({ view: natural, vote: option(Vote), certificate: option(Certificate) })
const SignedReport = struct({ report: Report, by: Signed })
const Message = union({
  propose: { vote: Vote, proof: list(SignedReport) },
  accepted: { vote: Vote, signature: bytes },
  commitProof: { certificate: Certificate },
  confirmed: { vote: Vote, signature: bytes },
  learned: { certificate: Certificate },
  report: { signed: SignedReport },
})
const Record = union({ set: { to: Report } })
const Command = union({ propose: { value: bytes } })
type Vote = Infer<typeof Vote>
type Certificate = Infer<typeof Certificate>
type SignedReport = Infer<typeof SignedReport>
type Message = Infer<typeof Message>
type Phase = 0 | 1

const acceptPhase = 0
const confirmPhase = 1

/** The bytes that a node signs to vote in a phase. */
function statement(phase: Phase, vote: Vote) {
  return Uint8Array.of(phase, ...encode(Vote, vote))
}

export class FaB extends machine({
  state: {
    my: durable(Report),
    wanted: option(bytes),
    client: option(requestId),
    decided: option(Certificate),
    reports: perNode(SignedReport),
    accepts: perNode(bytes),
    confirms: perNode(bytes),
  },
  message: Message,
  record: Record,
  command: Command,
  timers: ['view'],
  parameters: {
    fixed: { what: 'the highest view wins', unit: 'flag', initial: 0, minimum: 0, maximum: 1 },
    lastView: {
      what: 'no timeout ends this view',
      unit: 'views',
      initial: 1_000_000,
      minimum: 0,
      maximum: 1_000_000,
      valuesToTry: [],
    },
  },
}) {
  start() {
    this.setViewTimer()
  }

  propose({ value }: Infer<typeof Command>, request: RequestId) {
    this.client = request
    this.wanted ??= value
    if (this.decided) this.answerClient()
    else this.lead()
  }

  timeout() {
    this.enterView(this.my.view + 1)
    const by = { node: this.host.self, signature: this.host.sign(encode(Report, this.my)) }
    this.sendTo(this.leader(), { kind: 'report', signed: { report: this.my, by } })
  }

  receive(from: number, message: Message) {
    if (this.decided) {
      if (message.kind === 'report')
        this.sendTo(from, { kind: 'learned', certificate: this.decided })
      return
    }
    switch (message.kind) {
      case 'propose':
        return this.onPropose(from, message.vote, message.proof)
      case 'accepted':
        return this.onSignature(from, acceptPhase, message.signature)
      case 'commitProof':
        return this.onCommitProof(from, message.certificate)
      case 'confirmed':
        return this.onSignature(from, confirmPhase, message.signature)
      case 'learned':
        return this.onLearned(message.certificate)
      case 'report':
        return this.onReport(from, message.signed)
    }
  }

  apply({ to }: Infer<typeof Record>) {
    this.my = to
  }

  lead() {
    const { view, vote } = this.my
    if (this.leader() !== this.host.self || vote?.view === view) return
    const proof = this.reportsFor(view).sort((a, b) => a.by.node - b.by.node)
    if (view > 0 && proof.length < this.quorum()) return
    const value = this.bindingValues(proof)[0] ?? this.wanted
    if (!value || !this.vouchesFor(proof, value)) return
    this.reports.clear()
    this.sendToAll({ kind: 'propose', vote: { view, value }, proof })
  }

  onPropose(from: number, vote: Vote, proof: readonly SignedReport[]) {
    const { view, value } = vote
    if (view < this.my.view || this.my.vote?.view === view || from !== this.leader(view)) return
    if (view > 0 && !(this.isValidProof(proof, view) && this.vouchesFor(proof, value))) return
    if (view > this.my.view) this.enterView(view)
    this.update({ vote })
    const signature = this.host.sign(statement(acceptPhase, vote))
    this.sendTo(from, { kind: 'accepted', vote, signature })
  }

  onSignature(from: number, phase: Phase, signature: Uint8Array) {
    const { view, vote } = this.my
    const signatures = phase === acceptPhase ? this.accepts : this.confirms
    if (vote?.view !== view || signatures.has(from)) return
    if (!this.host.verify(from, statement(phase, vote), signature)) return
    signatures.set(from, signature)
    const by = [...signatures]
      .sort(([a], [b]) => a - b)
      .map(([node, signature]) => ({ node, signature }))
    const certificate = { vote, by }
    const neededToLearn = phase === acceptPhase ? this.host.nodes.length : this.quorum()
    if (by.length === neededToLearn) this.sendToAll({ kind: 'learned', certificate })
    else if (by.length === this.quorum()) this.sendToAll({ kind: 'commitProof', certificate })
  }

  onCommitProof(from: number, certificate: Certificate) {
    const { vote } = certificate
    if (vote.view !== this.my.view || this.my.certificate?.vote.view === vote.view) return
    if (this.countSigners(acceptPhase, certificate) < this.quorum()) return
    this.update({ certificate })
    const signature = this.host.sign(statement(confirmPhase, vote))
    this.sendTo(from, { kind: 'confirmed', vote, signature })
  }

  onLearned(certificate: Certificate) {
    const isFast = this.countSigners(acceptPhase, certificate) === this.host.nodes.length
    if (!isFast && this.countSigners(confirmPhase, certificate) < this.quorum()) return
    this.decided = certificate
    this.reports.clear()
    this.accepts.clear()
    this.confirms.clear()
    this.host.output({ kind: 'decided', value: certificate.vote.value })
    this.answerClient()
  }

  answerClient() {
    if (this.client && this.decided) {
      this.host.reply(this.client, { kind: 'done', result: this.decided.vote.value })
    }
    this.client = undefined
  }

  enterView(view: number) {
    this.update({ view })
    this.accepts.clear()
    this.confirms.clear()
    this.setViewTimer()
  }

  onReport(from: number, signed: SignedReport) {
    const { view } = signed.report
    if (view < this.my.view || this.my.vote?.view === view) return
    if (signed.by.node !== from || !this.isValidReport(signed, view)) return
    if (this.reportsFor(view).length < this.quorum()) this.reports.set(from, signed)
    this.lead()
  }

  reportsFor(view: number) {
    return [...this.reports.values()].filter(({ report }) => report.view === view)
  }

  /** The values that have a commit proof or f + 1 acceptances in a progress certificate. */
  bindingValues(proof: readonly SignedReport[]) {
    const votes = proof.flatMap(({ report }) => report.vote ?? [])
    const evidence = [
      ...proof.flatMap(({ report }) => report.certificate?.vote ?? []),
      ...votes.filter((vote) => this.hasSupport(vote, votes)),
    ]
    const binding = this.parameters.fixed
      ? evidence.sort((a, b) => b.view - a.view).slice(0, 1)
      : evidence
    return binding.map(({ value }) => value)
  }

  vouchesFor(proof: readonly SignedReport[], value: Uint8Array) {
    return this.bindingValues(proof).every((binding) => equalBytes(binding, value))
  }

  setViewTimer() {
    const { view } = this.my
    if (view < this.parameters.lastView) this.host.setTimer('view', 500_000 * (1 + view))
    else this.host.cancelTimer('view')
  }

  countSigners(phase: Phase, { vote, by }: Certificate) {
    const signed = statement(phase, vote)
    const valid = by.filter(({ node, signature }) => this.host.verify(node, signed, signature))
    return new Set(valid.map(({ node }) => node)).size
  }

  isValidReport({ report, by }: SignedReport, view: number) {
    if (report.view !== view) return false
    if (!this.host.verify(by.node, encode(Report, report), by.signature)) return false
    return (
      !report.certificate || this.countSigners(acceptPhase, report.certificate) >= this.quorum()
    )
  }

  isValidProof(proof: readonly SignedReport[], view: number) {
    if (!proof.every((signed) => this.isValidReport(signed, view))) return false
    return new Set(proof.map(({ by }) => by.node)).size >= this.quorum()
  }

  /** Whether f + 1 of the votes are for this vote's value, in its view or a later one. */
  hasSupport({ view, value }: Vote, votes: readonly Vote[]) {
    const matching = votes.filter((other) => other.view >= view && equalBytes(other.value, value))
    return matching.length > this.f()
  }

  update(change: Partial<Infer<typeof Report>>) {
    this.record({ kind: 'set', to: { ...this.my, ...change } })
  }

  f() {
    return Math.floor((this.host.nodes.length - 1) / 3)
  }

  quorum() {
    return this.host.nodes.length - this.f()
  }

  leader(view = this.my.view) {
    return view % this.host.nodes.length
  }

  sendTo(node: number, message: Message) {
    if (node === this.host.self) this.receive(node, message)
    else this.host.send(node, message)
  }

  sendToAll(message: Message) {
    this.broadcast(message)
    this.receive(this.host.self, message)
  }
}

export default defineProtocol({
  name: 'fab',
  family: 'byzantine',
  shape: 'decision',
  node: FaB,
})
