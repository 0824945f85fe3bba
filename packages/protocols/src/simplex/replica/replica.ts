import {
  encode,
  equalBytes,
  type LogPosition,
  type Micros,
  microsPerMillisecond,
  type NodeId,
  type RequestId,
  type Signature,
} from '@quorate/protocol-api'
import { Request } from '@quorate/state-machines/signed-request'
import { type Checkpoint, isStable, onCheckpointVote } from '../../bft-log/checkpoints.ts'
import type { LogCommand } from '../../bft-log/log-node.ts'
import { admit, isPendingOrSigned, oldestPending, remember } from '../../bft-log/requests.ts'
import { areSignaturesOf, signaturesOf } from '../../bft-log/signatures.ts'
import { fetchCertificates, onStatus, sendCertificates, sendStatus } from './certificate-sync.ts'
import { executeFinalised, onBlocks, onFetchTimeout, onSnapshot, sendBlocks } from './execution.ts'
import {
  type Block,
  type BlockRef,
  Certificate,
  dummy,
  idBytes,
  type Message,
  type ReplicaMessage,
  Statement,
} from './messages.ts'
import { recover } from './recovery.ts'
import { Tally } from './state.ts'
import { dropThrough, ReplicaStore } from './store.ts'

/** Messages for views further ahead are dropped, so that a Byzantine node cannot fill this node's memory. */
const maxViewsAhead = 16

/**
 * What Simplex and Minimmit have in common: views with rotating leaders, proposals, the rule for parents,
 * and certificates. The abstract members are the voting rules, in which the two differ.
 *
 * Other files: durable state (store.ts), missing certificates (certificate-sync.ts), execution and
 * missing blocks (execution.ts), and crash recovery (recovery.ts).
 */
export abstract class Replica extends ReplicaStore {
  /** f: the number of Byzantine nodes that are tolerated. */
  abstract get faulty(): number
  abstract signaturesNeeded(kind: Certificate['kind']): number
  /** The kind of statement that a finalisation consists of. */
  abstract get finalisedBy(): Statement['kind']
  abstract get viewTimeout(): Micros
  /** The current view has a valid proposal, and this node has not voted in it. */
  abstract onProposal(block: Block): void
  /** The timer has fired, and this node has not sent `nullify` in the current view. */
  abstract onTimeout(): void
  /** A node's statement, which may be this node's own, was added to the tally of its view. */
  abstract onStatement(statement: Statement): void
  /** A new notarisation was assembled or received. It may be of any view that is not final. */
  abstract onNotarisation(notarisation: Certificate): void

  // ── Views. ──

  /** Leaders rotate round-robin. The papers allow any schedule on which all nodes agree. */
  leaderOf(view: number): NodeId {
    return view % this.host.nodes.length
  }

  /** f + 1: enough nodes to include a correct one. */
  get weakQuorum(): number {
    return this.faulty + 1
  }

  /**
   * Δ. The papers assume that it is known. In case it was set too low, it grows with every f + 1 timeouts
   * since the last finalisation. Fewer do not indicate a slow network, because f leaders in a row may be silent.
   */
  get delta(): Micros {
    const growth = Math.floor(this.timeouts / this.weakQuorum)
    return Math.round(this.parameters.deltaMs * microsPerMillisecond) * (1 + growth)
  }

  /** A certificate ends its view and all earlier ones, so a node that is behind skips ahead. */
  leaveView(view: number): void {
    if (view < this.view) return
    this.view = view + 1
    if (this.timedOut) this.timeouts += 1
    this.timedOut = false
    this.wantedCertificate = 0
    if (this.timerIsSet) this.host.setTimer('view', this.viewTimeout)
  }

  /** Leaders propose and timers run only while requests are pending, so an idle system is silent. */
  get isBusy(): boolean {
    return this.pending.size > 0
  }

  private updateViewTimer(): void {
    if (this.isBusy === this.timerIsSet) return
    this.timerIsSet = this.isBusy
    if (this.isBusy) this.host.setTimer('view', this.viewTimeout)
    else this.host.cancelTimer('view')
  }

  private onViewTimer(): void {
    this.timedOut = true
    this.wantedCertificate = 0
    this.host.setTimer('view', this.viewTimeout)
    this.resend()
    if (!this.hasSigned('nullify', this.view)) this.onTimeout()
  }

  /** The papers assume reliable links. Here a node that is stuck repeats what the others may have lost. */
  resend(): void {
    sendStatus(this)
    for (const statement of this.signed.get(this.view) ?? []) this.broadcastSigned(statement)
  }

  // ── Proposals. ──

