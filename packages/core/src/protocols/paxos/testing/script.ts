import {
  type AnyNode,
  type AnyNodeClass,
  decode,
  encode,
  type Host,
  type LogPosition,
  type NodeId,
  type Outcome,
  type Output,
  parameterValues,
  type RequestId,
  type StateMachine,
  type Type,
} from '../../../model/index.ts'

export interface InFlight<M> {
  readonly from: NodeId
  readonly to: NodeId
  readonly message: M
}

export interface ScriptOptions<N extends AnyNode> {
  readonly node: AnyNodeClass<N>
  readonly nodes: number
  readonly parameters?: { readonly [name: string]: number }
  /** Whether every step's records are on disk when the step ends (default: true). */
  readonly autoSync?: boolean
  readonly application?: () => StateMachine
}

/** A node's host-side state. */
interface NodeEntry<N> {
  node: N | undefined
  host: Host<unknown, unknown, string>
  readonly records: unknown[]
  durable: LogPosition
  readonly timers: Set<string>
  held: { readonly position: LogPosition; readonly leave: () => void }[]
}

/**
 * A few nodes driven by a script, which delivers or drops messages, fires timers, syncs disks, and crashes and
 * restarts nodes. Messages pass through their codec and are frozen.
 */
export class Script<N extends AnyNode, M extends { readonly kind: string }> {
  readonly inFlight: InFlight<M>[] = []
  readonly replies: { readonly request: RequestId; readonly outcome: Outcome }[] = []
  readonly outputs: { readonly node: NodeId; readonly output: Output }[] = []
  /** The value that `host.random` returns. */
  draw = 0
  now = 1_000_000
  private readonly options: ScriptOptions<N>
  private readonly entries: NodeEntry<N>[]

  constructor(options: ScriptOptions<N>) {
    this.options = options
    const ids = Array.from({ length: options.nodes }, (_, id) => id)
    this.entries = ids.map((id) => {
      const records: unknown[] = []
      return {
        node: undefined,
        host: this.hostOf(id, ids),
        records,
        durable: 0,
        timers: new Set(),
        held: [],
      }
    })
    for (const id of ids) this.restart(id)
  }

  node(id: NodeId): N {
    const { node } = this.entryOf(id)
    if (node === undefined) throw new Error(`node ${id} is down`)
    return node
  }

  get living(): Map<NodeId, N> {
    const living = new Map<NodeId, N>()
    for (const [id, { node }] of this.entries.entries())
      if (node !== undefined) living.set(id, node)
    return living
  }

  timers(id: NodeId): string[] {
    return [...this.entryOf(id).timers].sort()
  }

  propose(id: NodeId, command: unknown, client: number, sequence = 1): void {
    this.step(id, (node) => node.propose(command, { client, sequence }))
  }

  timeout(id: NodeId, timer: string): void {
    if (!this.entryOf(id).timers.delete(timer)) throw new Error(`node ${id} has not armed ${timer}`)
    this.step(id, (node) => node.timeout(timer))
  }

  crash(id: NodeId): void {
    const entry = this.entryOf(id)
    entry.node = undefined
    entry.records.length = entry.durable
    entry.held = []
    entry.timers.clear()
  }

  restart(id: NodeId): void {
    const entry = this.entryOf(id)
    const { node: Class, parameters, application } = this.options
    if (application) Object.assign(entry.host, { application: application() })
    entry.node = new Class(
      entry.host,
      parameterValues(Class.schema.parameters, parameters) as never,
    )
    for (const record of entry.records) entry.node.apply(record)
    this.step(id, (node) => node.start())
  }

  /** Makes all records durable. */
  sync(id: NodeId): void {
    const entry = this.entryOf(id)
    if (entry.durable === entry.records.length) return
    entry.durable = entry.records.length
    for (const { leave } of entry.held.splice(0)) leave()
    this.step(id, (node) => node.durable(entry.durable))
  }

  /** Delivers matching messages, including those that they cause, until none is left. */
  deliver(passes: (sent: InFlight<M>) => boolean = () => true): void {
    for (let delivered = 0; delivered < 100_000; delivered += 1) {
      const index = this.inFlight.findIndex(passes)
      if (index < 0) return
      const [sent] = this.inFlight.splice(index, 1)
      if (sent) this.hand(sent)
    }
    throw new Error('the messages never end')
  }

  /** Delivers a message to its receiver, if that is up, whether or not the message is still in flight. */
  hand({ from, to, message }: InFlight<M>): void {
    if (this.entryOf(to).node !== undefined) this.step(to, (node) => node.receive(from, message))
  }

  /** Removes the matching messages. They are lost, unless the script delivers them later. */
  drop(passes: (sent: InFlight<M>) => boolean = () => true): InFlight<M>[] {
    const lost = this.inFlight.filter(passes)
    const kept = this.inFlight.filter((sent) => !passes(sent))
    this.inFlight.splice(0, this.inFlight.length, ...kept)
    return lost
  }

  /** Returns the latest reply to a client's request. */
  answer(client: number, sequence = 1): Outcome | undefined {
    return this.replies.findLast(
      ({ request }) => request.client === client && request.sequence === sequence,
    )?.outcome
  }

  private entryOf(id: NodeId): NodeEntry<N> {
    const entry = this.entries[id]
    if (entry === undefined) throw new RangeError(`no node ${id}`)
    return entry
  }

  private step(id: NodeId, action: (node: N) => void): void {
    action(this.node(id))
    if (this.options.autoSync !== false) this.sync(id)
  }

  private hostOf(self: NodeId, nodes: readonly NodeId[]): Host<unknown, unknown, string> {
    const type = this.options.node.schema.message as Type<unknown>
    const leave = (to: NodeId, message: unknown): void => {
      const passed = decode(type, encode(type, message))
      type.freeze(passed)
      this.inFlight.push({ from: self, to, message: passed as M })
    }
    const afterRecords = (action: () => void): void => {
      const entry = this.entryOf(self)
      if (entry.durable === entry.records.length) action()
      else entry.held.push({ position: entry.records.length, leave: action })
    }
    const none = (): never => {
      throw new Error('crash-tolerant nodes sign and mine nothing')
    }
    return {
      self,
      nodes,
      peers: nodes.filter((node) => node !== self),
      application: undefined as unknown as StateMachine,
      arena: new Map(),
      now: () => this.now,
      random: () => this.draw,
      send: (to, message) => afterRecords(() => leave(to, message)),
      sendEagerly: leave,
      setTimer: (timer) => this.entryOf(self).timers.add(timer),
      cancelTimer: (timer) => this.entryOf(self).timers.delete(timer),
      persist: (record) => this.entryOf(self).records.push(record),
      sign: none,
      verify: none,
      hash: none,
      mine: none,
      stopMining: none,
      verifyWork: none,
      output: (output) => this.outputs.push({ node: self, output }),
      reply: (request, outcome) => afterRecords(() => this.replies.push({ request, outcome })),
      replyEagerly: (request, outcome) => this.replies.push({ request, outcome }),
    }
  }
}

/** Matches messages between these nodes. */
export function among(nodes: readonly NodeId[]): (sent: InFlight<unknown>) => boolean {
  return ({ from, to }) => nodes.includes(from) && nodes.includes(to)
}
