import { sha256 } from '@quorate/primitives/sha256'
import type { ExpiringKeys } from '@quorate/protocol-api/contract/expiring-keys'
import type { AttackerHost, Digest, Signature } from '@quorate/protocol-api/contract/host'
import {
  checkDelay,
  checkMessage,
  checkOutput,
  checkReceiver,
  checkReply,
} from '@quorate/protocol-api/contract/host-calls'
import type {
  LogPosition,
  Micros,
  NodeId,
  RequestId,
} from '@quorate/protocol-api/contract/identity'
import type { Outcome, Output, Reply } from '@quorate/protocol-api/contract/output'
import { checkMatches } from '@quorate/protocol-api/contract/schema/mismatch'
import type { Type } from '@quorate/protocol-api/contract/schema/type'
import type { StateMachine } from '@quorate/protocol-api/contract/state-machine'
import type { VerifiableLottery } from '@quorate/protocol-api/contract/verifiable-lottery'
import { idealExpiringKeys, idealLottery } from '@quorate/protocol-api/ideal-crypto/ideal-keys'
import { copyPlain } from '@quorate/protocol-api/plain-data/plain-content'
import type { Draws } from './draws.ts'
import { type Departure, type LocalState, none, unarmed } from './local-state.ts'
import type { SharedWorld } from './shared-world.ts'

/** The greatest value of the lottery. */
const losingValue = 1 - Number.EPSILON / 2

/**
 * The host of one node in the model checker. It is passive. Before a step it is loaded with the host's part
 * of the local state. The step updates that part and records its messages and outputs, and both are then read
 * back as data.
 *
 * A step must depend only on the local state and the event. Therefore:
 * - **Time** is abstract. An armed timer may fire at any moment, whatever its delay. The node's clock does
 *   not advance (`still`), or jumps to a timer's deadline when that timer fires (`deadlines`).
 * - **Randomness** is enumerated: each draw returns each of the listed values.
 * - **Signatures** are ideal. **Proof of work** is an oracle: a miner may succeed at any moment.
 * - **The verifiable lottery** has the same results in every interleaving. A world may list its winners.
 */
export class ModelCheckerHost implements AttackerHost<unknown, unknown, string> {
  readonly self: NodeId
  readonly nodes: readonly NodeId[]
  readonly peers: readonly NodeId[]
  readonly application: StateMachine
  readonly arena: Map<string, unknown>
  readonly accomplices: readonly NodeId[]

  clockMicros: Micros = 0
  deadlines: Micros[] = []
  mining = none
  persisted: LogPosition = 0
  /** The ids of the records that are not yet durable. */
  unsynced: number[] = []
  outbox: Departure[] = []

  // The messages and outputs of the current step.

  /** The ids of the envelopes that were sent. */
  sent: number[] = []
  outputs: Output[] = []
  replies: Reply[] = []
  timersSet: [timer: number, delayMicros: Micros][] = []
  /** The ids of the records that were appended. */
  written: number[] = []

  /** Whether `now` was called since this was last cleared. */
  hasReadClock = false
  readonly #world: SharedWorld
  readonly #draws: Draws

  constructor(self: NodeId, world: SharedWorld, application: StateMachine, draws: Draws) {
    this.self = self
    this.nodes = world.nodes
    this.peers = world.nodes.filter((node) => node !== self)
    this.application = application
    this.arena = world.arena
    this.accomplices = world.byzantine
    this.#world = world
    this.#draws = draws
  }

  /**
   * The host of a node that is only inspected, or only applies records. It reports the node's identity, and
   * throws if the node tries to act.
   */
  static readOnly(
    self: NodeId,
    world: SharedWorld,
    draws: Draws,
    clockMicros: Micros = 0,
  ): ModelCheckerHost {
    const host = new ModelCheckerHost(self, world, unreachableMachine, draws)
    host.clockMicros = clockMicros
    for (const collected of [host.deadlines, host.unsynced, host.outbox]) Object.freeze(collected)
    for (const collected of [host.sent, host.outputs, host.replies]) Object.freeze(collected)
    Object.freeze(host)
    return host
  }

  load(state: LocalState): void {
    this.clockMicros = state.clockMicros
    this.deadlines = state.deadlines.slice()
    this.mining = state.mining
    this.persisted = state.persisted
    this.unsynced = state.unsynced.slice()
    this.outbox = state.outbox.slice()
    this.sent = []
    this.outputs = []
    this.replies = []
    this.timersSet = []
    this.written = []
  }

  get roles(): readonly string[] | undefined {
    return this.#world.roles
  }

  get stakes(): readonly number[] | undefined {
    return this.#world.stakes
  }

