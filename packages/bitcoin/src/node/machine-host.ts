import { hash } from 'node:crypto'
import type { ChainParameters, Transaction } from '@quorate/bitcoin-rules'
import { meetsTarget } from '@quorate/bitcoin-rules'
import type {
  Digest,
  Host,
  LogPosition,
  Micros,
  NodeId,
  Outcome,
  Output,
  RequestId,
  Signature,
  StateMachine,
} from '@quorate/protocol-api'
import type { NakamotoMessage, NakamotoRecord } from '@quorate/protocols/nakamoto'
import type { MempoolPolicy } from '../policy/mempool-policy.ts'
import type { NodeClock } from './node-clock.ts'
import type { SeededRandom } from './seeded-random.ts'

type TimerName = 'request' | 'resync' | 'refresh'

/** Node ids are peer slots. The node itself is 0. */
const peerSlots = 125

/** The log for a node's records. Without one, records count as durable immediately. */
export interface RecordLog {
  readonly appended: LogPosition
  readonly durable: LogPosition
  append(record: NakamotoRecord): LogPosition
}

/** The methods that the host calls on `Nakamoto`. */
export interface HostedNode {
  receive(from: NodeId, message: NakamotoMessage): void
  timeout(timer: TimerName): void
  durable(position: LogPosition): void
}

interface DeferredAction {
  readonly position: LogPosition
  readonly action: () => void
}

export interface MachineHostOptions {
  readonly chain: ChainParameters
  readonly policy: MempoolPolicy
  readonly clock: NodeClock
  readonly random: SeededRandom
  /** Called between steps with each output of the node. */
  output(event: Output): void
  /** Called between steps with a transaction that entered the mempool. */
  pooled(transaction: Transaction): void
}

/**
 * The host of one Nakamoto node in this process. It connects the deterministic state machine to time,
 * randomness, disk and peers.
 */
export class MachineHost implements Host<NakamotoMessage, NakamotoRecord, TimerName> {
  readonly self = 0
  readonly nodes: readonly NodeId[] = Array.from({ length: peerSlots + 1 }, (_, id) => id)
  readonly peers: readonly NodeId[] = this.nodes.slice(1)
  readonly arena = new Map<string, unknown>()
  /** Regtest has no miner, because it mines on demand. */
  miner: { mine(nBits: number): void; stop(): void } | undefined
  readonly #options: MachineHostOptions
  readonly #links = new Map<NodeId, (message: NakamotoMessage) => void>()
  readonly #timers = new Map<TimerName, NodeJS.Timeout>()
  /** Actions that run once the current step has ended and the records before them are durable. */
  readonly #deferred: DeferredAction[] = []
  #node: HostedNode | undefined
  #log: RecordLog | undefined
  #insideStep = false
  #stepStartMicros: Micros = 0
  #recorded = 0
  #stopped = false

  constructor(options: MachineHostOptions) {
    this.#options = options
  }

  // Called by `RegtestNode`.

  /** The node that the host calls from now on. */
  adopt(node: HostedNode): void {
    this.#node = node
  }

  /** Sends records to this log from now on, so that deferred actions wait for the disk. */
  keepRecords(log: RecordLog): void {
    this.#log = log
    this.#recorded = log.appended
  }

