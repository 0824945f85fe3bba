import { Random } from '@quorate/primitives/random'
import type {
  AnyNode,
  Micros,
  Moment,
  NodeId,
  Output,
  Reply,
  RequestId,
  Violation,
} from '@quorate/protocol-api'
import { mix, mixBytes, mixNumber, mixText } from '@quorate/protocol-api'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import { IdealSignatures } from '@quorate/protocol-api/ideal-crypto/signatures'
import { serversOf } from '@quorate/protocol-api/system-model/role-assignment'
import type { ByzantineStrategy } from './adversary.ts'
import { Adversary, classOf } from './adversary.ts'
import { Causes, noEvent } from './causes.ts'
import { queuedKind } from './event-queue/queued-kind.ts'
import type { ScheduledEvent } from './event-queue/scheduled-event.ts'
import { type Timer, TimingWheel } from './event-queue/timing-wheel.ts'
import type { FastPathDriver } from './fast-path/fast-path-driver.ts'
import { fastPathDriverOf } from './fast-path/fast-path-driver.ts'
import { InFlight, type MessageInFlight } from './in-flight/in-flight.ts'
import type { MessageName } from './in-flight/message-name.ts'
import { lyingNodesOf } from './lies/lying-nodes.ts'
import { Lottery } from './mining/lottery.ts'
import { Mining } from './mining/mining.ts'
import { Backlog } from './network/backlog.ts'
import { Network } from './network/network.ts'
import type { Packet } from './network/packets.ts'
import { delayPatternOf } from './network/synchrony.ts'
import { type Request, type SentReply, Transmission } from './network/transmission.ts'
import { hostsOf } from './node/hosts.ts'
import type { SimulatedNode } from './node/simulated-node.ts'
import { hostProperties, Observers } from './observers.ts'
import { SchemaSamples } from './schema-samples.ts'
import type { SimulatorOptions } from './simulator-options.ts'
import { Journal } from './steps/journal.ts'
import { Streams } from './streams.ts'
import { eventCode, Trace } from './trace.ts'

export type { SimulatorOptions }

/** Drives a simulator's clients. It receives their replies and their timeouts. */
export interface Workload {
  start(simulator: Simulator): void
  /** @param from the node that replied */
  replied(simulator: Simulator, client: number, reply: Reply, from: NodeId): void
  /** Called at the time that was last set for this client with `wakeAt`. */
  woken(simulator: Simulator, client: number): void
}

/**
 * The deterministic discrete-event simulator: one protocol with its nodes, clients, network, disks and
 * clocks, all driven by one seed. It implements the `Host` contract from parts that each model one thing.
 */
export class Simulator {
  /** @internal */
  readonly options: SimulatorOptions
  /** @internal */
  readonly wheel = new TimingWheel()
  /** @internal */
  readonly network: Network
  /** @internal */
  readonly transmission: Transmission
  /** @internal */
  readonly flights: InFlight
  /** @internal */
  readonly backlog: Backlog
  /** @internal */
  readonly mining: Mining
  /** @internal */
  readonly signatures: IdealSignatures
  /** @internal */
  readonly observers: Observers
  readonly trace: Trace
  /** @internal Undefined unless causes are recorded. */
  readonly causes: Causes | undefined
  /** @internal Undefined unless `recordSendings` is on. */
  readonly journal: Journal | undefined
  /** @internal Undefined if the protocol's class handles every message. */
  readonly fastPathDriver: FastPathDriver | undefined
  /** @internal The nodes, by id. */
  readonly hosts: readonly SimulatedNode[]
  /** By host index: the nodes, followed by the second copies of twins. */
  readonly #allHosts: readonly SimulatedNode[]
  readonly #adversary: Adversary | undefined
  readonly #samples: SchemaSamples | undefined
  /** Observers without checkers, for Byzantine nodes. No property constrains what they do. */
  readonly #unobserved: Observers
  readonly #streams: Streams
  /** @internal The random stream of faults. It is separate, so that adding a fault does not change other draws. */
  readonly faultRandom: Random
  /** @internal */
  readonly workloadRandom: Random
  /** @internal */
  nowMicros: Micros = 0
  /** @internal Set to end `advance` after the current event. */
  stopped = false
  /** @internal If set, a violation stops the simulator only if a node has failed. */
  outlastsViolations = false
  /** @internal Called with every output of a node. */
  onOutput: ((node: NodeId, output: Output) => void) | undefined = undefined
  /** @internal Called whenever a node is about to handle a message. */
  readonly deliveryListeners: ((to: NodeId, from: NodeId, packet: Packet) => void)[] = []
  /** @internal The memory that the Byzantine nodes share. */
  readonly coalitionMemory = new Map<string, unknown>()
  readonly #workload: Workload | undefined
  /** Each client's timer in the timing wheel. */
  readonly #alarms: readonly Timer[]

