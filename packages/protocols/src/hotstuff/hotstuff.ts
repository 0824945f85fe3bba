import {
  encode,
  equalBytes,
  type LogPosition,
  type Micros,
  type NodeId,
  type RequestId,
  type Signature,
} from '@quorate/protocol-api'
import { micros } from '@quorate/protocol-api/contract/identity'
import { Request } from '@quorate/state-machines/signed-request'
import type { LogCommand } from '../bft-log/log-node.ts'
import { maximumFaulty, quorumOf } from '../bft-log/quorum.ts'
import { admit, isPendingOrSigned, oldestPending, remember } from '../bft-log/requests.ts'
import { onCheckpointVote, onStable } from './checkpoints.ts'
import { execute } from './execution.ts'
import {
  Block,
  Certificate,
  type Checkpoint,
  type HotStuffMessage,
  type Message,
  type Signatures,
  Statement,
  TimeoutCertificate,
} from './hotstuff.messages.ts'
import type { OwnVote, Vote } from './hotstuff.state.ts'
import { recover } from './recovery.ts'
import {
  closeGap,
  fetchBlocks,
  keepWaiting,
  onBlocks,
  onFetchTimeout,
  onSnapshot,
  sendBranch,
} from './synchronisation.ts'
import { HotStuffTree } from './tree.ts'

/**
 * Chained HotStuff: Maofan Yin, Dahlia Malkhi, Michael K. Reiter, Guy Golan Gueta and Ittai Abraham,
 * "HotStuff: BFT Consensus with Linearity and Responsiveness" (PODC 2019), algorithms 3 to 5. The
 * paper calls a block a node, and a node a replica.
 *
 * Model: up to f of n > 3f nodes are Byzantine, but cannot forge signatures. Correct ones crash and recover
 * from their disks. Messages are lost, duplicated, delayed and reordered. Safe under full asynchrony; live
 * once messages arrive within a bound that nobody needs to know.
 *
 * The leader changes with every view. A view costs one message to each node and one vote back from
 * each: this is what makes HotStuff linear. A leader waits only for n − f votes (responsiveness). It
 * proposes on the highest certificate that it knows, and the third phase makes sure that this unlocks
 * any node locked on another branch. (Only timeouts are sent all-to-all; the paper leaves them open.)
 *
 * The three-chain rule commits b:
 *
 *     b ◄── b' ◄── b'' ◄── b*        each `justify` certifies the block to its left
 *
 * To see b* is to be in the prepare phase of b*, the pre-commit phase of b'', the commit phase of b'
 * and the decide phase of b. All four at once are what makes HotStuff chained.
 *
 * This file follows a view as in algorithm 3: the leader proposes, the nodes vote, lock and commit, the
 * next leader forms a quorum certificate (QC) of the votes. Then come the pacemaker (algorithm 5), certificates,
 * and the event handlers. Other files: the block tree and other durable state (tree.ts), n − f
 * (../bft-log), clients' requests (../bft-log, execution.ts), checkpoints
 * (checkpoints.ts), block sync and state transfer (synchronisation.ts), and crash recovery (recovery.ts).
 */
export class HotStuff extends HotStuffTree {
  // ── As a leader: a block on the highest certificate (onPropose of algorithm 4). ──

  /**
   * A leader proposes one block per view, and only if requests are pending or one more block would announce a
   * commit. So a request is followed by the three blocks that it needs, and no more.
   */
  private mayPropose(): boolean {
    return (
      this.leaderOf(this.curView) === this.host.self &&
      this.proposedView < this.curView &&
      this.votedView < this.curView &&
      !this.interrupted &&
      (this.isBusy || this.unannounced || !this.provesExecuted()) &&
      // While the block of a higher certificate is being fetched, this node waits: that is the one to extend.
      this.wanted === undefined &&
      this.holds(this.genericQC)
    )
  }

  proposeBlock(): void {
    this.proposedView = this.curView
    this.sendBlock(this.createLeaf(this.genericQCToExtend()))
  }

