import {
  type AttackerHost,
  type Digest,
  type LogPosition,
  type Micros,
  type NodeId,
  type Outcome,
  type Output,
  type RequestId,
  type Signature,
  type StateMachine,
  sha256,
} from '@quorate/protocol-api'
import type { IdealSignatures } from '@quorate/protocol-api/ideal-crypto/signatures'
import { Journal } from './journal.ts'

/** The environment of scripted hosts: the services that they call, and the observer of their nodes. */
export interface ScriptedEnvironment<Message, Record> {
  readonly nodes: readonly NodeId[]
  /** The Byzantine nodes (default: none). */
  readonly accomplices?: readonly NodeId[]
  /** Omitted if the protocol has no signatures. */
  readonly signatures?: IdealSignatures
  /** The current time (default: always zero). */
  readonly now?: Micros
  /** A random number (default: always one half). */
  random?(): number
  sent(from: NodeId, to: NodeId, message: Message): void
  recorded?(node: NodeId, record: Record): void
  written?(node: NodeId, record: Record): void
  output(node: NodeId, output: Output): void
  replied(node: NodeId, request: RequestId, outcome: Outcome): void
}

type Held = { readonly position: LogPosition; readonly leave: () => void }

/** The host of one node whose disk and timers move only when a script says so. */
export class ScriptedHost<Node, Message, Record, Timer extends string>
  implements AttackerHost<Message, Record, Timer>
{
  readonly self: NodeId
  readonly nodes: readonly NodeId[]
  peers: readonly NodeId[]
  arena: Map<string, unknown> = new Map()
  application: StateMachine
  /** Undefined while it is down. */
  node: Node | undefined = undefined
  /** All records, across restarts, of which the first `durable` are on disk. */
  readonly records: Record[] = []
  durable: LogPosition = 0
  /** The deadlines of the armed timers. */
  readonly timers: Map<Timer, Micros> = new Map()
  private readonly held: Held[] = []
  private readonly environment: ScriptedEnvironment<Message, Record>
  private readonly emptyMachine: () => StateMachine

  constructor(
    environment: ScriptedEnvironment<Message, Record>,
    self: NodeId,
    emptyMachine: () => StateMachine = () => new Journal(),
  ) {
    this.environment = environment
    this.self = self
    this.nodes = environment.nodes
    this.peers = environment.nodes.filter((node) => node !== self)
    this.emptyMachine = emptyMachine
    this.application = emptyMachine()
  }

  get accomplices(): readonly NodeId[] {
    return this.environment.accomplices ?? []
  }

  now(): Micros {
    return this.environment.now ?? 0
  }

  random(): number {
    return this.environment.random?.() ?? 0.5
  }

  send(to: NodeId, message: Message): void {
    this.afterRecords(() => this.sendEagerly(to, message))
  }

  sendEagerly(to: NodeId, message: Message): void {
    this.environment.sent(this.self, to, message)
  }

  setTimer(timer: Timer, delay: Micros): void {
    if (!Number.isInteger(delay) || delay < 0) throw new RangeError(`a delay of ${delay}`)
    this.timers.set(timer, (this.environment.now ?? 0) + delay)
  }

  cancelTimer(timer: Timer): void {
    this.timers.delete(timer)
  }

  persist(record: Record): LogPosition {
    this.records.push(record)
    this.environment.recorded?.(this.self, record)
    return this.records.length
  }

  output(output: Output): void {
    this.environment.output(this.self, output)
  }

  reply(request: RequestId, outcome: Outcome): void {
    this.afterRecords(() => this.replyEagerly(request, outcome))
  }

  replyEagerly(request: RequestId, outcome: Outcome): void {
    this.environment.replied(this.self, request, outcome)
  }

  private afterRecords(leave: () => void): void {
    if (this.durable === this.records.length) leave()
    else this.held.push({ position: this.records.length, leave })
  }

  /**
   * Makes the records up to `position` durable, and releases the messages held for them. The caller notifies
   * the node.
   */
  reach(position: LogPosition): void {
    for (const record of this.records.slice(this.durable, position)) {
      this.environment.written?.(this.self, record)
    }
    this.durable = position
    while ((this.held[0]?.position ?? Number.POSITIVE_INFINITY) <= position) {
      this.held.shift()?.leave()
    }
  }

  /**
   * Crashes the node, which loses everything but its disk.
   * @param surviving the number of records on disk: the durable ones, and perhaps some being written
   */
  crash(surviving: LogPosition = this.durable): void {
    this.node = undefined
    this.held.length = 0
    this.reach(surviving)
    this.records.length = surviving
    this.timers.clear()
    this.application = this.emptyMachine()
  }

  private get signatures(): IdealSignatures {
    const { signatures } = this.environment
    if (signatures === undefined) throw new Error('this protocol has no signatures')
    return signatures
  }

  sign(bytes: Uint8Array): Signature {
    return this.signatures.sign(this.self, bytes)
  }

  verify(signer: NodeId, bytes: Uint8Array, signature: Signature): boolean {
    return this.signatures.verify(signer, bytes, signature)
  }

  hash(bytes: Uint8Array): Digest {
    return sha256(bytes)
  }

  mine(_nBits: number): void {
    throw new Error('this protocol mines nothing')
  }
  stopMining(): void {
    throw new Error('this protocol mines nothing')
  }
  verifyWork(_id: string, _nBits: number): boolean {
    throw new Error('this protocol mines nothing')
  }
}
