import type {
  AnyNode,
  AnyNodeClass,
  FieldObject,
  Host,
  NodeId,
  RequestId,
} from '@quorate/protocol-api'
import { decode, parameterValues, Reader, Writer } from '@quorate/protocol-api'
import { NaiveHost } from './naive-host.ts'
import {
  distinct,
  downNode,
  type Envelope,
  type NaiveNode,
  type NaiveWorld,
  oldestOfEachLink,
  removeEnvelope,
  text,
  type Waiting,
} from './naive-world.ts'

/**
 * A second model checker, as simple as possible, to compare counts with. It shares and caches nothing. A
 * state is plain data: it is copied by encoding and decoding, and compared as one long string. Clocks do not
 * advance.
 */
export interface NaiveOptions {
  readonly nodeClass: AnyNodeClass
  readonly nodes: number
  readonly parameters?: { readonly [name: string]: number }
  readonly commands: readonly unknown[]
  readonly timeouts: number
  readonly crashes: number
  readonly losses: number
  readonly duplications: number
  readonly blocks: number
  readonly draws: readonly number[]
  readonly ignored: 'kept' | 'consumed'
  readonly disk: 'instant' | 'asynchronous'
  readonly positions: 'renewed' | 'counted'
  /** Whether each link delivers in the order of sending. */
  readonly isOrdered?: boolean
  /** Whether a node that is down may lose its messages in flight. */
  readonly losesWithSender?: boolean
  /** The role of each node. */
  readonly roles?: readonly NaiveRole[]
  readonly broken: (nodes: ReadonlyMap<NodeId, AnyNode>) => boolean
}

export interface NaiveRole {
  readonly name: string
  readonly crashes: 'recover' | 'stop' | 'never'
  readonly maxFaulty: number
  readonly getsCommands: boolean
}

export interface NaiveCounts {
  readonly uniqueStates: number
  readonly generatedStates: number
  readonly depth: number
  /** The depth of the first violation, or undefined if there is none. */
  readonly violationDepth: number | undefined
}

export function naiveModelCheck(options: NaiveOptions): NaiveCounts {
  const checker = new NaiveModelChecker(options)
  const first = checker.first()
  const seen = new Set([checker.key(first)])
  let level = [first]
  let generatedStates = 1
  let violationDepth = checker.broken(first) ? 0 : undefined
  let depth = 0
  for (;;) {
    const next: NaiveWorld[] = []
    for (const world of level) {
      for (const successor of checker.successors(world)) {
        generatedStates += 1
        const key = checker.key(successor)
        if (seen.has(key)) continue
        seen.add(key)
        next.push(successor)
        if (checker.broken(successor)) violationDepth ??= depth + 1
      }
    }
    if (next.length === 0)
      return { uniqueStates: seen.size, generatedStates, depth, violationDepth }
    level = next
    depth += 1
  }
}

class NaiveModelChecker {
  readonly #options: NaiveOptions
  readonly #minted = new Set<string>()

  constructor(options: NaiveOptions) {
    this.#options = options
  }

  first(): NaiveWorld {
    const { nodes } = this.#options
    let world: NaiveWorld = {
      nodes: Array.from({ length: nodes }, () => downNode()),
      envelopes: [],
      used: { timeouts: 0, crashes: 0, losses: 0, duplications: 0, blocks: 0 },
      put: [],
    }
    for (let node = 0; node < nodes; node += 1) {
      ;[world] = this.#step(world, node, 'start') as [NaiveWorld]
    }
    return world
  }

  broken(world: NaiveWorld): boolean {
    const live = new Map<NodeId, AnyNode>()
    for (const [id, node] of world.nodes.entries()) {
      if (node.up) live.set(id, this.#revive(node, {} as Host<unknown, unknown, string>))
    }
    return this.#options.broken(live)
  }

  key(world: NaiveWorld): string {
    const nodes = world.nodes.map((node) => this.#nodeText(node))
    const envelopes = this.#networkText(world.envelopes)
    return text({
      nodes,
      envelopes,
      used: world.used,
      put: world.put.toSorted((left, right) => left - right),
    })
  }

  #networkText(envelopes: readonly Envelope[]): string[] {
    if (!this.#options.isOrdered) return envelopes.map((envelope) => text(envelope)).sort()
    return envelopes.toSorted((a, b) => a.from - b.from || a.to - b.to).map((one) => text(one))
  }

  /** The envelopes that may be delivered, lost or duplicated next. */
  #movable({ envelopes }: NaiveWorld): Envelope[] {
    return this.#options.isOrdered ? oldestOfEachLink(envelopes) : distinct(envelopes)
  }

  #mayCrash(world: NaiveWorld, id: NodeId): boolean {
    const { roles = [] } = this.#options
    const { name, crashes = 'recover', maxFaulty = 0 } = roles[id] ?? {}
    const down = world.nodes.filter(({ up }, other) => !up && roles[other]?.name === name)
    return crashes === 'recover' || (crashes === 'stop' && down.length < maxFaulty)
  }