  genericQCToExtend(): Certificate {
    return this.genericQC
  }

  /** Algorithm 1, createLeaf: a block that extends the one that `justify` certifies. */
  createLeaf(justify: Certificate): Block {
    const content = {
      view: this.curView,
      height: this.heightOf(justify) + 1,
      justify,
      requests: this.requestsFor(justify),
    }
    return Block({ id: this.idOf(content), ...content })
  }

  /** The pending requests that are not already in the branch. */
  private requestsFor(justify: Certificate): Request[] {
    const inBranch = new Map<number, number>()
    let block = this.blockOf(justify)
    while (block !== undefined && block.view > this.executed.view) {
      for (const { client, sequence } of block.requests) {
        inBranch.set(client, Math.max(sequence, inBranch.get(client) ?? 0))
      }
      block = this.blockOf(block.justify)
    }
    return oldestPending(this, ({ client, sequence }) => (inBranch.get(client) ?? 0) >= sequence)
  }

  /**
   * Sends first, and then writes: a proposal needs nothing of this node's disk but its vote for the
   * block before, which was written before it could count. A leader that crashes in between may propose
   * another block in this view. The others vote for whichever arrives first.
   */
  sendBlock(block: Block): void {
    this.broadcast({ kind: 'generic', block, timeout: this.viewProof })
    this.accept(block)
    this.prepare(block)
  }

  // ── As a replica: votes, locks and commits on a leader's block. ──

  onGeneric(from: NodeId, { block, timeout }: Message<'generic'>): void {
    const { view, justify } = block
    if (from !== this.leaderOf(view) || justify.view >= view) return
    // A late block is useful only if it may be the one that is being fetched.
    if (view < this.curView && this.wanted === undefined) return
    if (!this.isCertificate(justify)) return
    this.onCertificate(justify)
    if (!this.follow(view, timeout) && view > this.curView) return
    // If the leader equivocates, its first block counts.
    if (this.tree.has(view) || this.waiting.has(view) || !this.isWellFormed(block)) return
    if (this.holds(justify)) {
      this.parentArrived(block)
      closeGap(this)
    } else if (justify.view > this.genericQC.view) keepWaiting(this, block)
  }

  private isWellFormed(block: Block): boolean {
    return (
      block.requests.length <= this.parameters.maxRequestsPerBlock &&
      equalBytes(block.id, this.idOf(block)) &&
      block.requests.every((request) => this.isGenuine(request))
    )
  }

  /** Did the client sign this request? */
  isGenuine(request: Request): boolean {
    return isPendingOrSigned(this, request)
  }

  /** Handles a proposal once its parent is in the tree. It may still belong to the current view. */
  parentArrived(block: Block): void {
    if (block.height !== this.heightOf(block.justify) + 1 || this.tree.has(block.view)) return
    this.accept(block)
    if (block.view === this.curView) this.prepare(block)
  }

  /**
   * Algorithm 4, update: takes b* into the tree, locks on b' and commits b.
   * @param block valid and of the current view, or certified; its parent is here
   */
  accept(block: Block): void {
    this.record({ kind: 'block', block })
    for (const request of block.requests) remember(this, request)
    this.commitPhase(block)
    this.learn(block.justify)
    if (block.justify.view === this.genericQC.view) this.unannounced = false
  }

  /** The prepare phase of b*: votes for a block of the current view, at most once in a view. */
  prepare(block: Block): void {
    if (block.view <= this.votedView || this.interrupted || !this.safeNode(block)) return
    const position = this.recordVote(block)
    this.ownVote = this.voteFor(block, position)
    this.sendVote(this.ownVote)
  }

  /** Algorithm 1, safeNode: may this node, locked as it is, vote for the block? */
  safeNode(block: Block): boolean {
    return this.extends(block, this.lockedQC) || this.isUnlockedBy(block.justify)
  }

  /** The liveness rule: n − f nodes have voted after the lock, so what it protects was not committed. */
  isUnlockedBy(justify: Certificate): boolean {
    return justify.view > this.lockedQC.view
  }