  /**
   * A request stays pending until it is executed. So if a notarised block is not final, the next leader
   * proposes a child, which may be empty, and the child's finalisation commits both.
   */
  private proposeIfLeader(): void {
    const { view } = this
    if (this.leaderOf(view) !== this.host.self || !this.isBusy || this.timedOut) return
    if (this.blocks.has(view) || view <= this.executed.view) return
    const parent = this.chooseParent()
    if (parent !== undefined) this.sendBlock(this.createBlock(view, parent, this.batchFor(parent)))
  }

  /** The latest notarised block, provided that all views since then are nullified. */
  chooseParent(): BlockRef | undefined {
    let view = this.view - 1
    while (this.notarisedIn(view) === undefined && this.isNullified(view)) view -= 1
    const parent = this.notarisedIn(view)
    if (parent === undefined) fetchCertificates(this, view)
    return parent
  }

  /** The pending requests that are not already in the parent's branch. */
  batchFor(parent: BlockRef): Request[] {
    const inBranch = new Map<number, number>()
    for (const { requests } of this.branch(parent, this.executed.view)) {
      for (const { client, sequence } of requests) {
        inBranch.set(client, Math.max(sequence, inBranch.get(client) ?? 0))
      }
    }
    return oldestPending(this, ({ client, sequence }) => (inBranch.get(client) ?? 0) >= sequence)
  }

  sendBlock(block: Block): void {
    this.record({ kind: 'block', block })
    this.broadcast({ kind: 'propose', block })
  }

  /** Stores the leader's first proposal. One that comes too late for a vote may still become final. */
  onPropose(from: NodeId, block: Block): void {
    const { view } = block
    if (from !== this.leaderOf(view) || this.blocks.has(view)) return
    if (view <= this.executed.view || view > this.view + maxViewsAhead) return
    if (!this.isWellFormed(block)) return
    this.record({ kind: 'block', block })
    for (const request of block.requests) remember(this, request)
    if (view === this.fetching?.missing.view) executeFinalised(this, true)
  }

  private isWellFormed(block: Block): boolean {
    return (
      block.parent.view < block.view &&
      block.parent.block.length === idBytes &&
      block.requests.length <= this.parameters.maxRequestsPerBlock &&
      equalBytes(block.id, this.idOf(block)) &&
      block.requests.every((request) => this.isGenuine(request))
    )
  }

  isGenuine(request: Request): boolean {
    return isPendingOrSigned(this, request)
  }

  /** A proposal that lacks a certificate is kept, and examined again after every event. */
  private examineProposal(): void {
    const block = this.blocks.get(this.view)
    if (block === undefined || this.hasSigned('vote', this.view)) return
    const lacking = this.viewLackingCertificate(block)
    if (lacking === undefined) this.onProposal(block)
    else fetchCertificates(this, lacking)
  }

  /**
   * The rule for parents, which takes the place of locks: the parent is notarised, and every view strictly
   * between the parent's and the block's is nullified.
   * @returns the latest view for which this node lacks the proof, or undefined if the rule is met
   */
  viewLackingCertificate({ view, parent }: Block): number | undefined {
    for (let skipped = view - 1; skipped > parent.view; skipped -= 1) {
      if (!this.isNullified(skipped)) return skipped
    }
    return this.isNotarised(parent) ? undefined : parent.view
  }

  // ── Signed statements. ──

  /** Signs a statement and sends it to all. The host holds the messages back until the record is on disk. */
  sign(kind: Statement['kind'], view: number, block: Uint8Array = dummy): void {
    const statement = { kind, view, block }
    const position = this.recordStatement(statement)
    this.unsynced.push({ position, statement, signature: this.broadcastSigned(statement) })
  }

  recordStatement(statement: Statement): LogPosition {
    return this.record({ kind: 'signed', statement })
  }

  broadcastSigned(statement: Statement): Signature {
    const signature = this.signatureOf(statement)
    const { kind, view, block } = statement
    this.broadcast(
      kind === 'nullify' ? { kind, view, signature } : { kind, view, block, signature },
    )
    return signature
  }

  signatureOf(statement: Statement): Signature {
    return this.host.sign(encode(Statement, statement))
  }

  private onSigned(from: NodeId, statement: Statement, signature: Signature): void {
    if (statement.view > this.view + maxViewsAhead || !this.isUseful(from, statement)) return
    if (this.host.verify(from, encode(Statement, statement), signature)) {
      this.count(from, statement, signature)
    }
  }

  /** Only a node's first statement of a kind counts in a view, and only while it can lead to a new certificate. */
  private isUseful(from: NodeId, statement: Statement): boolean {
    const { kind, view } = statement
    if (view <= this.finalisation.view || this.tallies.get(view)?.[kind].has(from)) return false
    if (kind === this.finalisedBy) return true
    return !this.hasCertificate(kind === 'vote' ? 'notarisation' : 'nullification', statement)
  }

