import { hash } from 'node:crypto'
import { meetsTarget } from '@quorate/bitcoin-rules/difficulty'
import type { Histogram } from '@quorate/operating-system/histogram'
import { monotonicMicros } from '@quorate/operating-system/monotonic-clock'
import { PooledEncoder } from '@quorate/operating-system/pooled-encoder'
import { secureRandom } from '@quorate/operating-system/secure-random'
import {
  type AnyNode,
  type Digest,
  decode,
  type Host,
  type LogPosition,
  type Micros,
  type NodeId,
  type NodeStatus,
  type Outcome,
  type Output,
  type Protocol,
  type RequestId,
  type Signature,
  type SnapshotHead,
  type SnapshotStore,
  type StateMachine,
  type Type,
} from '@quorate/protocol-api'
import { nodeName } from '@quorate/protocol-api/contract/roles'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import { ProofOfWork } from '../mining/proof-of-work.ts'
import type { NodeKeys } from '../network/node-keys.ts'
import { Disk } from '../storage/disk.ts'
import type { FileOwner } from '../storage/file-label.ts'
import { FinalStateFile } from '../storage/final-state-file.ts'
import { NodeStorage } from '../storage/node-storage.ts'
import { Outbox, type OutboxItem } from './outbox.ts'
import { OutputSummary } from './output-summary.ts'
import { PendingReplies } from './pending-replies.ts'
import type { ProcessHostOptions } from './process-host-options.ts'
import { storedHeadOf } from './stored-head.ts'
import { Timers } from './timers.ts'
import { WarningLimit } from './warning-limit.ts'

/** While more bytes than this are waiting for fsync, the host stops reading messages. */
const backpressureBytes = 16 << 20

/**
 * Runs one node of a protocol in this process, with real time, a real disk and a real network. It
 * implements `Host`. The node is called for messages, proposals, timers, durable records and mined blocks:
 * each in an event of its own, never from inside another step.
 */
export class ProcessHost implements Host<unknown, unknown, string> {
  readonly self: NodeId
  nodes: readonly NodeId[] = []
  peers: readonly NodeId[] = []
  roles: readonly string[] | undefined
  readonly snapshots: SnapshotStore
  readonly application: StateMachine
  readonly arena = new Map<string, unknown>()
  readonly outputs = new OutputSummary((reversal) => this.#options.finalityReversed?.(reversal))
  /** The peer that served the last forwarded request. It stands in for the leader if there is no `statusOf`. */
  presumedLeader: NodeId | undefined
  /** @internal If set, it gets each message in place of the node, and may pass it to `deliver`. */
  filter: ((from: NodeId, message: unknown) => void) | undefined
  /** @internal If set, a peer's snapshot replaces the log only if this accepts it. */
  acceptsSnapshot: ((head: SnapshotHead, index: number) => boolean) | undefined
  readonly #options: ProcessHostOptions
  readonly #messageType: Type<unknown>
  readonly #encoder = new PooledEncoder()
  readonly #timers: Timers
  readonly #outbox: Outbox
  readonly #proofOfWork: ProofOfWork
  readonly #answers = new PendingReplies()
  readonly #warningLimit = new WarningLimit()
  readonly #storage: NodeStorage
  readonly #finalStateFile: FinalStateFile
  #node: AnyNode | undefined
  #state: 'starting' | 'running' | 'stopped' = 'starting'
  /** The timers and messages that wait for `release`; undefined if the node is not held. */
  #held: (() => void)[] | undefined
  #insideStep = false
  /** The time of the current step, once the node has asked for it. */
  #stepTime: Micros | undefined
  #congested = false
  /** The last encoded message and its bytes, so that a broadcast is encoded only once. */
  #encodedMessage: unknown
  #encodedFrame: Uint8Array = new Uint8Array(0)

  /**
   * Starts a node from its log.
   * @throws LogDamageError
   */
  static async start(options: ProcessHostOptions): Promise<ProcessHost> {
    const host = new ProcessHost(options)
    const { protocol, parameters, replayCheck } = options
    const node = await host.#storage.open(() => new protocol.node(host, parameters as never))
    host.#node = node
    host.#state = 'running'
    const error = host.#attempt(() => {
      const reportDamage = (path: string) => options.report?.({ kind: 'damaged', path })
      replayCheck?.begin(host.#finalStateFile.read(reportDamage), node)
      node.start()
      host.outputs.head ??= storedHeadOf(protocol, node)
    })
    if (error !== undefined) {
      await host.stop()
      throw error
    }
    host.#storage.dropUnusedSnapshots(node)
    return host
  }