  /**
   * Runs one step of the node. Its messages and outputs are released when the step ends.
   * @returns the result of `act`
   */
  step<T>(act: () => T): T {
    if (this.#insideStep) throw new Error('a node must not be entered twice at once')
    if (this.#stopped) throw new Error('the node has stopped')
    this.#stepStartMicros = this.now()
    this.#insideStep = true
    let result: T
    try {
      result = act()
    } finally {
      this.#insideStep = false
    }
    this.#release()
    return result
  }

  /**
   * Assigns a slot to a new peer.
   * @param deliver sends the node's messages to the peer
   * @returns its id; undefined if no slot is free
   */
  join(deliver: (message: NakamotoMessage) => void): NodeId | undefined {
    const free = this.peers.find((id) => !this.#links.has(id))
    if (free !== undefined) this.#links.set(free, deliver)
    return free
  }

  /** @returns false if the slot was free, or the node has stopped */
  leave(peer: NodeId): boolean {
    return this.#links.delete(peer)
  }

  receive(from: NodeId, message: NakamotoMessage): void {
    if (!this.#stopped && this.#links.has(from))
      this.step(() => this.#running.receive(from, message))
  }

  /** All records up to this one are on disk. */
  becameDurable(position: LogPosition): void {
    if (!this.#stopped) this.step(() => this.#running.durable(position))
  }

  /** Calls `action` once all that was recorded so far is durable: at once where it is. */
  afterRecords(action: () => void): void {
    this.#deferred.push({ position: this.#recorded, action })
    if (!this.#insideStep) this.#release()
  }

  stop(): void {
    this.#stopped = true
    for (const timer of this.#timers.values()) clearTimeout(timer)
    this.#timers.clear()
    this.#links.clear()
  }

  // Called by the node.

  /** The slots of `peers` that are in use, in their order. */
  get connectedPeers(): NodeId[] {
    return [...this.#links.keys()].sort((one, other) => one - other)
  }

  get chain(): ChainParameters {
    return this.#options.chain
  }

  get policy(): MempoolPolicy {
    return this.#options.policy
  }

  /** The clock for block timestamps. Deadlines use `now`, because this clock can be stopped. */
  get clock(): NodeClock {
    return this.#options.clock
  }

  pooled(transaction: Transaction): void {
    this.#deferred.push({ position: 0, action: () => this.#options.pooled(transaction) })
  }

  get application(): StateMachine {
    throw new Error('a chain keeps its own ledger')
  }

  /** Time stands still during a step, as `Host` requires. */
  now(): Micros {
    return this.#insideStep ? this.#stepStartMicros : Math.round(performance.now() * 1_000)
  }

  random(): number {
    return this.#options.random.next()
  }

  send(to: NodeId, message: NakamotoMessage): void {
    this.#sendAfter(this.#recorded, to, message)
  }

  sendEagerly(to: NodeId, message: NakamotoMessage): void {
    this.#sendAfter(0, to, message)
  }

  setTimer(timer: TimerName, delay: Micros): void {
    this.cancelTimer(timer)
    // Timers only drive requests and announcements, which need peers.
    if (this.#links.size === 0) return
    const expired = () => {
      this.#timers.delete(timer)
      this.step(() => this.#running.timeout(timer))
    }
    this.#timers.set(timer, setTimeout(expired, delay / 1_000).unref())
  }

  cancelTimer(timer: TimerName): void {
    clearTimeout(this.#timers.get(timer))
    this.#timers.delete(timer)
  }

  persist(record: NakamotoRecord): LogPosition {
    this.#recorded = this.#log?.append(record) ?? this.#recorded + 1
    return this.#recorded
  }

  sign(_bytes: Uint8Array): Signature {
    throw new Error('keys belong to wallets, not to the node')
  }

  verify(): boolean {
    return false
  }

  hash(bytes: Uint8Array): Digest {
    return hash('sha256', bytes, 'buffer')
  }

  mine(nBits?: number): void {
    if (nBits !== undefined) this.miner?.mine(nBits)
  }

  stopMining(): void {
    this.miner?.stop()
  }

  verifyWork(id: string, nBits: number): boolean {
    return meetsTarget(id, nBits)
  }

  output(event: Output): void {
    this.#deferred.push({ position: 0, action: () => this.#options.output(event) })
  }

  reply(_request: RequestId, _outcome: Outcome): void {}

  replyEagerly(_request: RequestId, _outcome: Outcome): void {}

  // Internals.

  #sendAfter(position: LogPosition, to: NodeId, message: NakamotoMessage): void {
    if (this.#links.has(to))
      this.#deferred.push({ position, action: () => this.#links.get(to)?.(message) })
  }

  get #running(): HostedNode {
    if (this.#node === undefined) throw new Error('the node has not started')
    return this.#node
  }

  get #durable(): LogPosition {
    return this.#log?.durable ?? this.#recorded
  }

  #release(): void {
    for (let i = 0; i < this.#deferred.length; ) {
      const { position, action } = this.#deferred[i] as DeferredAction
      if (position > this.#durable) i += 1
      else {
        this.#deferred.splice(i, 1)
        action()
        // The action may have run further steps.
        i = 0
      }
    }
  }
}