  recordVote({ view, id: block }: Block): LogPosition {
    return this.record({ kind: 'vote', view, block })
  }

  /** The paper's voteMsg. */
  voteFor({ view, id: block }: Pick<Block, 'view' | 'id'>, position: LogPosition): OwnVote {
    return { view, block, signature: this.signed({ kind: 'vote', view, block }), position }
  }

  /** The commit phase of b': the node locks on it, on disk before it votes for b*. */
  private commitPhase(block: Block): void {
    const lock = this.lockOf(block)
    if (lock !== undefined && lock.view > this.lockedQC.view) this.recordLock(lock)
  }

  /** The certificate of b', which b'' carries. */
  lockOf(block: Block): Certificate | undefined {
    return this.blockOf(block.justify)?.justify
  }

  recordLock(certificate: Certificate): void {
    this.record({ kind: 'lock', certificate })
  }

  /** The pre-commit phase of b'', whose certificate this is, and the decide phase of b. The block b'' is here. */
  learn(certificate: Certificate): void {
    if (certificate.view > this.genericQC.view) this.genericQC = certificate
    const decided = this.decidedBy(certificate)
    if (decided === undefined || decided.view <= this.executed.view) return
    const before = this.lastIndex
    this.commit(decided, true)
    if (this.lastIndex > before) this.unannounced = true
    this.timeouts = 0
  }

  /** The three-chain: b, if b, b' and b'' are certified, each in the view after its parent's. */
  decidedBy(certificate: Certificate): Block | undefined {
    const third = this.blockOf(certificate)
    const second = third && this.blockOf(third.justify)
    const first = second && this.blockOf(second.justify)
    if (third === undefined || second === undefined || first === undefined) return undefined
    return this.areDirect(first, second, third) ? first : undefined
  }

  /** Are there no dummy nodes between them? Otherwise another branch could have been certified meanwhile. */
  areDirect(first: Block, second: Block, third: Block): boolean {
    return second.view === first.view + 1 && third.view === second.view + 1
  }

  /**
   * Algorithm 4, onCommit: executes the branch up to this block, ancestors first.
   * @param live false during crash recovery
   */
  commit(decided: Block, live: boolean): void {
    const branch: Block[] = []
    let block: Block | undefined = decided
    while (block !== undefined && block.view > this.executed.view) {
      branch.push(block)
      if (this.isExecuted(block.justify)) block = undefined
      else block = this.blockOf(block.justify)
    }
    const oldest = branch.at(-1) as Block
    if (!this.isExecuted(oldest.justify)) {
      throw new Error(
        `the committed block of view ${decided.view} does not descend from the committed block of view ${this.executed.view}`,
      )
    }
    while (branch.length > 0) execute(this, branch.pop() as Block, live)
  }

  /** Is the certified block the last one that was executed? */
  private isExecuted({ block }: Certificate): boolean {
    return equalBytes(block, this.executed.block)
  }

  // ── As the next leader: a certificate of n − f votes (onReceiveVote of algorithm 4). ──

  sendVote({ view, block, signature }: OwnVote): void {
    const next = this.leaderOf(view + 1)
    if (next !== this.host.self) this.host.send(next, { kind: 'vote', view, block, signature })
  }

  onVote(from: NodeId, { view, block, signature }: Message<'vote'>): void {
    if (this.leaderOf(view + 1) === this.host.self) {
      this.collectVote(from, { view, block, signature })
    }
  }

  collectVote(from: NodeId, vote: Vote): void {
    const { view, block, signature } = vote
    if (
      this.mayCount(from, vote) &&
      this.isSignedBy(from, { kind: 'vote', view, block }, signature)
    )
      this.countVote(from, vote)
  }

  /** A node's own vote counts only once it is on disk, like the votes of others. */
  ownVoteReached(position: LogPosition): void {
    const { self } = this.host
    const vote = this.ownVote
    if (vote === undefined || vote.position > position || !this.mayCount(self, vote)) return
    this.countVote(self, vote)
  }