  private constructor(options: ProcessHostOptions) {
    const { protocol, self, nodes, application, hashesPerSecond } = options
    this.#options = options
    this.self = self
    this.#held = options.isHeld ? [] : undefined
    this.growTo(nodes)
    this.application = application
    this.#messageType = protocol.node.schema.message as Type<unknown>
    this.#storage = new NodeStorage({
      protocol,
      application,
      directory: options.directory,
      fileOwner: options.fileOwner,
      disk: options.disk ?? new Disk(),
      checkpointBytes: options.checkpointBytes,
      guard: options.snapshotGuard,
      acceptsSnapshot: (head, index) => this.acceptsSnapshot?.(head, index) ?? true,
      durable: (position) => this.#becameDurable(position),
      written: () => this.#snapshotWritten(),
      damaged: () => setImmediate(() => this.saveIfDue()),
      report: (event) => options.report?.(event),
      failed: (error) => this.fail(error),
    })
    this.snapshots = this.#storage.snapshots
    this.#finalStateFile = new FinalStateFile(options.directory, (error) => this.fail(error))
    this.#timers = new Timers((name) => this.#step(() => this.node.timeout(name)))
    this.#outbox = new Outbox((item) => this.#dispatch(item))
    this.#proofOfWork = new ProofOfWork({
      template: () => this.#template(),
      mined: (header) => this.#step(() => this.node.mined(header)),
      failed: (error) => this.fail(error),
      ...(hashesPerSecond !== undefined && { hashesPerSecond }),
    })
  }

  // ── What the process calls. ──

  /** The node, for reading its state. */
  get node(): AnyNode {
    if (this.#node === undefined) throw new Error('the node has not started')
    return this.#node
  }

  get protocol(): Protocol {
    return this.#options.protocol
  }

  /** The node's current status. */
  get status(): NodeStatus {
    const status = this.#protocolStatus
    return this.#held ? { ...status, isLeader: false, leader: undefined } : status
  }

  get #protocolStatus(): NodeStatus {
    const { protocol, node } = this
    if (protocol.statusOf) return protocol.statusOf(node)
    const isLeader = protocol.roleOf(node) === protocol.leader
    const leader = isLeader ? this.self : this.presumedLeader
    return { isLeader, leader, term: 0, appliedIndex: this.outputs.appliedIndex }
  }

  get syncDurations(): Histogram {
    return this.#storage.log.syncDurations
  }

  get isRunning(): boolean {
    return this.#state === 'running'
  }

  /** Whether the state machine still lacks entries that were committed before this start. */
  get isReplaying(): boolean {
    return this.status.appliedIndex < this.savedCommitIndex
  }

  /** The number of records that the node has persisted, and how many of them are durable. */
  get positions(): { readonly recorded: LogPosition; readonly durable: LogPosition } {
    return { recorded: this.#storage.log.appended, durable: this.#storage.log.durable }
  }

  /**
   * Hands the node a message. The bytes must not be changed afterwards.
   * @throws DecodeError if the bytes are not a message
   */
  receive(from: NodeId, frame: Uint8Array): void {
    const message = decode(this.#messageType, frame)
    if (!this.isRunning || this.#held) return
    if (this.filter) this.filter(from, message)
    else this.deliver(from, message)
  }

  /** @internal Hands the node a decoded message. */
  deliver(from: NodeId, message: unknown): void {
    this.#step(() => this.node.receive(from, message))
  }

  /**
   * Hands the node a client's command. `answer` may be called at once, late or never. If the same
   * request is proposed again, only the later `answer` is called.
   */
  propose(command: unknown, request: RequestId, answer: (outcome: Outcome) => void): void {
    if (this.#held) return answer({ kind: 'refused', reason: 'no leader', leader: undefined })
    this.#answers.set(request, answer)
    this.#step(() => this.node.propose(command, request))
  }

  /** @internal Lets a held node run. Its timers count from now. */
  release(): void {
    const held = this.#held ?? []
    this.#held = undefined
    if (this.isRunning) for (const action of held) action()
  }

  /** Calls `answer` when the node replies to a request that another node was given. */
  awaitReply(request: RequestId, answer: (outcome: Outcome) => void): void {
    this.#answers.set(request, answer)
  }

  /** Drops a client's `answer`, since the client no longer waits for it. */
  forget(request: RequestId, answer: (outcome: Outcome) => void): void {
    this.#answers.take(request, answer)
  }

  /** This node's name for its status, such as `store 2`. Empty if the protocol declares no roles with counts. */
  get nodeName(): string {
    return this.roles ? nodeName(this.roles, this.self) : ''
  }

  /** Raises the number of nodes that the protocol can address, as members join. */
  growTo(nodes: number): void {
    this.nodes = Array.from({ length: nodes }, (_, id) => id)
    this.peers = this.nodes.filter((id) => id !== this.self)
    this.roles = rolesOfNodes(this.#options.protocol, nodes)
  }

  connectionLost(peer: NodeId): void {
    this.#step(() => this.node.connectionLost?.(peer))
  }

  /** Verifies the WAL and the snapshot, and rewrites damaged files from memory. Returns the bytes checked. */
  async scrub(): Promise<number> {
    return this.isRunning ? await this.#storage.scrub(this.node) : 0
  }

  /** @internal What the labels of the node's files say; undefined while its directory has format 2. */
  get fileOwner(): FileOwner | undefined {
    return this.#storage.log.fileOwner
  }

  /** @internal Migrates a directory of format 2, while the node keeps running. */
  async addLabels(): Promise<void> {
    await this.#storage.log.addLabels()
    this.saveIfDue()
  }

  /** @internal Makes the node check whether a snapshot is due, as it does after each commit. */
  saveIfDue(): void {
    this.#step(() => this.node.snapshotDamaged?.())
  }

  /**
   * Restores this node's snapshot into an empty state machine, and applies its whole log, committed or not.
   * The node keeps running meanwhile.
   * @throws DataLossError if the snapshot is damaged
   */
  async replayInto(machine: StateMachine): Promise<void> {
    await this.#storage.replayInto(machine, this.node, this.#options.parameters)
  }

  /** @internal It runs after each step. The record waits for the log, because a restart must be able to reach its state. */
  recordFinalState(): void {
    if (!this.isRunning) return
    const state = this.#options.replayCheck?.nextRecord(this.node, this.outputs)
    if (state) this.#enqueue({ kind: 'action', run: () => this.#finalStateFile.save(state) })
  }

  /** @internal Resolves once a restart after `kill -9` would find all that the node has done so far. */
  untilDurable(): Promise<void> {
    return new Promise((run) => this.#enqueue({ kind: 'action', run }))
  }

  /** Stops the node cleanly: everything persisted so far reaches the disk. */
  async stop(): Promise<void> {
    this.#halt()
    await this.#proofOfWork.close()
    await this.#finalStateFile.close()
    await this.#storage.close()
  }

  // ── What the node calls. ──

  now(): Micros {
    return this.#steadyTime + (this.#options.clockOffsetMicros?.() ?? 0)
  }

  random(): number {
    return secureRandom()
  }

  send(to: NodeId, message: unknown): void {
    this.#enqueue({ kind: 'message', to, frame: this.#encoded(message) })
  }

  sendEagerly(to: NodeId, message: unknown): void {
    this.#dispatch({ kind: 'message', to, frame: this.#encoded(message) })
  }

  reply(request: RequestId, outcome: Outcome): void {
    this.#enqueue({ kind: 'reply', request, outcome })
  }

  replyEagerly(request: RequestId, outcome: Outcome): void {
    this.#dispatch({ kind: 'reply', request, outcome })
  }

  setTimer(timer: string, delay: Micros): void {
    if (!this.#options.protocol.node.schema.timers.includes(timer)) {
      throw new RangeError(`'${timer}' is not a declared timer`)
    }
    if (this.#held) this.#held.push(() => this.setTimer(timer, delay))
    else this.#timers.set(timer, this.#steadyTime + delay)
  }

  cancelTimer(timer: string): void {
    if (this.#held) this.#held.push(() => this.cancelTimer(timer))
    else this.#timers.cancel(timer)
  }

  persist(record: unknown): LogPosition {
    return this.#storage.persist(record)
  }

  saveCommitIndex(index: number): void {
    this.#storage.saveCommitIndex(index)
  }

  get savedCommitIndex(): number {
    return this.#storage.savedCommitIndex
  }

  sign(bytes: Uint8Array): Signature {
    return this.#keys.sign(bytes)
  }

  verify(node: NodeId, bytes: Uint8Array, signature: Signature): boolean {
    return this.#keys.verify(node, bytes, signature)
  }

  hash(bytes: Uint8Array): Digest {
    return hash('sha256', bytes, 'buffer')
  }

  mine(nBits: number): void {
    this.#proofOfWork.mine(nBits)
  }

  stopMining(): void {
    this.#proofOfWork.stop()
  }

  verifyWork(id: string, nBits: number): boolean {
    return meetsTarget(id, nBits)
  }

  output(event: Output): void {
    // A committed command is never undone, so the state machine can drop what it keeps for undoing.
    if (event.kind === 'committed') this.application.forgetUndo(0)
    this.outputs.add(event)
    this.#options.output?.(event)
  }

  warn(source: string, message: string): void {
    const line = this.#warningLimit.lineFor(source, message, performance.now())
    if (line !== undefined) this.#options.warn?.(line)
  }

  // ── Internals. ──

  get #steadyTime(): Micros {
    if (!this.#insideStep) return monotonicMicros()
    this.#stepTime ??= monotonicMicros()
    return this.#stepTime
  }

  get #keys(): NodeKeys {
    if (this.#options.keys === undefined) {
      throw new Error(`${this.#options.protocol.title} signs, and this node was given no keys`)
    }
    return this.#options.keys
  }

  /** Runs one atomic step of the node. Any error in it is fatal, above all a failed assertion. */
  #step(action: () => void): void {
    if (this.#state !== 'running') return
    const error = this.#attempt(action)
    if (error !== undefined) this.fail(error)
    this.#applyBackpressure()
  }

  #attempt(action: () => void): Error | undefined {
    if (this.#insideStep) throw new Error('a node was entered while it was inside a step')
    this.#insideStep = true
    this.#stepTime = undefined
    try {
      action()
      this.recordFinalState()
      return undefined
    } catch (error) {
      return error instanceof Error ? error : new Error(String(error))
    } finally {
      this.#insideStep = false
    }
  }

  #snapshotWritten(): void {
    this.#step(() => {
      this.node.timeout('snapshot')
      this.#storage.log.checkpointSoon()
      this.#storage.dropUnusedSnapshots(this.node)
    })
  }

  #becameDurable(position: LogPosition): void {
    if (this.#state !== 'running') return
    this.#outbox.release(position)
    this.#step(() => this.node.durable(position))
  }

  /** Backpressure: pauses the network while the disk cannot keep up. */
  #applyBackpressure(): void {
    const waiting = this.#storage.log.pendingBytes + this.#outbox.heldBytes
    if (!this.#congested && waiting > backpressureBytes) {
      this.#congested = true
      this.#options.network.pause()
    } else if (this.#congested && waiting < backpressureBytes / 2) {
      this.#congested = false
      this.#options.network.resume()
    }
  }

  #encoded(message: unknown): Uint8Array {
    if (message !== this.#encodedMessage) {
      this.#encodedFrame = this.#encoder.encode(this.#messageType, message)
      this.#encodedMessage = message
    }
    return this.#encodedFrame
  }

  #enqueue(item: OutboxItem): void {
    const { appended, durable } = this.#storage.log
    if (durable >= appended) this.#dispatch(item)
    else this.#outbox.hold(appended, item)
  }

  #dispatch(item: OutboxItem): void {
    if (this.#held) return void this.#held.push(() => this.#dispatch(item))
    switch (item.kind) {
      case 'message':
        if (item.to === this.self) setImmediate(() => this.receive(item.to, item.frame))
        else this.#options.network.send(item.to, item.frame)
        break
      case 'action':
        item.run()
        break
      case 'reply':
        this.#answers.take(item.request)?.(item.outcome)
    }
  }

  #template(): Uint8Array | undefined {
    let template: Uint8Array | undefined
    this.#step(() => {
      template = this.node.template()
    })
    return template
  }

  #halt(): void {
    this.#state = 'stopped'
    this.#timers.cancelAll()
    this.#proofOfWork.stop()
    this.#answers.clear()
  }

  /** Stops the node at once, and reports the error. */
  fail(error: Error): void {
    if (this.#state === 'stopped') return
    this.#halt()
    this.#options.failed(error)
  }
}