  get lottery(): VerifiableLottery {
    const { signatures, winners } = this.#world
    const ideal = idealLottery(signatures, this.self)
    if (!winners) return ideal
    const listedValue = (node: NodeId, round: number) =>
      winners[round]?.includes(node) ? 0 : losingValue
    return {
      draw: (seed, round) => ({ ...ideal.draw(seed, round), value: listedValue(this.self, round) }),
      verify: (node, seed, round, proof) =>
        ideal.verify(node, seed, round, proof) === undefined ? undefined : listedValue(node, round),
    }
  }

  get expiringKeys(): ExpiringKeys {
    const isByzantine = this.accomplices.includes(this.self)
    const erasedUntil = () => (isByzantine ? 0 : this.clockMicros)
    return idealExpiringKeys(this.#world.signatures, this.self, erasedUntil)
  }

  now(): Micros {
    this.#world.hasReadClock = true
    // A read-only host is frozen, and takes no steps.
    if (this.application !== unreachableMachine) this.hasReadClock = true
    else if (this.#world.clock !== 'still') this.#world.isClockInspected = true
    return this.#world.clockJumps.reading(this.self, this.clockMicros)
  }

  random(): number {
    return this.#draws.next()
  }

  send(to: NodeId, message: unknown): void {
    this.#depart('message', this.#envelope(to, message))
  }

  sendEagerly(to: NodeId, message: unknown): void {
    this.sent.push(this.#envelope(to, message))
  }

  setTimer(timer: string, delay: Micros): void {
    checkDelay(timer, delay)
    const index = this.#world.timerIndex(timer)
    const still = this.#world.clock === 'still'
    this.deadlines[index] = still ? 0 : this.clockMicros + Math.max(0, Math.round(delay))
    this.timersSet.push([index, delay])
  }

  cancelTimer(timer: string): void {
    this.deadlines[this.#world.timerIndex(timer)] = unarmed
  }

  persist(record: unknown): LogPosition {
    if (!this.#world.isTrusted)
      checkMatches(this.#world.schema.record as Type<unknown>, record, 'record')
    const id = this.#world.internRecord(record)
    this.unsynced.push(id)
    this.written.push(id)
    this.persisted += 1
    return this.persisted
  }

  sign(bytes: Uint8Array): Signature {
    return this.#world.signatures.sign(this.self, bytes)
  }

  verify(node: NodeId, bytes: Uint8Array, signature: Signature): boolean {
    return this.#world.signatures.verify(node, bytes, signature)
  }

  hash(bytes: Uint8Array): Digest {
    return sha256(bytes)
  }

  mine(nBits: number): void {
    this.mining = nBits
  }

  stopMining(): void {
    this.mining = none
  }

  verifyWork(id: string, nBits: number): boolean {
    return this.#world.work.verify(id, nBits)
  }

  output(event: Output): void {
    checkOutput(event)
    // The node may go on to change a value of its own.
    this.outputs.push(event.kind === 'custom' ? copyPlain(event) : event)
  }

  reply(request: RequestId, outcome: Outcome): void {
    checkReply(request, outcome, this.nodes.length)
    this.#depart('reply', this.#world.replies.intern({ request, outcome }))
  }

  replyEagerly(request: RequestId, outcome: Outcome): void {
    checkReply(request, outcome, this.nodes.length)
    this.replies.push({ request, outcome })
  }

  /** Marks the oldest unsynced record as durable, and releases whatever waited only for it. */
  synced(): void {
    this.unsynced.shift()
    const waiting: Departure[] = []
    for (const { kind, place, behind } of this.outbox) {
      if (behind === 1) this.#leave(kind, place)
      else waiting.push({ kind, place, behind: behind - 1 })
    }
    this.outbox = waiting
  }

  #depart(kind: Departure['kind'], place: number): void {
    const behind = this.unsynced.length
    if (behind === 0) this.#leave(kind, place)
    else this.outbox.push({ kind, place, behind })
  }

  #leave(kind: Departure['kind'], place: number): void {
    if (kind === 'message') this.sent.push(place)
    else this.replies.push(this.#world.replies.at(place))
  }

  #envelope(to: NodeId, message: unknown): number {
    checkReceiver(to, message, this.nodes.length)
    if (!this.#world.isTrusted)
      checkMessage(this.#world.schema.message as Type<unknown>, to, message)
    return this.#world.envelopes.intern(this.self, to, message)
  }
}

function unreachable(): never {
  throw new Error('the application is out of reach of invariants and of apply()')
}

const unreachableMachine: StateMachine = {
  apply: unreachable,
  query: unreachable,
  snapshot: unreachable,
  restore: unreachable,
  undo: unreachable,
  forgetUndo: unreachable,
}