  /** Only a node's first vote in a view counts, and only while a certificate for that view is still useful. */
  private mayCount(from: NodeId, { view }: Vote): boolean {
    const known = this.votes.get(from)
    return view > this.genericQC.view && view >= this.curView - 1 && !(known && known.view >= view)
  }

  private countVote(from: NodeId, { view, block, signature }: Vote): void {
    this.votes.set(from, { view, block, signature })
    const votes = this.collected(
      this.votes,
      (other) => other.view === view && equalBytes(other.block, block),
    )
    if (votes.length >= this.quorum) this.certify(Certificate({ view, block, votes }))
  }

  /** Processes a certificate that was formed here. */
  certify(certificate: Certificate): void {
    this.onCertificate(certificate)
  }

  // ── The pacemaker (section 6, algorithm 5): progress depends on it, safety does not. ──
  //
  // The paper leaves open how nodes come to the same view. Here they do as in DiemBFT v4 (The Diem Team,
  // "DiemBFT v4: State Machine Replication in the Diem Blockchain", 2021). A node that times out broadcasts a
  // new-view message. f + 1 of these make the rest time out. n − f form a timeout certificate, which begins
  // the next view. Every message about a view shows the certificate that began it, so that nodes that are
  // behind catch up.
  //
  // A node that times out also broadcasts its vote. Otherwise a Byzantine leader could drop the votes for the
  // block before its own. So three correct leaders in a row are enough to commit, and among n > 3f that take
  // turns there are always three.

  /** Leaders rotate round-robin, one view each. */
  leaderOf(view: number): NodeId {
    return view % this.host.nodes.length
  }

  /** The view timer runs only while requests are pending, so an idle system is silent. */
  get isBusy(): boolean {
    return this.pending.size > 0
  }

  /**
   * The timeout grows with every f + 1 failed views. Fewer do not indicate a slow network, because f leaders
   * in a row may be silent.
   */
  get viewTimeout(): Micros {
    const growth = Math.floor(this.viewsTimedOut / this.weakQuorum)
    return micros(this.parameters.viewTimeoutMs) * (1 + growth)
  }

  get viewsTimedOut(): number {
    return this.timeouts
  }

  /** Starts or stops the view timer, depending on whether requests are pending. */
  private updateViewTimer(): void {
    if (this.isBusy === this.timerIsSet) return
    this.timerIsSet = this.isBusy
    if (this.isBusy) this.host.setTimer('view', this.viewTimeout)
    else this.host.cancelTimer('view')
  }

  enterView(view: number): void {
    this.curView = view
    this.interrupted = false
    if (this.timerIsSet) this.host.setTimer('view', this.viewTimeout)
  }

  /** Processes a valid quorum certificate from any message. It ends its view. */
  onCertificate(certificate: Certificate): void {
    if (certificate.view >= this.curView) this.enterView(certificate.view + 1)
    if (certificate.view <= this.genericQC.view) return
    if (this.holds(certificate)) this.learn(certificate)
    else fetchBlocks(this, certificate)
  }

  /** Processes a valid timeout certificate, which also ends its view. */
  private onTimeoutCertificate(certificate: TimeoutCertificate): void {
    if (certificate.view < this.curView) return
    this.record({ kind: 'timeout', certificate })
    this.timeouts += 1
    this.enterView(certificate.view + 1)
  }

  /**
   * Follows others into `view`, if a timeout certificate shows that it has begun.
   * @returns whether this node is in that view now
   */
  private follow(view: number, timeout: TimeoutCertificate | undefined): boolean {
    if (view > this.curView && timeout?.view === view - 1 && this.isTimeoutCertificate(timeout)) {
      this.onTimeoutCertificate(timeout)
    }
    return view === this.curView
  }

  /** The timeout certificate that began the current view, if any. */
  get viewProof(): TimeoutCertificate | undefined {
    return this.timeoutCertificate?.view === this.curView - 1 ? this.timeoutCertificate : undefined
  }

