// The consensus of Autobahn (Giridharan et al., SOSP 2024) for one slot, as Sei implements it: a
// prepare phase, a commit phase, and timeout votes, each of which forms a quorum certificate (QC).
// It tolerates f Byzantine replicas of 3f + 1 under partial synchrony.
//
// The bug (pull request 3029 of sei-protocol/sei-chain): a timeout vote carries only the prepare QC
// of the current view, which a view change clears. After two timeouts in a row, the timeout QC has
// no prepare QC, and the leader may propose another value. With fixed=1 a replica without a prepare
// QC reports the latest one in the previous timeout QC. The bug needs 4 nodes.
//
// This model has no data lanes and no fast path, and its replicas do not restart.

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

const Vote = struct({ phase: oneOf('prepare', 'commit'), view: natural, value: bytes })
const Signature = struct({ signer: nodeId, signature: bytes })
const SignedVote = struct({ vote: Vote, by: Signature })
const Certificate = struct({ vote: Vote, signatures: list(Signature) })
const Timeout = struct({ view: natural, prepareQC: option(Certificate) })
const SignedTimeout = struct({ timeout: Timeout, by: Signature })
const Message = union({
  proposal: { view: natural, value: bytes, timeoutQC: list(SignedTimeout) },
  vote: { vote: Vote, by: Signature },
  // The timeout QC of the previous view lets a replica that is behind catch up.
  timeout: { timeout: Timeout, by: Signature, timeoutQC: list(SignedTimeout) },
  decided: { certificate: Certificate },
})
const Command = union({ propose: { value: bytes } })
type TimeoutQC = readonly Infer<typeof SignedTimeout>[]

// The first byte keeps a signature on one kind of statement from passing for the other.
const voteBytes = (vote: Infer<typeof Vote>) => Uint8Array.of(0, ...encode(Vote, vote))
const timeoutBytes = (timeout: Infer<typeof Timeout>) =>
  Uint8Array.of(1, ...encode(Timeout, timeout))

function latestPrepareQC(timeoutQC: TimeoutQC) {
  const certificates = timeoutQC.flatMap(({ timeout }) => timeout.prepareQC ?? [])
  return certificates.sort((a, b) => b.vote.view - a.vote.view)[0]
}

