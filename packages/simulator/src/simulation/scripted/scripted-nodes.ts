import {
  decode,
  encode,
  type LogPosition,
  type Micros,
  type NodeId,
  type Outcome,
  type Output,
  type ProtocolNode,
  type RequestId,
  type StateMachine,
  type Type,
} from '@quorate/protocol-api'
import { type ScriptedEnvironment, ScriptedHost } from './scripted-host.ts'

/** A message in flight. */
export interface MessageInFlight<Message> {
  readonly from: NodeId
  readonly to: NodeId
  readonly message: Message
}

interface Replied {
  readonly node: NodeId
  readonly request: RequestId
  readonly outcome: Outcome
}

/** Matches messages between these nodes. */
export function among(nodes: readonly NodeId[]): (sent: MessageInFlight<unknown>) => boolean {
  return ({ from, to }) => nodes.includes(from) && nodes.includes(to)
}

/**
 * Nodes driven by a script, which delivers or drops messages, fires timers, syncs disks, and crashes and
 * restarts nodes. Messages pass through their codec and are frozen. Each protocol's script starts the nodes,
 * once it can construct them.
 */
export abstract class ScriptedNodes<
  Node extends ProtocolNode<Message, Record, never, Timer>,
  Message,
  Record,
  Timer extends string,
  Host extends ScriptedHost<Node, Message, Record, Timer> = ScriptedHost<
    Node,
    Message,
    Record,
    Timer
  >,
> implements ScriptedEnvironment<Message, Record>
{
  readonly nodes: readonly NodeId[]
  readonly hosts: readonly Host[]
  /** Oldest first. */
  readonly inFlight: MessageInFlight<Message>[] = []
  readonly replies: Replied[] = []
  readonly outputs: { readonly node: NodeId; readonly output: Output }[] = []
  now: Micros = 0
  /** Whether every step's records are on disk when the step ends. */
  autoSync: boolean
  private readonly messages: Type<Message>

  constructor(parts: {
    readonly nodes: number
    readonly messages: Type<Message>
    readonly autoSync: boolean
    readonly emptyMachine?: () => StateMachine
    /** Creates a host, if `Host` is a subclass. */
    readonly createHost?: (environment: ScriptedEnvironment<Message, Record>, self: NodeId) => Host
  }) {
    this.nodes = Array.from({ length: parts.nodes }, (_, id) => id)
    this.messages = parts.messages
    this.autoSync = parts.autoSync
    this.hosts = this.nodes.map(
      (id) =>
        parts.createHost?.(this, id) ?? (new ScriptedHost(this, id, parts.emptyMachine) as Host),
    )
  }

  /** Creates a node, before its records are replayed and it starts. */
  protected abstract create(host: Host): Node

  // ── Callbacks from the hosts. ──

  sent(from: NodeId, to: NodeId, message: Message): void {
    const passed = decode(this.messages, encode(this.messages, message))
    this.messages.freeze(passed)
    this.inFlight.push({ from, to, message: passed })
  }

  output(node: NodeId, output: Output): void {
    this.outputs.push({ node, output })
  }

  replied(node: NodeId, request: RequestId, outcome: Outcome): void {
    this.replies.push({ node, request, outcome })
  }

  // ── Nodes. ──

  host(id: NodeId): Host {
    const host = this.hosts[id]
    if (host === undefined) throw new RangeError(`no node ${id}`)
    return host
  }

  node(id: NodeId): Node {
    const { node } = this.host(id)
    if (node === undefined) throw new Error(`node ${id} is down`)
    return node
  }

  get living(): Map<NodeId, Node> {
    const living = new Map<NodeId, Node>()
    for (const { self, node } of this.hosts) if (node !== undefined) living.set(self, node)
    return living
  }

  // ── Steps. ──

  /** Runs one step of a node, and then syncs its disk if `autoSync` is set. */
  step(id: NodeId, act: (node: Node) => void): void {
    act(this.node(id))
    if (this.autoSync) this.sync(id)
  }

  protected boot(id: NodeId): void {
    const host = this.host(id)
    host.node = this.create(host)
    for (const record of host.records) host.node.apply(record)
    this.step(id, (node) => node.start())
  }

  /** Makes all records durable, or those up to `position`. */
  sync(id: NodeId, position: LogPosition = this.host(id).records.length): void {
    const host = this.host(id)
    if (position <= host.durable) return
    host.reach(position)
    this.step(id, (node) => node.durable(position))
  }

  timeout(id: NodeId, timer: Timer): void {
    if (!this.host(id).timers.delete(timer)) throw new Error(`node ${id} has not armed ${timer}`)
    this.step(id, (node) => node.timeout(timer))
  }

  /** @param surviving how many of its records are on disk: by default, the durable ones */
  crash(id: NodeId, surviving?: LogPosition): void {
    this.host(id).crash(surviving)
  }

  /** The timer that is due first, and no later than `end`. */
  protected nextTimer(end: Micros): { node: NodeId; timer: Timer; at: Micros } | undefined {
    let next: { node: NodeId; timer: Timer; at: Micros } | undefined
    for (const { self, timers } of this.hosts) {
      for (const [timer, at] of timers) {
        if (at <= end && (next === undefined || at < next.at)) next = { node: self, timer, at }
      }
    }
    return next
  }

  // ── The network. ──

  /** Delivers the oldest matching message, and returns it, or undefined if there is none. */
  deliver(
    passes: (sent: MessageInFlight<Message>) => boolean = () => true,
  ): MessageInFlight<Message> | undefined {
    const index = this.inFlight.findIndex(passes)
    return index < 0 ? undefined : this.deliverAt(index)
  }

  deliverAt(index: number): MessageInFlight<Message> {
    const [sent] = this.inFlight.splice(index, 1)
    if (sent === undefined) throw new RangeError(`no message ${index}`)
    this.hand(sent)
    return sent
  }

  /** Delivers a message to its receiver, if that is up, whether or not the message is still in flight. */
  hand({ from, to, message }: MessageInFlight<Message>): void {
    if (this.host(to).node !== undefined) this.step(to, (node) => node.receive(from, message))
  }

  /** Delivers matching messages, including those that they cause, until none is left. Returns how many. */
  deliverAll(passes: (sent: MessageInFlight<Message>) => boolean = () => true): number {
    for (let delivered = 0; ; delivered += 1) {
      if (this.deliver(passes) === undefined) return delivered
      if (delivered > 100_000) throw new Error('the messages never end')
    }
  }

  /** Drops the matching messages, and returns them, so that a script can deliver them later. */
  drop(
    passes: (sent: MessageInFlight<Message>) => boolean = () => true,
  ): MessageInFlight<Message>[] {
    const lost = this.inFlight.filter(passes)
    const kept = this.inFlight.filter((sent) => !passes(sent))
    this.inFlight.splice(0, this.inFlight.length, ...kept)
    return lost
  }
}
