import type {
  AnyNode,
  AnyNodeClass,
  AttackerHost,
  LogPosition,
  Micros,
  NodeId,
  Outcome,
  Output,
  RequestId,
  StateMachine,
  Type,
} from '@quorate/protocol-api'
import { ForgottenPart, mixNumber } from '@quorate/protocol-api'
import { checkReceiver } from '@quorate/protocol-api/contract/host-calls'
import { ProtocolError, thrownText } from '@quorate/protocol-api/contract/protocol-error'
import { queuedKind } from '../event-queue/queued-kind.ts'
import type { HostParts } from '../fast-path/host-rows.ts'
import type { Packet } from '../network/packets.ts'
import { handOver, type Request } from '../network/transmission.ts'
import type { Observers } from '../observers.ts'
import { eventCode } from '../trace.ts'
import type { Arrival } from './cpu-model.ts'
import type { Disk } from './disk.ts'
import type { SimulatedNodeParts } from './node-services.ts'
import { NodeServices } from './node-services.ts'
import { Outbox } from './outbox.ts'
import { RecordFolding } from './record-folding.ts'
import type { SimulatorForNodes } from './simulator-for-nodes.ts'

/**
 * The host of one simulated node. The disk, the clock and the identity survive a crash. The protocol's state,
 * the state machine, the timers and unsent messages do not.
 */
export class SimulatedNode extends NodeServices implements AttackerHost<unknown, unknown, string> {
  readonly #disk: Disk
  application: StateMachine
  #node: AnyNode | undefined = undefined
  paused = false
  /** @internal If set, only the messages that it accepts are delivered. */
  accepts: ((from: NodeId, message: unknown) => boolean) | undefined = undefined
  #class: AnyNodeClass
  /** @internal */
  observers: Observers
  /** The node's incarnation number. Events for an earlier incarnation are dropped. */
  #life = 0
  /** Whether an fsync completed while the node was paused. There is at most one. */
  #syncedWhilePaused = false
  /** Lets a crash skip the search for such messages. */
  #hasSentToItself = false
  readonly #outbox = new Outbox()
  #folding: RecordFolding

  constructor(simulator: SimulatorForNodes, self: NodeId, parts: SimulatedNodeParts) {
    super(simulator, self, parts)
    this.#class = parts.nodeClass
    this.observers = parts.observers
    this.#disk = parts.disk
    this.#folding = new RecordFolding(parts.nodeClass, this, simulator.options, parts.disk)
    this.application = simulator.options.machine()
  }

  /** The running protocol; undefined while the node is down. */
  get node(): AnyNode | undefined {
    this.simulator.fastPathDriver?.observe(this.self)
    return this.#node
  }

  get disk(): Disk {
    this.simulator.fastPathDriver?.observe(this.self)
    return this.#disk
  }