  /** @internal */
  constructor(options: SimulatorOptions, workload?: Workload) {
    this.options = options
    this.#workload = workload
    // A message that takes exactly Δ is in time for a timeout of Δ.
    if (delayPatternOf(options.synchrony)) this.wheel.fireTimersLast()
    // A schedule names messages by the time at which they were sent, which the trace knows.
    this.trace = new Trace(options.recordTrace || options.schedule !== undefined)
    this.journal = options.recordSendings ? new Journal() : undefined
    this.causes = options.recordCauses ? new Causes(options.onContent, options.onTaken) : undefined
    this.observers = new Observers(options.checkers, this.trace, this)
    this.#unobserved = new Observers([], this.trace, this)
    const random = new Streams(new Random(options.seed))
    this.#streams = random
    this.faultRandom = random.split('faults')
    this.workloadRandom = random.split('workload')
    this.signatures = new IdealSignatures(random.split('signatures'), options.signatureBytes)
    this.network = new Network(options.network, {
      nodes: options.nodes,
      endpoints: options.nodes + options.clients,
      extraClients: options.extraClients,
      random: random.under('network'),
      synchrony: options.synchrony,
      isFifo: !channelFaultsOf(options.protocol).reorder,
    })
    this.#samples = options.checksSchema === false ? undefined : new SchemaSamples(options.node)
    const { node, passing, byzantine, nodes, clients, protocol } = options
    this.#adversary =
      byzantine.size === 0 ? undefined : new Adversary(byzantine, nodes, random.split('adversary'))
    const { wheel, trace, network } = this
    this.transmission = new Transmission({
      schema: node.schema,
      samples: this.#samples,
      passing,
      network,
      wheel,
      trace,
      adversary: this.#adversary,
      nodes,
      clients,
      causes: this.causes,
      journal: this.journal,
      schedule: options.schedule,
      namesMessages: (options.namesMessages || options.recordCauses) ?? false,
    })
    this.flights = new InFlight(wheel)
    const expectedHashes = protocol.expectedHashes ?? (() => Number.POSITIVE_INFINITY)
    const lottery = new Lottery(random.split('lottery'), options.hashesPerSecond, expectedHashes)
    this.mining = new Mining(lottery, wheel)
    this.fastPathDriver = protocol.fastPath && fastPathDriverOf(this)
    this.#allHosts = hostsOf(this, random, this.#adversary, this.#unobserved)
    this.hosts = this.#allHosts.slice(0, nodes)
    const inboxes = this.#allHosts.map(({ cpu }) => cpu)
    this.backlog = new Backlog(wheel, inboxes, node.schema.message.kinds)
    if (this.#adversary && [...byzantine.values()].some(({ kind }) => kind === 'lying'))
      this.#adversary.lies = lyingNodesOf(this, this.#adversary, random.split('lies'))
    for (const [byzantineNode, strategy] of byzantine) {
      const { sinceMicros } = strategy
      if (sinceMicros !== undefined) this.at(sinceMicros, () => this.#turn(byzantineNode, strategy))
    }
    this.#alarms = Array.from({ length: clients }, (_, client) =>
      this.wheel.addTimer(queuedKind.wake, client, 0),
    )
  }

  /** @internal */
  get violation(): Violation | undefined {
    return this.observers.violation
  }

  /** @internal Starts every node and the workload. Call it once, before anything else. */
  start(): void {
    for (const host of this.#allHosts)
      if (this.copiesOf(host.self).includes(host)) host.boot(eventCode.start)
    this.mining.settle(this.nowMicros)
    this.#workload?.start(this)
  }

  /** Makes a correct node Byzantine. The text of the fault is part of the trace hash. */
  #turn(byzantineNode: NodeId, strategy: ByzantineStrategy): void {
    const { node, protocol } = this.options
    const behaviour = strategy.kind === 'attack' ? strategy.name : strategy.kind
    this.noteFault(`node ${byzantineNode} lies: ${behaviour}`)
    this.#adversary?.begin(byzantineNode, strategy)
    const [host, secondCopy] = this.copiesOf(byzantineNode)
    host?.turnByzantine(classOf(strategy, node, protocol.attacks), this.#unobserved)
    if (host) secondCopy?.startFrom(host.disk)
  }

  /**
   * Runs until the time `limitMicros`, for at most `maxEvents` events, or until a finished workload, a
   * violation or a message storm stops the simulator.
   * @internal
   */
  advance(
    limitMicros: Micros,
    maxEvents = Number.POSITIVE_INFINITY,
  ): 'time' | 'events' | 'stopped' {
    const ended = this.#run(limitMicros, this.trace.length + maxEvents)
    this.fastPathDriver?.flushObservedNodes()
    return ended
  }

  #run(limitMicros: Micros, last: number): 'time' | 'events' | 'stopped' {
    // The caller may have stopped a miner since the last call.
    this.mining.settle(this.nowMicros)
    const { fastPathDriver } = this
    for (;;) {
      fastPathDriver?.queue.run(fastPathDriver, limitMicros, last)
      if (this.stopped) return 'stopped'
      if (this.trace.length >= last) return 'events'
      const untilMicros = fastPathDriver
        ? Math.min(limitMicros, fastPathDriver.queue.firstMicros - 1)
        : limitMicros
      const event = this.wheel.take(untilMicros)
      if (event !== undefined) {
        this.nowMicros = event.timeMicros
        this.#dispatch(event)
        this.endEvent()
      } else if (!(untilMicros < limitMicros)) {
        this.nowMicros = Math.max(this.nowMicros, limitMicros)
        return 'time'
      }
    }
  }

  /** @internal Runs after every event. */
  endEvent(): void {
    this.mining.settle(this.nowMicros)
    this.observers.poll()
    if (this.observers.violation && (!this.outlastsViolations || this.observers.hasNodeFailed))
      this.stopped = true
    const { messages } = this.transmission
    if (messages >= this.backlog.dueAtMessages && this.backlog.inspect(messages))
      this.stopped = true
  }

  /** Each queued event is one step of one node, one of the clients, or one action. */
  #dispatch({ kind, node, a, payload }: ScheduledEvent): void {
    switch (kind) {
      case queuedKind.deliver:
        if (this.fastPathDriver) return this.fastPathDriver.deliver(node, a, payload as Packet)
        return this.hostAt(node).arrivePacket(a, payload as Packet)
      case queuedKind.request:
        this.backlog.inputs++
        this.#adversary?.lies?.requested((payload as Request).command)
        return this.hostAt(node).arriveRequest(payload as Request)
      case queuedKind.timeout:
        this.backlog.inputs++
        return this.hostAt(node).timeout(a)
      case queuedKind.turn:
        return this.hostAt(node).begin(a)
      case queuedKind.sync:
        if (this.fastPathDriver) return this.fastPathDriver.synced(node, a)
        return this.hostAt(node).synced(a)
      case queuedKind.lottery:
        return this.hostOf(this.mining.drawWinner()).mined()
      case queuedKind.reply:
        return this.#replied(node, a, payload as SentReply)
      case queuedKind.wake:
        return this.#workload?.woken(this, node)
      default:
        this.fastPathDriver?.flushObservedNodes()
        return (payload as () => void)()
    }
  }