export class Autobahn extends machine({
  state: {
    view: natural,
    hasAccepted: bool,
    hasTimedOut: bool,
    // The prepare QC of this view, and the timeout QC of the previous view.
    prepareQC: option(Certificate),
    timeoutQC: list(SignedTimeout),
    votes: list(SignedVote),
    timeouts: perNode(SignedTimeout),
    input: option(bytes),
    clients: list(requestId),
    decision: option(Certificate),
  },
  message: Message,
  record: union({}),
  command: Command,
  timers: ['view'],
  parameters: {
    fixed: {
      what: 'let a timeout vote inherit the prepare QC of the last timeout QC',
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
    this.host.setTimer('view', 500_000 * (this.view + 1))
  }

  propose({ value }: Infer<typeof Command>, request: RequestId) {
    this.input ??= value
    this.clients.push(request)
    if (this.decision) this.answer(this.decision.vote.value)
    else this.lead()
  }

  lead() {
    const { view, timeoutQC } = this
    if (this.leaderOf(view) !== this.host.self || this.hasAccepted || this.hasTimedOut) return
    const value = latestPrepareQC(timeoutQC)?.vote.value ?? this.input
    if (value) this.sendToAll({ kind: 'proposal', view, value, timeoutQC })
  }

  receive(from: NodeId, message: Infer<typeof Message>) {
    if (this.decision) {
      if (message.kind === 'timeout')
        this.host.send(from, { kind: 'decided', certificate: this.decision })
    } else if (message.kind === 'proposal')
      this.onProposal(from, message.view, message.value, message.timeoutQC)
    else if (message.kind === 'vote') this.onVote(from, { vote: message.vote, by: message.by })
    else if (message.kind === 'timeout') {
      this.advance(message.timeoutQC)
      this.onTimeout(from, { timeout: message.timeout, by: message.by })
    } else if (this.certifies('commit', message.certificate)) this.decide(message.certificate)
  }

  onProposal(from: NodeId, view: number, value: Uint8Array, timeoutQC: TimeoutQC) {
    if (view < this.view || from !== this.leaderOf(view)) return
    if (view > 0 && !this.ends(view - 1, timeoutQC)) return
    if (!equalBytes(latestPrepareQC(timeoutQC)?.vote.value ?? value, value)) return
    this.advance(timeoutQC)
    if (view !== this.view || this.hasAccepted || this.hasTimedOut) return
    this.hasAccepted = true
    this.cast({ phase: 'prepare', view, value })
  }

  cast(vote: Infer<typeof Vote>) {
    this.sendToAll({ kind: 'vote', vote, by: this.sign(voteBytes(vote)) })
  }

  onVote(from: NodeId, signed: Infer<typeof SignedVote>) {
    const { vote } = signed
    const signatures = this.tally(from, signed)
    if (signatures.length < this.quorum()) return
    if (vote.phase === 'commit') this.decide({ vote, signatures })
    else if (vote.view === this.view && !this.prepareQC && !this.hasTimedOut) {
      this.prepareQC = { vote, signatures }
      this.cast({ ...vote, phase: 'commit' })
    }
  }

  /** Keeps the sender's latest vote of each phase, and returns the matching signatures. */
  tally(from: NodeId, { vote, by }: Infer<typeof SignedVote>) {
    const content = voteBytes(vote)
    if (by.signer !== from || !this.host.verify(from, content, by.signature)) return []
    const isReplaced = (old: Infer<typeof SignedVote>) =>
      old.by.signer === from && old.vote.phase === vote.phase
    if (this.votes.some((old) => isReplaced(old) && old.vote.view >= vote.view)) return []
    this.votes = [...this.votes.filter((old) => !isReplaced(old)), { vote, by }].sort(
      (a, b) => a.by.signer - b.by.signer,
    )
    return this.votes.filter((one) => equalBytes(voteBytes(one.vote), content)).map((one) => one.by)
  }

  timeout() {
    const { view, timeoutQC } = this
    const inherited = this.parameters.fixed ? latestPrepareQC(timeoutQC) : undefined
    const timeout = { view, prepareQC: this.prepareQC ?? inherited }
    this.hasTimedOut = true
    this.restartTimer()
    this.sendToAll({ kind: 'timeout', timeout, by: this.sign(timeoutBytes(timeout)), timeoutQC })
  }

  onTimeout(from: NodeId, signed: Infer<typeof SignedTimeout>) {
    const { view } = signed.timeout
    const known = this.timeouts.get(from)?.timeout.view ?? -1
    if (signed.by.signer !== from || view <= known || !this.isValid(signed)) return
    this.timeouts.set(from, signed)
    this.advance(
      this.host.nodes
        .flatMap((node) => this.timeouts.get(node) ?? [])
        .filter(({ timeout }) => timeout.view === view),
    )
  }

  /** Enters the view that follows a timeout QC. */
  advance(timeoutQC: TimeoutQC) {
    const ended = timeoutQC[0]?.timeout.view ?? -1
    if (ended < this.view || !this.ends(ended, timeoutQC)) return
    this.view = ended + 1
    this.timeoutQC = [...timeoutQC]
    this.prepareQC = undefined
    this.hasAccepted = false
    this.hasTimedOut = false
    this.restartTimer()
    this.lead()
  }

  ends(view: number, timeoutQC: TimeoutQC) {
    if (new Set(timeoutQC.map(({ by }) => by.signer)).size < this.quorum()) return false
    return timeoutQC.every((one) => one.timeout.view === view && this.isValid(one))
  }

  isValid({ timeout, by }: Infer<typeof SignedTimeout>) {
    if (timeout.prepareQC && !this.certifies('prepare', timeout.prepareQC)) return false
    return this.host.verify(by.signer, timeoutBytes(timeout), by.signature)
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
    this.host.cancelTimer('view')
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

  leaderOf(view: number) {
    return view % this.host.nodes.length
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
  name: 'autobahn-consecutive-timeouts',
  family: 'byzantine',
  shape: 'decision',
  node: Autobahn,
  crashes: 'stop',
})