  /** Called before the protocol's class takes a step. */
  #beginStep(): void {
    this.simulator.fastPathDriver?.handBack(this.hostIndex)
    this.cpu.beginStep()
  }

  // Calls from the protocol.

  send(to: NodeId, message: unknown): void {
    if (this.#disk.isSynced) return this.sendEagerly(to, message)
    checkReceiver(to, message, this.nodes.length)
    const { transmission, trace, nowMicros: sentMicros } = this.simulator
    const held = transmission.handOver(message)
    const { current: event } = trace
    const position = this.#disk.position
    this.#outbox.hold({ kind: 'message', position, event, sentMicros, to, message: held })
  }

  sendEagerly(to: NodeId, message: unknown): void {
    checkReceiver(to, message, this.nodes.length)
    this.#send(to, message, this.simulator.trace.current, this.simulator.nowMicros)
  }

  #send(to: NodeId, message: unknown, sentIn: number, sentMicros: Micros): void {
    const { self, hostIndex } = this
    const leaves = this.cpu.departureMicros
    if (to === self) this.#hasSentToItself = true
    this.simulator.transmission.message(self, hostIndex, to, message, leaves, sentIn, sentMicros)
  }

  persist(record: unknown): LogPosition {
    const type = this.#class.schema.record as Type<unknown>
    const kept = handOver(this.simulator.options.passing, type, record)
    this.#folding.shadow?.apply(kept)
    this.observers.recorded(this.self, kept)
    return this.#disk.append(kept, type.size(kept))
  }

  output(event: Output): void {
    this.simulator.onOutput?.(this.self, event)
    this.observers.output(this.self, event)
  }

  reply(request: RequestId, outcome: Outcome): void {
    const { current: event } = this.simulator.trace
    if (this.#disk.isSynced) this.#reply(request, outcome, event)
    else
      this.#outbox.hold({ kind: 'reply', position: this.#disk.position, event, request, outcome })
  }

  replyEagerly(request: RequestId, outcome: Outcome): void {
    this.#reply(request, outcome, this.simulator.trace.current)
  }

  #reply(request: RequestId, outcome: Outcome, sentIn: number): void {
    const leaves = this.cpu.departureMicros
    this.observers.replied(this.self, request, outcome)
    this.simulator.transmission.reply(this.self, this.hostIndex, request, outcome, leaves, sentIn)
  }

  // Calls from the simulator.

  /** Delivers a message. The node handles it now, or when it is no longer busy. */
  arrivePacket(from: NodeId, packet: Packet): void {
    const node = this.#node
    if (!node || this.accepts?.(from, packet.message) === false) return
    if (this.cpu.free && !this.paused) this.#receive(node, from, packet)
    else this.#wait({ kind: 'message', from, packet })
  }

  /** Delivers a client's request. The node handles it now, or when it is no longer busy. */
  arriveRequest(request: Request): void {
    const node = this.#node
    if (!node) return
    if (this.cpu.free && !this.paused) this.#propose(node, request)
    else this.#wait({ kind: 'request', request })
  }

  #wait(arrival: Arrival): void {
    this.cpu.wait(arrival)
    if (!this.paused) this.cpu.setTurn(this.#life)
  }

  /** Handles the head of the inbox, if the node is still in this incarnation. */
  begin(life: number): void {
    const node = this.#node
    if (!node || life !== this.#life) return
    const arrival = this.cpu.takeTurn(this.paused)
    if (arrival?.kind === 'message') this.#receive(node, arrival.from, arrival.packet)
    else if (arrival) this.#propose(node, arrival.request)
    if (!this.paused) this.cpu.setTurn(this.#life)
  }

  /**
   * Returns the parts that the fast path needs to take over the node, or undefined if the node cannot handle
   * a message at once.
   */
  partsIfFree(): (HostParts & { readonly node: AnyNode }) | undefined {
    const node = this.cpu.free && !this.paused ? this.#node : undefined
    const { ownClock: clock, stream: random, timers } = this
    return (
      node && { node, clock, random, disk: this.#disk, firstTimer: timers.first, life: this.#life }
    )
  }

  /** Finishes a step that the fast path has begun. */
  finishFastPathStep(handling: 'recorded' | 'not routine', from: NodeId, message: unknown): void {
    this.cpu.beginStep()
    if (handling === 'recorded') return this.#stepped()
    this.simulator.fastPathDriver?.handBack(this.hostIndex)
    this.#handle(this.#node as AnyNode, from, message)
  }

  #receive(node: AnyNode, from: NodeId, packet: Packet): void {
    this.cpu.beginStep()
    this.cpu.spend(this.simulator.options.costs.messageMicros)
    this.simulator.noteDelivery(this.self, from, packet)
    this.#handle(node, from, packet.message)
  }

  #handle(node: AnyNode, from: NodeId, message: unknown): void {
    try {
      node.receive(from, message)
    } catch (error) {
      return this.#failed(error)
    }
    this.#stepped()
  }

  #propose(node: AnyNode, { command, request, sentIn }: Request): void {
    const { trace, nowMicros, options, causes } = this.simulator
    this.#beginStep()
    this.cpu.spend(options.costs.messageMicros * (options.costs.requestWeight ?? 1))
    const type = this.#class.schema.command
    const kind = type.kindOf(command as never)
    const hash = type.hash(mixNumber(0, request.sequence), command as never)
    trace.add(eventCode.propose, nowMicros, this.self, request.client, kind, hash)
    causes?.note(trace.current, sentIn, command)
    this.observers.proposed(this.self, command, request)
    try {
      node.propose(command, request)
    } catch (error) {
      return this.#failed(error)
    }
    this.#stepped()
  }

  /** Fires a timer. Timeouts and fsync completions preempt a busy node. */
  timeout(timer: number): void {
    const node = this.#node
    if (!node) return
    if (this.paused) {
      this.timers.hold(timer)
      return
    }
    const { trace, nowMicros, options } = this.simulator
    if (options.schedule) this.timers.wentOff(timer, nowMicros)
    trace.add(eventCode.timeout, nowMicros, this.self, -1, timer, 0)
    this.observers.hasTimedOut = true
    const name = this.#class.schema.timers[timer] as string
    if (this.simulator.fastPathDriver?.timeout(this.hostIndex, timer)) return
    this.#beginStep()
    try {
      node.timeout(name)
    } catch (error) {
      return this.#failed(error)
    }
    this.#stepped()
  }

  /** Completes an fsync of this incarnation: sends the held messages, and notifies the node. */
  synced(life: number): void {
    const node = this.#node
    if (!node || life !== this.#life) return
    if (this.paused) {
      this.#syncedWhilePaused = true
      return
    }
    const { trace, nowMicros } = this.simulator
    this.cpu.beginStep()
    const before = this.#disk.durablePosition
    const position = this.#disk.completeSync()
    this.observers.written(this.self, this.#disk, before, position)
    trace.add(eventCode.durable, nowMicros, this.self, -1, -1, position | 0)
    try {
      this.#release(position)
      this.#folding.synced(position)
      node.durable(position)
    } catch (error) {
      return this.#failed(error)
    }
    this.#stepped()
  }

  /** Sends the messages and replies that waited for these records. */
  #release(durable: LogPosition): void {
    let held = this.#outbox.release(durable)
    while (held) {
      if (held.kind === 'message') this.#send(held.to, held.message, held.event, held.sentMicros)
      else this.#reply(held.request, held.outcome, held.event)
      held = this.#outbox.release(durable)
    }
  }

  /** Called when the node finds a block. */
  mined(): void {
    const node = this.#node
    if (!node || this.paused) return
    const { trace, nowMicros, mining } = this.simulator
    this.#beginStep()
    trace.add(eventCode.mined, nowMicros, this.self, -1, -1, 0)
    try {
      node.mined(mining.mint(this.self, node.template()))
    } catch (error) {
      return this.#failed(error)
    }
    this.#stepped()
  }

  /**
   * Handles an exception in a step. A protocol that throws has failed its own assertion, which is a
   * violation. But if the schema is incomplete or a checker has failed, no run can be trusted, so that error
   * is rethrown.
   */
  #failed(error: unknown): void {
    if (error instanceof ForgottenPart || error instanceof ProtocolError) throw error
    const what = thrownText(error)
    this.observers.report('assertion', this.self, `node ${this.self} threw an exception: ${what}`)
  }

  /** After a step, starts the fsync of its records and notifies the observers. */
  #stepped(): void {
    if (!this.#disk.isSynced) {
      const syncedAt = this.#disk.startSync(this.cpu.departureMicros)
      if (syncedAt !== undefined) {
        const { wheel } = this.simulator
        wheel.schedule(syncedAt, queuedKind.sync, this.hostIndex, this.#life, 0, undefined)
      }
    }
    const fields =
      this.simulator.options.verifyFold && this.#node && this.#folding.unrecorded(this.#node)
    if (fields) {
      const what = `node ${this.self} changed ${fields} without a record`
      this.observers.report('fold', this.self, what)
    }
    if (this.#node) this.observers.stepped(this.self, this.#node)
  }

  // Crashes, restarts and pauses.

  /**
   * Starts the node from its disk. With a corrupt disk it stays down, since it cannot know what it has
   * promised.
   */
  boot(code: number): void {
    if (this.#node || this.#disk.condition === 'corrupt') return
    const { options, trace, nowMicros } = this.simulator
    const records = this.#disk.recover()
    this.application = options.machine()
    const disk = this.#disk
    this.observers.written(this.self, disk, disk.durableAtCrash, disk.durablePosition)
    this.cpu.beginStep()
    trace.add(code, nowMicros, this.self, -1, -1, this.#disk.position)
    try {
      const node = this.#folding.revived(records)
      if (options.verifyFold) this.#folding.shadow = this.#folding.revived(records)
      this.#node = node
      node.start()
    } catch (error) {
      return this.#failed(error)
    }
    this.#stepped()
  }

  crash(): void {
    if (!this.#node) return
    const { trace, nowMicros, mining } = this.simulator
    trace.add(eventCode.crash, nowMicros, this.self, -1, -1, 0)
    this.simulator.fastPathDriver?.handBack(this.hostIndex)
    this.#disk.crash()
    this.#node = undefined
    this.#folding.shadow = undefined
    this.#life++
    this.paused = false
    this.timers.cancelAll()
    this.#syncedWhilePaused = false
    this.#outbox.clear()
    if (this.#hasSentToItself) this.simulator.flights.dropOwn(this.self, this.hostIndex)
    this.cpu.end()
    mining.stop(this.self)
    this.observers.crashed(this.self)
  }

  restart(): void {
    if (this.#node) return
    this.boot(eventCode.restart)
    if (this.#node) this.observers.restarted(this.self, this.#node)
  }

  /**
   * Makes the node Byzantine.
   * @param nodeClass the class that it runs from now on. An attack starts from the node's disk.
   */
  turnByzantine(nodeClass: AnyNodeClass, observers: Observers): void {
    const wasUp = this.#node !== undefined
    const attacks = nodeClass !== this.#class
    if (attacks) this.crash()
    this.observers = observers
    if (!attacks) return this.#folding.share()
    this.#class = nodeClass
    this.#folding = new RecordFolding(nodeClass, this, this.simulator.options, this.#disk)
    if (wasUp) this.restart()
  }

  /** Starts a twin's second copy from the disk of the first. */
  startFrom(disk: Disk): void {
    this.#disk.become(disk)
    this.#disk.crash()
    this.boot(eventCode.start)
  }

  /** Suspends the node. Events wait until it resumes: then timers run first, then the disk, then messages. */
  pause(): void {
    this.simulator.fastPathDriver?.handBack(this.hostIndex)
    if (this.#node) this.paused = true
  }

  resume(): void {
    if (!this.paused) return
    this.paused = false
    this.timers.release((timer) => this.timeout(timer))
    if (this.#syncedWhilePaused) {
      this.#syncedWhilePaused = false
      this.synced(this.#life)
    }
    this.cpu.setTurn(this.#life)
  }
}