  /** @internal Records in the trace that a node handles a message now. */
  noteDelivery(to: NodeId, from: NodeId, packet: Packet): void {
    const { message, kind, hash, sentIn } = packet
    this.trace.add(eventCode.deliver, this.nowMicros, to, from, kind, hash)
    this.causes?.note(this.trace.current, sentIn, message)
    if (this.deliveryListeners.length > 0)
      for (const listener of this.deliveryListeners) listener(to, from, packet)
  }

  #replied(client: number, from: NodeId, reply: SentReply): void {
    const { outcome, request } = reply
    const content =
      outcome.kind === 'done'
        ? mixBytes(0, outcome.result)
        : mixText(outcome.leader ?? -1, outcome.reason)
    const hash = mix(mixNumber(0, request.sequence), content)
    this.trace.add(eventCode.reply, this.nowMicros, from, client, -1, hash)
    this.causes?.note(this.trace.current, reply.sentIn, reply)
    this.causes?.noteAnswer(client, this.trace.current)
    this.#workload?.replied(this, client, reply, from)
  }

  /** @internal Notifies the checkers that the run is over, and polls them once more. */
  finish(): void {
    // A step that threw may have left its node half changed.
    if (this.violation?.property !== hostProperties.assertion)
      this.#samples?.states(this.correct().values(), this.options.protocol.shape === 'chain')
    this.observers.finished(this.correct())
  }

  /** The nodes that are up, by id. */
  alive(): Map<NodeId, AnyNode> {
    const alive = new Map<NodeId, AnyNode>()
    for (const host of this.hosts) if (host.node) alive.set(host.self, host.node)
    return alive
  }

  /** @internal The nodes that are up, not paused and not Byzantine, by id. */
  correct(): Map<NodeId, AnyNode> {
    const correct = this.alive()
    for (const host of this.hosts) if (host.paused) correct.delete(host.self)
    for (const id of this.#adversary?.accomplices ?? []) correct.delete(id)
    return correct
  }

  /** @internal A node's host, and that of its second copy if it is a twin. */
  copiesOf(id: NodeId): readonly SimulatedNode[] {
    const second = this.#adversary?.secondCopyOf(id)
    const host = this.hostOf(id)
    return second === undefined ? [host] : [host, this.hostAt(second)]
  }

  /** @internal The messages in flight, in order of arrival. Messages must have names. */
  inFlight(): MessageInFlight[] {
    return this.flights.list()
  }

  /** @internal Drops a message. Returns false if it is not in flight. */
  drop(name: MessageName): boolean {
    const dropped = this.flights.drop(name)
    if (!dropped) return false
    const { message, kind, hash, sentIn } = dropped.payload as Packet
    this.trace.add(eventCode.lost, this.nowMicros, name.to, name.from, kind, hash)
    this.causes?.note(this.trace.length - 1, sentIn, message)
    return true
  }

  /** @internal Reseeds all random streams. */
  reseed(seed: number): void {
    for (const { self } of this.hosts) this.fastPathDriver?.handBack(self)
    this.#streams.reseed(seed)
  }

  /** @internal The current event and time. */
  moment(): Moment {
    return this.observers.moment()
  }

  /** @internal Schedules an action, such as the start or end of a fault. It must depend only on the simulator. */
  at(timeMicros: Micros, action: () => void): void {
    this.wheel.schedule(timeMicros, queuedKind.action, 0, 0, 0, action)
  }

  /** @internal Records a fault in the trace, so that runs with different faults have different hashes. */
  noteFault(description: string): void {
    this.trace.add(eventCode.fault, this.nowMicros, 0, -1, -1, mixText(0, description))
    this.causes?.note(this.trace.current, noEvent, description)
  }

  /** @internal Sends a client's request to a node. */
  request(client: number, to: NodeId, command: unknown, request: RequestId): void {
    const sentIn = this.causes?.latestOf(client) ?? noEvent
    this.journal?.askings.push({ sentMicros: this.nowMicros, client, to, command, request })
    this.transmission.request(client, to, { command, request, sentIn }, this.nowMicros)
  }

  /** @internal The nodes to which clients send this command. Undefined if any node may get it. */
  serversOf(command: unknown): readonly NodeId[] | undefined {
    const { protocol, nodes } = this.options
    return protocol.nodeRoles && serversOf(protocol, nodes, (command as { kind: string }).kind)
  }

  /** @internal Like `request`, for a run whose schedule gives the arrival time. */
  requestListed(
    client: number,
    to: NodeId,
    command: unknown,
    request: RequestId,
    takesMicros: Micros,
  ): void {
    const sentIn = this.causes?.latestOf(client) ?? noEvent
    const sentMicros = this.nowMicros
    this.journal?.askings.push({ sentMicros, client, to, command, request })
    this.transmission.arrive(to, { command, request, sentIn }, sentMicros + takesMicros)
  }

  /** @internal Sets a client's timer, replacing the previous deadline. */
  wakeAt(timeMicros: Micros, client: number): void {
    this.wheel.setTimer(this.#alarms[client] as Timer, timeMicros)
  }

  /** @internal The host of a node, or of a twin's second copy. */
  hostAt(hostIndex: number): SimulatedNode {
    const host = this.#allHosts[hostIndex]
    if (!host) throw new RangeError(`no host has the index ${hostIndex}`)
    return host
  }

  /** @internal */
  hostOf(id: NodeId): SimulatedNode {
    const host = this.hosts[id]
    if (!host) throw new RangeError(`no node ${id}: the nodes are 0 to ${this.hosts.length - 1}`)
    return host
  }
}
