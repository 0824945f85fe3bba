import { hash } from 'node:crypto'
import type { Transaction } from '@quorate/core/bitcoin-rules'
import { meetsTarget } from '@quorate/core/bitcoin-rules'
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
} from '@quorate/core/model'
import type { NakamotoMessage, NakamotoRecord } from '@quorate/core/protocols/nakamoto'
import type { NodeClock } from './node-clock.ts'
import type { SeededRandom } from './seeded-random.ts'

type TimerName = 'request' | 'resync' | 'refresh'

/** Node numbers are places for peers. The node itself has number 0. */
const peerSlots = 125

/** Where the records of a node go. Without one, they count as durable at once. */
export interface RecordLog {
  readonly appended: LogPosition
  readonly durable: LogPosition
  append(record: NakamotoRecord): LogPosition
}

/** What the host calls; the class `Nakamoto` has all of it. */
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
  readonly clock: NodeClock
  readonly random: SeededRandom
  /** Called between steps with what the node has concluded. */
  output(event: Output): void
  /** Called between steps with a transaction that entered the pool. */
  pooled(transaction: Transaction): void
}

/**
 * Runs one node of Nakamoto consensus in this process. It is the edge between the deterministic machine
 * and the world: time, luck, disk and peers come from here.
 *
 * Mining is not a race here: a block is found when somebody asks for it. So `mine` does nothing.
 */
export class MachineHost implements Host<NakamotoMessage, NakamotoRecord, TimerName> {
  readonly self = 0
  readonly nodes: readonly NodeId[] = Array.from({ length: peerSlots + 1 }, (_, id) => id)
  readonly peers: readonly NodeId[] = this.nodes.slice(1)
  readonly arena = new Map<string, unknown>()
  readonly #options: MachineHostOptions
  readonly #links = new Map<NodeId, (message: NakamotoMessage) => void>()
  readonly #timers = new Map<TimerName, NodeJS.Timeout>()
  /** What happens once the present step is over, and the records ahead of it are durable. */
  readonly #deferred: DeferredAction[] = []
  #node: HostedNode | undefined
  #log: RecordLog | undefined
  #insideStep = false
  #recorded = 0
  #stopped = false

  constructor(options: MachineHostOptions) {
    this.#options = options
  }

  // What the edge calls.

  /** The node that the host calls from now on. */
  adopt(node: HostedNode): void {
    this.#node = node
  }

  /** From now on records go to this log, and what waits for them waits for the disk. */
  keepRecords(log: RecordLog): void {
    this.#log = log
    this.#recorded = log.appended
  }

  /**
   * Lets the node take one step. What it sends and says leaves once the step is over.
   * @returns what `act` returns
   */
  step<T>(act: () => T): T {
    if (this.#insideStep) throw new Error('a node must not be entered twice at once')
    if (this.#stopped) throw new Error('the node has stopped')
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
   * A peer takes a place.
   * @param deliver takes the node's messages to it
   * @returns its number; undefined if all places are taken
   */
  join(deliver: (message: NakamotoMessage) => void): NodeId | undefined {
    const free = this.peers.find((id) => !this.#links.has(id))
    if (free !== undefined) this.#links.set(free, deliver)
    return free
  }

  /** @returns false if nobody was there, or the node has stopped */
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

  // What the node calls.

  /** What blocks are dated by. Deadlines go by `now`, since a clock that stands still has none. */
  get clock(): NodeClock {
    return this.#options.clock
  }

  pooled(transaction: Transaction): void {
    this.#deferred.push({ position: 0, action: () => this.#options.pooled(transaction) })
  }

  get application(): StateMachine {
    throw new Error('a chain keeps its own ledger')
  }

  now(): Micros {
    return Math.round(performance.now() * 1_000)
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
    // Nothing is asked of anybody, and nobody is told anything, while there are no peers.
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

  mine(): void {}

  stopMining(): void {}

  verifyWork(id: string, nBits: number): boolean {
    return meetsTarget(id, nBits)
  }

  output(event: Output): void {
    this.#deferred.push({ position: 0, action: () => this.#options.output(event) })
  }

  reply(_request: RequestId, _outcome: Outcome): void {}

  replyEagerly(_request: RequestId, _outcome: Outcome): void {}

  // Inside.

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
        // It may have led to further steps.
        i = 0
      }
    }
  }
}