  count(from: NodeId, statement: Statement, signature: Signature): void {
    const { kind, view, block } = statement
    const tally = this.tallies.get(view) ?? Tally.initial()
    this.tallies.set(view, tally)
    tally[kind].set(from, { block, signature })
    this.onStatement(statement)
  }

  // ── Certificates. ──

  /** Assembles a certificate of this kind, if enough nodes have signed the statement. */
  certify(kind: Certificate['kind'], statement: Statement): void {
    const { view, block } = statement
    const signers = this.tallies.get(view)?.[statement.kind]
    const needed = this.signaturesNeeded(kind)
    if (signers === undefined || signers.size < needed) return
    if (this.hasCertificate(kind, statement)) return
    const signatures = signaturesOf(signers, (signed) => equalBytes(signed.block, block))
    if (signatures.length >= needed) this.adopt(Certificate({ kind, view, block, signatures }))
  }

  private onCertificate(certificate: Certificate): void {
    if (this.hasCertificate(certificate.kind, certificate)) return
    if (this.isCertificate(certificate)) this.adopt(certificate)
  }

  isCertificate({ kind, view, block, signatures }: Certificate): boolean {
    const statement = encode(Statement, { kind: this.statementIn(kind), view, block })
    return areSignaturesOf(this.host, statement, signatures, this.signaturesNeeded(kind))
  }

  /** The kind of statement that a certificate consists of. */
  statementIn(kind: Certificate['kind']): Statement['kind'] {
    if (kind === 'finalisation') return this.finalisedBy
    return kind === 'notarisation' ? 'vote' : 'nullify'
  }

  isCheckpoint(checkpoint: Checkpoint): boolean {
    return isStable(this, checkpoint)
  }

  /** Stores and forwards a new certificate, and leaves its view. All nodes then leave it within Δ. */
  adopt(certificate: Certificate): void {
    if (certificate.kind === 'finalisation') return this.commit(certificate)
    this.record({ kind: 'certificate', certificate })
    this.broadcast({ kind: 'certificate', certificate })
    if (certificate.kind === 'notarisation') this.onNotarisation(certificate)
    this.leaveView(certificate.view)
  }

  /** Commits the block of a finalisation, and its ancestors. */
  private commit(certificate: Certificate): void {
    const { view } = certificate
    const hasContributed = this.hasSigned(this.finalisedBy, view)
    this.record({ kind: 'certificate', certificate })
    // The others may need this node's signature, which it will no longer give.
    if (!hasContributed) this.broadcast({ kind: 'certificate', certificate })
    dropThrough(this.tallies, view)
    this.timeouts = 0
    this.leaveView(view)
    executeFinalised(this, true)
  }

  // ── Event handlers. ──

  start(): void {
    recover(this)
    this.resend()
    this.settle()
  }

  propose({ body, signature }: LogCommand, { client, sequence }: RequestId): void {
    admit(this, Request({ client, sequence, body, signature }))
    this.settle()
  }

  receive(from: NodeId, message: ReplicaMessage): void {
    this.handle(from, message)
    this.settle()
  }

  private handle(from: NodeId, message: ReplicaMessage): void {
    switch (message.kind) {
      case 'propose':
        return this.onPropose(from, message.block)
      case 'vote':
      case 'finalize': {
        const { kind, view, block, signature } = message
        if (block.length === idBytes) this.onSigned(from, { kind, view, block }, signature)
        return
      }
      case 'nullify': {
        const { kind, view, signature } = message
        return this.onSigned(from, { kind, view, block: dummy }, signature)
      }
      case 'certificate':
        return this.onCertificate(message.certificate)
      case 'status':
        return onStatus(this, from, message)
      case 'fetchCertificates':
        return sendCertificates(this, from, message)
      case 'fetchBlocks':
        return this.onFetchBlocks(from, message)
      case 'blocks':
        return onBlocks(this, message)
      case 'snapshot':
        return onSnapshot(this, message)
      case 'checkpointVote':
        return onCheckpointVote(this, from, message)
    }
  }

  /** A method so that an attack can override it. */
  onFetchBlocks(from: NodeId, message: Message<'fetchBlocks'>): void {
    sendBlocks(this, from, message)
  }

  timeout(timer: 'view' | 'fetch'): void {
    if (timer === 'view') this.onViewTimer()
    else onFetchTimeout(this)
    this.settle()
  }

  override durable(position: LogPosition): void {
    const { self } = this.host
    const synced = this.unsynced.filter((own) => own.position <= position)
    this.unsynced.splice(0, synced.length)
    for (const { statement, signature } of synced) {
      if (this.isUseful(self, statement)) this.count(self, statement, signature)
    }
    this.settle()
  }

  /** After every event: proposes and votes if this node may, and starts or stops the view timer. */
  private settle(): void {
    this.proposeIfLeader()
    this.examineProposal()
    this.updateViewTimer()
  }
}
