import {
  decode,
  encode,
  equalBytes,
  type LogPosition,
  type Micros,
  machine,
  maxOf,
  minOf,
  type NodeId,
  type RequestId,
} from '@quorate/protocol-api'
import { micros } from '@quorate/protocol-api/contract/identity'
import { hashEncoded } from '@quorate/protocol-api/contract/schema/type'
import { Request } from '@quorate/state-machines/signed-request'
import { type Checkpoint, onCheckpointVote, takeCheckpoint } from '../bft-log/checkpoints.ts'
import { executeBatch, restoreState } from '../bft-log/execution.ts'
import { LogCommand } from '../bft-log/log-node.ts'
import { maximumFaulty, quorumOf } from '../bft-log/quorum.ts'
import { admit, isPendingOrSigned, oldestPending } from '../bft-log/requests.ts'
import { CommitRule, type SlotStatus } from './commit-rule.ts'
import {
  blockBy,
  blocksOf,
  compareBlocks,
  countAuthors,
  historyOf,
  insertSorted,
  referenceTo,
} from './dag.ts'
import {
  Block,
  BlockContent,
  type Message,
  MysticetiMessage,
  MysticetiRecord,
  type Reference,
  Rounds,
} from './mysticeti.messages.ts'
import { mysticetiParameters } from './mysticeti.parameters.ts'
import { mysticetiState } from './mysticeti.state.ts'
import {
  fetchFromAll,
  onBlock,
  onBlocks,
  onFetchTimeout,
  onSnapshot,
  sendMissing,
  updateFetchTimer,
} from './synchronisation.ts'

/**
 * Mysticeti-C: Kushal Babel, Andrey Chursin, George Danezis, Anastasios Kichidis, Lefteris Kokoris-Kogias, Arun
 * Koshy, Alberto Sonnino and Mingwei Tian, "Mysticeti: Reaching the Latency Limits with Uncertified DAGs" (NDSS
 * 2025), with one leader slot per round. The paper calls a node a validator.
 *
 * Model: up to f of n > 3f nodes are Byzantine, but cannot forge signatures. Correct ones crash and recover from
 * their disks. Messages are lost, duplicated, delayed and reordered. Safe under full asynchrony; live once
 * messages arrive within a bound that nobody needs to know.
 *
 * In every round every node broadcasts one block, with its own clients' requests and references to n − f blocks
 * of the round before. The blocks form a directed acyclic graph (DAG). Each node decides from its own copy which
 * leaders' blocks are committed, and each committed block appends its causal history to the log.
 *
 * This file has the pacemaker, the blocks and the output. Other files: the decision rule (commit-rule.ts), queries
 * on the DAG (dag.ts), and fetching and state transfer (synchronisation.ts).
 */