  /** The nextView interrupt: broadcasts a new-view message, and repeats it until the view ends. */
  private interrupt(): void {
    const view = this.curView
    this.interrupted = true
    const signature = this.signed({ kind: 'newView', view })
    const { ownVote } = this
    this.broadcast({
      kind: 'newView',
      view,
      justify: this.genericQCToReport(),
      timeout: this.viewProof,
      vote:
        ownVote?.view === view ? { block: ownVote.block, signature: ownVote.signature } : undefined,
      requests: oldestPending(this, () => false),
      signature,
    })
    this.newViews.set(this.host.self, { view, signature })
    this.countNewViews(view)
  }

  genericQCToReport(): Certificate {
    return this.genericQC
  }

  onNewView(from: NodeId, message: Message<'newView'>): void {
    const { view, justify, timeout, vote, requests, signature } = message
    if (requests.length > this.parameters.maxRequestsPerBlock) return
    for (const request of requests) if (this.isGenuine(request)) remember(this, request)
    if (!this.catchUp(justify)) return
    if (!this.follow(view, timeout)) {
      if (view < this.curView) this.sendSync(from)
      return
    }
    // A busy node that has also timed out in this view has already broadcast what it knows.
    const hasBroadcast = this.interrupted && this.isBusy
    if (justify.view < this.genericQC.view && !hasBroadcast) this.sendSync(from)
    if (!this.isSignedBy(from, { kind: 'newView', view }, signature)) return
    this.newViews.set(from, { view, signature })
    if (vote !== undefined) this.collectVote(from, { view, ...vote })
    this.countNewViews(view)
    // The sender waits for requests that were committed by a certificate on an abandoned branch. Only a new
    // three-chain can show that to it, and idle nodes must help to build one.
    const needsNewChain = requests.length > 0 && !this.isBusy && !this.provesExecuted()
    if (needsNewChain && view === this.curView) this.interrupt()
  }

  /** Whether the branch of the highest certificate commits everything that this node has executed. */
  provesExecuted(): boolean {
    const { view } = this.executed
    let certificate: Certificate | undefined = this.genericQC
    while (certificate !== undefined && certificate.view > view) {
      if ((this.decidedBy(certificate)?.view ?? 0) >= view) return true
      certificate = this.blockOf(certificate)?.justify
    }
    return view === this.checkpoint.view
  }

  /** @returns false if the certificate is invalid; one that is not above the highest known is not checked */
  private catchUp(certificate: Certificate): boolean {
    if (certificate.view <= this.genericQC.view) return true
    if (!this.isCertificate(certificate)) return false
    this.onCertificate(certificate)
    return true
  }

  private countNewViews(view: number): void {
    if (view !== this.curView) return
    const signatures = this.collected(this.newViews, (newView) => newView.view === view)
    if (signatures.length >= this.quorum) {
      this.onTimeoutCertificate(TimeoutCertificate({ view, signatures }))
    } else if (signatures.length >= this.weakQuorum && !this.interrupted) this.interrupt()
  }

  /** Sends this node's highest certificates to a node that is behind. */
  private sendSync(node: NodeId): void {
    this.host.send(node, { kind: 'sync', justify: this.genericQC, timeout: this.viewProof })
  }

  private onSync({ justify, timeout }: Message<'sync'>): void {
    this.catchUp(justify)
    if (timeout !== undefined) this.follow(timeout.view + 1, timeout)
  }

  // ── Quorum certificates (section 4.2). ──
  //
  // The paper combines n − f signatures into one by a threshold scheme. Here a certificate lists them,
  // which makes it longer and changes nothing else.

  /** n − f. */
  get quorum(): number {
    return quorumOf(this.host.nodes.length)
  }

  /** f + 1: enough nodes to include a correct one. */
  get weakQuorum(): number {
    return maximumFaulty(this.host.nodes.length) + 1
  }

  signed(statement: Statement): Signature {
    return this.host.sign(encode(Statement, statement))
  }

  isSignedBy(node: NodeId, statement: Statement, signature: Signature): boolean {
    return this.host.verify(node, encode(Statement, statement), signature)
  }