  /**
   * Two disks are equal if recovery yields the same state from both. Messages that wait for the same
   * record are sent together, in any order unless links are ordered. Replies are sent in order.
   */
  #nodeText({ durable, timers, waiting, ...node }: NaiveNode): string {
    const fold = this.#fieldsOf(this.#replayed(durable, {} as Host<unknown, unknown, string>))
    const isReply = ({ envelope }: Waiting): boolean => typeof envelope === 'string'
    const messages = waiting.filter((one) => !isReply(one))
    const envelopes = [...new Set(messages.map(({ behind }) => behind))].map((count) => [
      count,
      this.#networkText(
        messages.filter(({ behind }) => behind === count).map((one) => one.envelope as Envelope),
      ),
    ])
    const replies = waiting.filter(isReply)
    return text({ ...node, envelopes, replies, timers: timers.toSorted(), fold })
  }

  *successors(world: NaiveWorld): Generator<NaiveWorld> {
    yield* this.#deliveries(world)
    for (const [id, node] of world.nodes.entries()) {
      if (node.up) yield* this.#ownEvents(world, id, node)
      else if (this.#options.roles?.[id]?.crashes !== 'stop') yield* this.#step(world, id, 'start')
    }
    for (const envelope of this.#movable(world)) {
      if (this.#left(world, 'losses')) {
        const lost = this.#spend(world, 'losses')
        removeEnvelope(lost, envelope)
        yield lost
      }
      if (this.#left(world, 'duplications')) {
        const duplicated = this.#spend(world, 'duplications')
        duplicated.envelopes.splice(world.envelopes.indexOf(envelope), 0, structuredClone(envelope))
        yield duplicated
      }
    }
    if (this.#options.losesWithSender) yield* this.#lossesWithSender(world)
  }

  /** An ordered link loses its newest message, and any other link any message. */
  *#lossesWithSender(world: NaiveWorld): Generator<NaiveWorld> {
    const newestFirst = world.envelopes.toReversed()
    const losable = this.#options.isOrdered ? oldestOfEachLink(newestFirst) : distinct(newestFirst)
    for (const envelope of losable.filter(({ from }) => !world.nodes[from]?.up)) {
      const lost = structuredClone(world)
      lost.envelopes.splice(world.envelopes.indexOf(envelope), 1)
      yield lost
    }
  }

  *#deliveries(world: NaiveWorld): Generator<NaiveWorld> {
    for (const envelope of this.#movable(world)) {
      const up = world.nodes[envelope.to]?.up
      if (!up && this.#options.ignored === 'kept') continue
      const taken = structuredClone(world)
      removeEnvelope(taken, envelope)
      if (!up) yield taken
      else yield* this.#changed(world, taken, envelope.to, envelope)
    }
  }

  *#ownEvents(world: NaiveWorld, id: NodeId, node: NaiveNode): Generator<NaiveWorld> {
    if (this.#left(world, 'timeouts')) {
      for (const timer of node.timers) {
        yield* this.#changed(world, this.#spend(world, 'timeouts'), id, { timer })
      }
    }
    if (node.mining >= 0 && this.#left(world, 'blocks')) {
      yield* this.#changed(world, this.#spend(world, 'blocks'), id, 'mine')
    }
    for (const [index, command] of this.#options.commands.entries()) {
      if (world.put.includes(index) || this.#options.roles?.[id]?.getsCommands === false) continue
      const asked = structuredClone(world)
      asked.put.push(index)
      yield* this.#changed(world, asked, id, { command, request: { client: index, sequence: 1 } })
    }
    if (node.unsynced.length > 0) yield* this.#step(world, id, 'sync')
    if (!this.#left(world, 'crashes') || !this.#mayCrash(world, id)) return
    for (let survivors = 0; survivors <= node.unsynced.length; survivors += 1) {
      const crashed = this.#spend(world, 'crashes')
      const durable = [...node.durable, ...node.unsynced.slice(0, survivors)]
      const position = this.#options.positions === 'counted' ? durable.length : 0
      crashed.nodes[id] = { ...downNode(), durable, position }
      yield crashed
    }
  }

  /** The outcomes of a step, omitting no-op outcomes if those do not count as events. */
  *#changed(
    before: NaiveWorld,
    prepared: NaiveWorld,
    id: NodeId,
    event: NaiveEvent,
  ): Generator<NaiveWorld> {
    for (const after of this.#step(prepared, id, event)) {
      const idle =
        this.#nodeText(before.nodes[id] as NaiveNode) ===
          this.#nodeText(after.nodes[id] as NaiveNode) &&
        after.envelopes.length === prepared.envelopes.length
      if (!idle || this.#options.ignored === 'consumed') yield after
    }
  }

  /**
   * Every outcome of a step over its random draws, starting with the one in which each draw returns its first
   * value.
   */
  #step(world: NaiveWorld, id: NodeId, event: NaiveEvent): NaiveWorld[] {
    const { draws } = this.#options
    const results = new Map<string, NaiveWorld>()
    const scripts: number[][] = [[]]
    for (let script = scripts.pop(); script; script = scripts.pop()) {
      const after = structuredClone(world)
      const host = new NaiveHost(this.#options, after, id, script, this.#minted)
      this.#run(host, event)
      if (!host.drewTooMuch) results.set(this.key(after), after)
      else for (const draw of draws.toReversed()) scripts.push([...script, draw])
    }
    return [...results.values()]
  }

  #run(host: NaiveHost, event: NaiveEvent): void {
    const { node } = host
    host.machine.restore(node.application)
    const live = node.up ? this.#revive(node, host) : this.#replayed(node.durable, host)
    try {
      if (event === 'start') {
        node.up = true
        live.start()
      } else if (event === 'mine') live.mined(host.mint(live.template()))
      else if (event === 'sync') host.sync(live)
      else if ('timer' in event) {
        node.timers = node.timers.filter((timer) => timer !== event.timer)
        live.timeout(event.timer)
      } else if ('command' in event) live.propose(event.command, event.request)
      else live.receive(event.from, decode(this.#options.nodeClass.schema.message, event.message))
      while (this.#options.disk === 'instant' && node.unsynced.length > 0) host.sync(live, true)
    } catch (error) {
      if (!host.drewTooMuch) throw error
    }
    node.fields = this.#fieldsOf(live)
    node.application = host.machine.snapshot()
  }

  #left(world: NaiveWorld, kind: keyof NaiveWorld['used']): boolean {
    return world.used[kind] < this.#options[kind]
  }

  #spend(world: NaiveWorld, kind: keyof NaiveWorld['used']): NaiveWorld {
    const spent = structuredClone(world)
    if (this.#options[kind] !== Number.POSITIVE_INFINITY) spent.used[kind] += 1
    return spent
  }

  #make(host: Host<unknown, unknown, string>): AnyNode {
    const { nodeClass, parameters } = this.#options
    return new nodeClass(host, parameterValues(nodeClass.schema.parameters, parameters) as never)
  }

  #revive(node: NaiveNode, host: Host<unknown, unknown, string>): AnyNode {
    const live = this.#make(host)
    this.#options.nodeClass.state.readInto(new Reader(node.fields), live as unknown as FieldObject)
    return live
  }

  #replayed(records: readonly Uint8Array[], host: Host<unknown, unknown, string>): AnyNode {
    const live = this.#make(host)
    for (const record of records) {
      live.apply(decode(this.#options.nodeClass.schema.record, record))
    }
    return live
  }

  #fieldsOf(node: AnyNode): Uint8Array {
    const writer = new Writer()
    this.#options.nodeClass.state.write(writer, node as unknown as FieldObject)
    return writer.finish()
  }
}

type NaiveEvent =
  | 'start'
  | 'mine'
  | 'sync'
  | Envelope
  | { readonly timer: string }
  | { readonly command: unknown; readonly request: RequestId }