export class Mysticeti extends machine({
  state: mysticetiState,
  message: MysticetiMessage,
  record: MysticetiRecord,
  command: LogCommand,
  timers: ['leader', 'fetch'],
  parameters: mysticetiParameters,
}) {
  // ── The pacemaker: progress depends on it, safety does not. ──
  //
  // The paper lets a late node jump to the newest round. Byzantine nodes can then keep every round short of
  // certificates for ever (Qiu, Xiao and Shao, IEEE S&P 2026). So this is the pacemaker of Starfish (Polyanskii,
  // Mueller and Vorobyev, IACR ePrint 2025/567), whose conditions are named A1, A2 and C1 to C3.

  /**
   * The round of this node's next block. A2: it makes a block in every round. It passes over only the rounds that
   * it has decided, which Qiu, Xiao and Shao show to be harmless, and which a state transfer requires.
   */
  get round(): number {
    return Math.max(this.ownRound, this.decidedRound) + 1
  }

  /** The leader of this node's round. Its block is special only to the decision rule. */
  get leader(): NodeId {
    return this.commitRule().leaderOf(this.round)
  }

  /** A1: a node enters a round when it holds n − f blocks of the round before. */
  get hasEntered(): boolean {
    return this.round === 1 || this.holdsQuorum(this.round - 1)
  }

  /** C1: the next block would be a vote for the last leader, and settle the leader before it. */
  get hasLeaders(): boolean {
    const { round } = this
    const rule = this.commitRule()
    if (round > 1 && rule.proposals(round - 1).length === 0) return false
    return (
      round <= 2 ||
      rule.proposals(round - 2).some((proposal) => rule.isQuorum(rule.votes(proposal))) ||
      rule.isSkipped(round - 2)
    )
  }

  /** C2. */
  get hasTimedOut(): boolean {
    return this.timedOutRound === this.round
  }

  /** C3: a quorum has not waited for this node, so there is nothing left to wait for. */
  get isLate(): boolean {
    return this.holdsQuorum(this.round)
  }

  /**
   * A node makes blocks only while requests wait to be output, or to follow a node that has made one. So the last
   * request is followed by the rounds that it needs, and an idle system is silent.
   */
  get isActive(): boolean {
    return this.pending.size > 0 || this.highestRound >= this.round || this.holdsWaitingRequests()
  }

  private holdsWaitingRequests(): boolean {
    const outputRound = Math.max(this.gcRound, minOf(this.outputRounds))
    for (let round = this.highestRound; round > outputRound; round -= 1) {
      for (const block of blocksOf(this.dag, round)) {
        if (block.requests.length > 0 && this.awaitsOutput(block)) return true
      }
    }
    return false
  }

  private mayPropose(): boolean {
    return this.hasEntered && (this.hasTimedOut || this.isLate || this.hasLeaders) && this.isActive
  }

  /**
   * The timeout grows in case Δ is larger than assumed. With a timeout that is long enough, three correct leaders
   * in a row commit all slots before them, and any n + 2 rounds have three in a row.
   */
  get leaderTimeout(): Micros {
    const roundsWithoutCommit = this.round - maxOf(this.outputRounds)
    const growth = Math.floor(roundsWithoutCommit / (this.host.nodes.length + 3))
    return micros(this.parameters.leaderTimeoutMs) * (1 + growth)
  }

  private updateLeaderTimer(): void {
    const round = this.hasEntered && this.isActive ? this.round : 0
    if (round === this.timedRound) return
    this.timedRound = round
    if (round === 0) this.host.cancelTimer('leader')
    else this.host.setTimer('leader', this.leaderTimeout)
  }

  // ── Blocks. ──

  /** The host sends the block only once it is on disk, so a crash cannot make this node equivocate. */
  proposeBlock(): void {
    const { round } = this
    const block = this.signBlock({
      author: this.host.self,
      round,
      references: this.referencesFor(round),
      requests: this.requestsToPropose(),
    })
    this.unsyncedPosition = this.record({ kind: 'block', block })
    this.sendBlock(block)
  }

  sendBlock(block: Block): void {
    this.broadcast({ kind: 'block', block })
  }

  /**
   * The latest block of each author before this round. One that came too late for its own next round is included
   * until it is output, so that a slow node's requests are committed too.
   */
  referencesFor(round: number): Reference[] {
    const references: Reference[] = []
    for (const author of this.host.nodes) {
      let block = blockBy(this.dag, author, round - 1)
      for (
        let older = round - 2;
        !block && this.awaitsOutput({ author, round: older });
        older -= 1
      ) {
        block = blockBy(this.dag, author, older)
      }
      if (block !== undefined) references.push(referenceTo(block))
    }
    return references
  }

  /** The pending requests, except those in this node's blocks that can still be output. */
  requestsToPropose(): Request[] {
    const author = this.host.self
    const proposed = new Map<number, number>()
    for (let round = this.ownRound; this.awaitsOutput({ author, round }); round -= 1) {
      for (const { client, sequence } of blockBy(this.dag, author, round)?.requests ?? []) {
        if (!proposed.has(client)) proposed.set(client, sequence)
      }
    }
    return oldestPending(this, ({ client, sequence }) => proposed.get(client) === sequence)
  }

  signBlock(content: BlockContent): Block {
    const id = this.idOf(content)
    return Block({ ...content, id, signature: this.host.sign(id) })
  }

  private idOf(content: BlockContent): Uint8Array {
    return hashEncoded(this.host, BlockContent, content as never)
  }

  /** Validity depends on the block alone, so all correct nodes agree on it. */
  isValid(block: Block): boolean {
    return (
      block.author < this.host.nodes.length &&
      block.requests.length <= this.parameters.maxRequestsPerBlock &&
      this.hasValidReferences(block) &&
      equalBytes(block.id, this.idOf(block)) &&
      this.host.verify(block.author, block.id, block.signature) &&
      block.requests.every((request) => this.isGenuine(request))
    )
  }

  /**
   * One reference per author is stricter than the paper, where only the first counts as a vote. It loses nothing,
   * since a correct node's block refers to its previous one.
   */
  private hasValidReferences({ id, round, references }: Block): boolean {
    let last = -1
    let parents = 0
    for (const reference of references) {
      if (reference.author <= last || reference.author >= this.host.nodes.length) return false
      if (reference.round < 1 || reference.round >= round) return false
      // A reference to a pruned round is never resolved, so nothing else would limit its size.
      if (reference.id.length !== id.length) return false
      if (reference.round === round - 1) parents += 1
      last = reference.author
    }
    return round === 1 || this.areEnoughParents(parents)
  }

  areEnoughParents(parents: number): boolean {
    return parents >= this.quorum
  }

  isGenuine(request: Request): boolean {
    return isPendingOrSigned(this, request)
  }

  // ── From the DAG to the log. ──

  commitRule(): CommitRule {
    return new CommitRule(this.dag, this.host.nodes.length)
  }

  /**
   * Outputs the slots in order, and stops at the first undecided one.
   * @param live false during crash recovery
   */
  tryCommit(live: boolean): void {
    const statuses = this.commitRule().tryDecide(this.decidedRound + 1, this.highestRound - 1)
    for (const status of statuses) {
      if (status.kind === 'undecided') return
      this.decide(status, live)
    }
  }

  decide(status: SlotStatus, live: boolean): void {
    const leader = status.kind === 'commit' ? status.block : undefined
    if (leader !== undefined) this.outputHistory(leader, live)
    this.decidedRound += 1
    this.decisions.set(this.decidedRound, { committed: leader?.id })
    this.decisions.delete(this.gcRound)
    if (this.decidedRound % this.parameters.checkpointRounds === 0) {
      takeCheckpoint(this, this.decidedRound, encode(Rounds, this.outputRounds))
    }
  }

  /** Executes the part of a committed leader's history that is new, in an order that all nodes share. */
  private outputHistory(leader: Block, live: boolean): void {
    for (const block of this.newHistoryOf(leader).sort(compareBlocks)) {
      this.outputRounds[block.author] = block.round
      executeBatch(this, block.requests, leader.round, live)
    }
  }

  newHistoryOf(leader: Block): Block[] {
    return historyOf(this.dag, leader, (reference) => this.awaitsOutput(reference))
  }

  /**
   * Can a later leader still output this block? A correct author's blocks form a chain, so one round per author
   * says which have been output. An equivocator's other blocks up to that round are dropped.
   */
  awaitsOutput({ author, round }: Pick<Block, 'author' | 'round'>): boolean {
    return round > this.gcRound && round > (this.outputRounds[author] as number)
  }

  /**
   * Garbage collection: no later leader outputs a block of this round or an earlier one. It follows from the
   * decided slots alone. If it depended on what a node happens to hold, nodes would output different blocks.
   */
  get gcRound(): number {
    return Math.max(0, this.decidedRound - this.parameters.gcDepth)
  }

  /** The blocks up to this round are deleted. Those after it are enough to continue from the checkpoint. */
  get prunedRound(): number {
    return Math.max(0, (this.checkpoint?.position ?? 0) - this.parameters.gcDepth)
  }

  /** Continues from the slot of a checkpoint, whose state has been restored. */
  resumeAt({ position, data }: Checkpoint): void {
    this.decidedRound = position
    this.outputRounds = decode(Rounds, data)
    this.decisions.clear()
  }

  // ── Quorums. ──

  /** n − f. */
  get quorum(): number {
    return quorumOf(this.host.nodes.length)
  }

  /** f + 1: enough nodes to include a correct one. */
  get weakQuorum(): number {
    return maximumFaulty(this.host.nodes.length) + 1
  }

  holdsQuorum(round: number): boolean {
    return countAuthors(blocksOf(this.dag, round)) >= this.quorum
  }

  // ── Event handlers. ──

  start(): void {
    this.outputRounds = this.host.nodes.map(() => 0)
    if (this.checkpoint !== undefined) {
      restoreState(this, this.checkpoint.content)
      this.resumeAt(this.checkpoint)
    }
    this.tryCommit(false)
    // An idle system would not tell this node what it has missed.
    fetchFromAll(this)
    this.settle()
  }

  propose({ body, signature }: LogCommand, { client, sequence }: RequestId): void {
    admit(this, Request({ client, sequence, body, signature }))
    this.settle()
  }

  receive(from: NodeId, message: MysticetiMessage): void {
    this.handle(from, message)
    this.settle()
  }

  private handle(from: NodeId, message: MysticetiMessage): void {
    switch (message.kind) {
      case 'block':
        return onBlock(this, from, message)
      case 'fetch':
        return this.onFetch(from, message)
      case 'blocks':
        return onBlocks(this, from, message)
      case 'checkpointVote':
        return onCheckpointVote(this, from, message)
      case 'snapshot':
        return onSnapshot(this, from, message)
    }
  }

  /** A method so that an attack can override it. */
  onFetch(from: NodeId, message: Message<'fetch'>): void {
    sendMissing(this, from, message)
  }

  timeout(timer: 'leader' | 'fetch'): void {
    if (timer === 'leader') this.timedOutRound = this.timedRound
    else onFetchTimeout(this)
    this.settle()
  }

  override durable(position: LogPosition): void {
    if (this.unsyncedPosition === 0 || position < this.unsyncedPosition) return
    this.unsyncedPosition = 0
    this.settle()
  }

  apply(record: MysticetiRecord): void {
    if (record.kind === 'checkpoint') {
      this.checkpoint = record.checkpoint
      for (const round of this.dag.keys()) if (round <= this.prunedRound) this.dag.delete(round)
      return
    }
    const { block } = record
    const blocks = this.dag.get(block.round)
    if (blocks === undefined) this.dag.set(block.round, [block])
    else insertSorted(blocks, block)
    this.highestRound = Math.max(this.highestRound, block.round)
    if (block.author === this.host.self) this.ownRound = Math.max(this.ownRound, block.round)
  }

  /** After every event: commits and proposes if this node can, and sets its timers. */
  private settle(): void {
    // A crash could still undo this node's latest block, so it must not count as a vote or a certificate yet.
    if (this.unsyncedPosition === 0) {
      this.tryCommit(true)
      if (this.mayPropose()) this.proposeBlock()
      // A late node makes all its missing blocks at once, so that they share an fsync.
      while (this.isLate && this.hasEntered) this.proposeBlock()
    }
    this.updateLeaderTimer()
    updateFetchTimer(this)
  }
}