  /** Have n − f different nodes signed this? */
  private isSignedByQuorum(statement: Statement, signatures: Signatures): boolean {
    if (signatures.length < this.quorum) return false
    const bytes = encode(Statement, statement)
    let last = -1
    for (let i = 0; i < signatures.length; i += 1) {
      const { node, signature } = signatures[i] as Signatures[number]
      if (!this.mayFollow(node, last) || node >= this.host.nodes.length) return false
      if (!this.host.verify(node, bytes, signature)) return false
      last = node
    }
    return true
  }

  /** Signers come in ascending order, so that none is counted twice. */
  mayFollow(node: NodeId, last: NodeId): boolean {
    return node > last
  }

  /** The highest certificate arrives repeatedly, and is verified only once. */
  isCertificate(certificate: Certificate): boolean {
    if (Certificate.equal(certificate, this.genericQC)) return true
    const { view, block, votes } = certificate
    if (view === 0) return equalBytes(block, new Uint8Array(32)) && votes.length === 0
    return this.isSignedByQuorum({ kind: 'vote', view, block }, votes)
  }

  isTimeoutCertificate({ view, signatures }: TimeoutCertificate): boolean {
    return this.isSignedByQuorum({ kind: 'newView', view }, signatures)
  }

  isCheckpoint(checkpoint: Checkpoint): boolean {
    return this.isSignedByQuorum(this.checkpointStatement(checkpoint), checkpoint.votes)
  }

  /** The statement that a checkpoint's signers sign. */
  checkpointStatement(state: Pick<Checkpoint, 'view' | 'height' | 'block' | 'content'>): Statement {
    const { view, height, block, content } = state
    return { kind: 'checkpoint', view, height, block, digest: this.host.hash(content) }
  }

  /** The signatures on statements that `chosen` accepts, in certificate order. */
  collected<S extends { readonly signature: Signature }>(
    from: ReadonlyMap<NodeId, S>,
    chosen: (signed: S) => boolean,
  ): Signatures {
    const signatures: { node: NodeId; signature: Signature }[] = []
    for (const node of this.host.nodes) {
      const signed = from.get(node)
      if (signed !== undefined && chosen(signed)) {
        signatures.push({ node, signature: signed.signature })
      }
    }
    return signatures
  }

  // ── Event handlers. ──

  start(): void {
    recover(this)
    this.settle()
  }

  propose({ body, signature }: LogCommand, { client, sequence }: RequestId): void {
    admit(this, Request({ client, sequence, body, signature }))
    this.settle()
  }

  receive(from: NodeId, message: HotStuffMessage): void {
    this.handle(from, message)
    this.settle()
  }

  private handle(from: NodeId, message: HotStuffMessage): void {
    switch (message.kind) {
      case 'generic':
        return this.onGeneric(from, message)
      case 'vote':
        return this.onVote(from, message)
      case 'newView':
        return this.onNewView(from, message)
      case 'sync':
        return this.onSync(message)
      case 'fetch':
        return this.onFetch(from, message)
      case 'blocks':
        return onBlocks(this, message)
      case 'snapshot':
        return onSnapshot(this, message)
      case 'checkpointVote':
        return onCheckpointVote(this, from, message)
      case 'stable':
        return onStable(this, message)
    }
  }

  /** A method so that an attack can override it. */
  onFetch(from: NodeId, message: Message<'fetch'>): void {
    sendBranch(this, from, message)
  }

  timeout(timer: 'view' | 'fetch'): void {
    switch (timer) {
      case 'view':
        this.host.setTimer('view', this.viewTimeout)
        this.interrupt()
        break
      case 'fetch':
        onFetchTimeout(this)
        break
    }
    this.settle()
  }

  override durable(position: LogPosition): void {
    this.ownVoteReached(position)
    this.settle()
  }

  /** After every event: proposes if this node may, and sets or stops the timer of the view. */
  private settle(): void {
    while (this.mayPropose()) this.proposeBlock()
    this.updateViewTimer()
  }
}
