import type { Random } from '@quorate/primitives/random'
import { sha256 } from '@quorate/primitives/sha256'
import type {
  AnyNode,
  AnyNodeClass,
  Coalition,
  Digest,
  ExpiringKeys,
  Micros,
  NodeId,
  Signature,
  VerifiableLottery,
} from '@quorate/protocol-api'
import { checkDelay } from '@quorate/protocol-api/contract/host-calls'
import { ProtocolError } from '@quorate/protocol-api/contract/protocol-error'
import { idealExpiringKeys, idealLottery } from '@quorate/protocol-api/ideal-crypto/ideal-keys'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import type { Observers } from '../observers.ts'
import type { Clock } from './clock.ts'
import { coalitionFor } from './coalition.ts'
import { CpuModel } from './cpu-model.ts'
import type { Disk } from './disk.ts'
import { NodeTimers } from './node-timers.ts'
import type { SimulatorForNodes } from './simulator-for-nodes.ts'

/** The constructor arguments of a simulated node. */
export interface SimulatedNodeParts {
  /** Becomes the node's `hostIndex`. */
  readonly place: number
  /** The class that the node runs: the protocol's class or an attack class. */
  readonly nodeClass: AnyNodeClass
  /** All Byzantine nodes. */
  readonly accomplices: readonly NodeId[]
  /** The observers of the node. A Byzantine node has none. */
  readonly observers: Observers
  readonly nodes: readonly NodeId[]
  readonly arena: Map<string, unknown>
  readonly clock: Clock
  readonly disk: Disk
  readonly random: Random
}

/** The longest timer delay, 142 years. A longer one is clamped to this, and never fires. */
const maxDelayMicros = 2 ** 52

/** The virtual time at which a timer fires. If a clock is given, the delay is measured on it. */
export function deadlineAfter(nowMicros: Micros, delay: Micros, clock?: Clock): Micros {
  const localDelay = Math.min(Math.max(0, Math.round(delay)), maxDelayMicros)
  const deadline = nowMicros + (clock ? clock.globalDelay(localDelay) : localDelay)
  return Math.min(deadline, Number.MAX_SAFE_INTEGER)
}

/**
 * The base class of a simulated node's host. It provides everything except messages and the disk: the list
 * of nodes, the clock, timers and random numbers, and the operations that cost CPU time (signatures, hashes
 * and proof of work).
 */
export abstract class NodeServices {
  readonly self: NodeId
  /** The index among the simulator's hosts: the node's id, except for the second copy of a twin. */
  readonly hostIndex: number
  readonly accomplices: readonly NodeId[]
  readonly nodes: readonly NodeId[]
  readonly arena: Map<string, unknown>
  protected readonly ownClock: Clock
  readonly cpu: CpuModel
  protected readonly stream: Random
  readonly timers: NodeTimers
  protected readonly simulator: SimulatorForNodes

  /** Computed lazily, because most nodes of a large mesh never need the full list. */
  #peers: readonly NodeId[] | undefined = undefined

  constructor(simulator: SimulatorForNodes, self: NodeId, parts: SimulatedNodeParts) {
    this.simulator = simulator
    this.self = self
    this.hostIndex = parts.place
    this.accomplices = parts.accomplices
    this.nodes = parts.nodes
    this.arena = parts.arena
    this.ownClock = parts.clock
    this.stream = parts.random
    this.timers = new NodeTimers(simulator, self, this.hostIndex, parts.nodeClass.schema.timers)
    this.cpu = new CpuModel(simulator, this.hostIndex)
  }

  get clock(): Clock {
    this.simulator.fastPathDriver?.observe(this.self)
    return this.ownClock
  }

  /** The clock's drift. Unlike `clock`, this getter does not take the node off the fast path. */
  get driftPpm(): number {
    return this.ownClock.driftPpm
  }

  get peers(): readonly NodeId[] {
    this.#peers ??= this.simulator.network.connections.neighboursOf(this.self)
    return this.#peers
  }

  get roles(): readonly string[] | undefined {
    return rolesOfNodes(this.simulator.options.protocol, this.nodes.length)
  }

  get stakes(): readonly number[] | undefined {
    return this.simulator.options.stakes
  }

  get lottery(): VerifiableLottery {
    return idealLottery(this.simulator.signatures, this.self)
  }

  /** A node stops erasing keys when it becomes Byzantine. */
  get expiringKeys(): ExpiringKeys {
    const strategy = this.simulator.options.byzantine.get(this.self)
    const corruptedMicros = strategy ? (strategy.sinceMicros ?? 0) : Number.POSITIVE_INFINITY
    const erasedUntil = () => Math.min(this.now(), corruptedMicros)
    return idealExpiringKeys(this.simulator.signatures, this.self, erasedUntil)
  }

  get coalition(): Coalition<unknown, AnyNode> | undefined {
    const { simulator, self, accomplices } = this
    return accomplices.includes(self) ? coalitionFor(simulator, self, accomplices) : undefined
  }

  now(): Micros {
    return this.ownClock.localNow(this.simulator.nowMicros)
  }

  setTimer(timer: string, delay: Micros): void {
    checkDelay(timer, delay)
    this.timers.set(timer, deadlineAfter(this.simulator.nowMicros, delay, this.ownClock))
  }

  cancelTimer(timer: string): void {
    this.timers.cancel(timer)
  }

  random(): number {
    const { journal, options, nowMicros } = this.simulator
    const value = options.schedule?.draw(this.self, nowMicros) ?? this.stream.next()
    journal?.drawings.push({ node: this.self, timeMicros: nowMicros, value })
    return value
  }

  sign(bytes: Uint8Array): Signature {
    this.cpu.spend(this.simulator.options.costs.signMicros)
    return this.simulator.signatures.sign(this.self, bytes)
  }

  verify(node: NodeId, bytes: Uint8Array, signature: Signature): boolean {
    const { verifyMicros, requestWeight = 1 } = this.simulator.options.costs
    // Clients sign under negative numbers.
    this.cpu.spend(node < 0 ? verifyMicros * requestWeight : verifyMicros)
    return this.simulator.signatures.verify(node, bytes, signature)
  }

  hash(bytes: Uint8Array): Digest {
    this.cpu.spend(this.simulator.options.costs.hashMicros)
    return sha256(bytes)
  }

  mine(nBits: number): void {
    const { protocol, hashesPerSecond } = this.simulator.options
    if (
      !protocol.expectedHashes ||
      !(protocol.initialHashesPerSecond || hashesPerSecond.some(Boolean))
    ) {
      throw new ProtocolError(
        `${protocol.name} calls host.mine(), so it must declare expectedHashes(nBits) and initialHashesPerSecond(parameters)`,
      )
    }
    this.simulator.mining.mine(this.self, nBits)
  }

  stopMining(): void {
    this.simulator.mining.stop(this.self)
  }

  verifyWork(id: string, nBits: number): boolean {
    return this.simulator.mining.verifyWork(id, nBits)
  }
}
