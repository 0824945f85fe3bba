import { fromHex } from '@quorate/primitives/hex'
import type { AnyNode, FieldObject, NodeId, Output, Reply, RequestId } from '@quorate/protocol-api'
import { decode, parameterValues, Reader, Writer } from '@quorate/protocol-api'
import { NaiveHost } from './naive-host.ts'
import {
  copyOf,
  downNode,
  type Envelope,
  envelopeText,
  firstOfEach,
  type NaiveNode,
  type NaiveOptions,
  text,
} from './naive-world.ts'

export type NaiveEvent =
  | { readonly kind: 'start' | 'mine' | 'sync' }
  | { readonly kind: 'crash'; readonly survivors: number }
  | { readonly kind: 'deliver'; readonly envelope: Envelope }
  | { readonly kind: 'timeout'; readonly timer: string }
  | { readonly kind: 'propose'; readonly command: unknown; readonly request: RequestId }

/** One outcome of a step of a node. */
export interface NaiveOutcome {
  readonly node: NaiveNode
  readonly sent: readonly Envelope[]
  readonly outputs: readonly Output[]
  readonly replies: readonly Reply[]
  readonly hasThrown: boolean
}

/** Runs the nodes of the naive model checker. Every step runs the protocol's code on a new instance. */
export class NaiveNodes {
  /** The node in each slot. */
  readonly ids: readonly NodeId[]
  readonly byzantine: readonly NodeId[]
  readonly #options: NaiveOptions
  readonly #minted = new Set<string>()
  readonly #texts = new WeakMap<NaiveNode, string>()

  constructor(options: NaiveOptions) {
    const { nodes, twins = [], attackers = [] } = options
    this.ids = [...Array(nodes).keys(), ...twins.map(({ node }) => node)]
    this.byzantine = [...twins, ...attackers].map(({ node }) => node)
    this.#options = options
  }

  /** The distinct outcomes of a step. In the first outcome, each random draw returns its first value. */
  step(slot: number, before: NaiveNode, event: NaiveEvent): NaiveOutcome[] {
    const outcomes: NaiveOutcome[] = []
    const scripts: number[][] = [[]]
    for (let script = scripts.pop(); script; script = scripts.pop()) {
      const host = this.#host(slot, copyOf(before), script)
      let hasThrown = false
      try {
        this.#run(host, event)
      } catch {
        hasThrown = true
      }
      const { node, outputs, replies } = host
      const sent = host.sent.flatMap((envelope) => this.#addressed(slot, envelope))
      if (!host.drewTooMuch) outcomes.push({ node, sent, outputs, replies, hasThrown })
      else for (const draw of this.#options.draws.toReversed()) scripts.push([...script, draw])
    }
    if (outcomes.length === 1) return outcomes
    return firstOfEach(outcomes, ({ node, sent, ...rest }) =>
      text([this.textOf(slot, node), this.networkText(sent), rest]),
    )
  }

  /** The slot to which an envelope is delivered. */
  recipientOf({ from, to }: Envelope): number {
    const twin = this.#options.twins?.find(({ node }) => node === to)
    return twin?.second?.includes(from) ? this.ids.lastIndexOf(to) : to
  }

  /** Names the queue in which an envelope waits. Without order, only its copies are in the same queue. */
  readonly linkOf = (envelope: Envelope): string => {
    const { from, to } = envelope
    const isOrdered = this.#options.isOrdered && !this.byzantine.includes(from)
    return isOrdered ? `${from}>${to}` : envelopeText(envelope)
  }

  networkText(envelopes: readonly Envelope[]): string {
    const links = Map.groupBy(envelopes, this.linkOf).values()
    return [...links]
      .map((link) => link.map(envelopeText).join())
      .sort()
      .join()
  }

  /**
   * Two disks are equal if recovery yields the same state from both. Messages that wait for the same
   * record are sent together, in any order unless links are ordered. Replies are sent in order.
   */
  textOf(slot: number, node: NaiveNode): string {
    const known = this.#texts.get(node)
    if (known) return known
    const { durable, deadlines, waiting, ...rest } = node
    const disk = this.#fieldsOf(this.#recovered(this.#host(slot, node)))
    const released = node.unsynced.map((_, i) => {
      const items = waiting.filter(({ behind }) => behind === i + 1).map(({ item }) => item)
      return [
        this.networkText(items.filter((item) => 'message' in item)),
        items.filter((item) => 'request' in item),
      ]
    })
    const timers = this.#options.nodeClass.schema.timers.map((timer) => deadlines[timer])
    const result = text([rest, released, timers, disk])
    this.#texts.set(node, result)
    return result
  }

  /** A node that is up, as a property sees it. */
  inspected(slot: number, node: NaiveNode): AnyNode {
    return this.#revived(this.#host(slot, node))
  }

  decoded({ from, to, message }: Envelope) {
    return { from, to, message: decode(this.#options.nodeClass.schema.message, fromHex(message)) }
  }

  /** A copy of a twin reaches only the nodes on its side. Both copies of a twin without sides get its messages. */
  #addressed(slot: number, envelope: Envelope): Envelope[] {
    const twinOf = (id: NodeId) => this.#options.twins?.find(({ node }) => node === id)
    const { from, to } = envelope
    const side = twinOf(from)?.second
    if (side && side.includes(to) !== (slot !== from)) return []
    if (!twinOf(to) || twinOf(to)?.second) return [envelope]
    return [envelope, { ...envelope, to: this.ids.lastIndexOf(to) }]
  }

  #run(host: NaiveHost, event: NaiveEvent): void {
    const { node } = host
    if (event.kind === 'crash') {
      const durable = [...node.durable, ...node.unsynced.slice(0, event.survivors)]
      const position = this.#options.positions === 'counted' ? durable.length : 0
      Object.assign(node, downNode(), { durable, position, clock: node.clock })
      return
    }
    host.machine.restore(node.application)
    const live = node.up ? this.#revived(host) : this.#recovered(host)
    node.up = true
    this.#handle(host, live, event)
    while (this.#options.disk === 'instant' && node.unsynced.length > 0) host.sync(live, true)
    node.fields = this.#fieldsOf(live)
    node.application = host.machine.snapshot()
  }

  #handle(host: NaiveHost, live: AnyNode, event: Exclude<NaiveEvent, { kind: 'crash' }>): void {
    switch (event.kind) {
      case 'start':
        return live.start()
      case 'mine':
        return live.mined(host.mint(live.template()))
      case 'sync':
        return host.sync(live)
      case 'deliver':
        return live.receive(event.envelope.from, this.decoded(event.envelope).message)
      case 'propose':
        return live.propose(event.command, event.request)
      case 'timeout':
        host.node.clock = Math.max(host.node.clock, host.node.deadlines[event.timer] as number)
        host.cancelTimer(event.timer)
        return live.timeout(event.timer)
    }
  }

  #host(slot: number, node: NaiveNode, script: readonly number[] = []): NaiveHost {
    return new NaiveHost(this.#options, this.ids[slot] as NodeId, node, script, this.#minted)
  }

  #make(host: NaiveHost): AnyNode {
    const { attackers, parameters } = this.#options
    const { nodeClass } = attackers?.find(({ node }) => node === host.self) ?? this.#options
    return new nodeClass(host, parameterValues(nodeClass.schema.parameters, parameters) as never)
  }

  #revived(host: NaiveHost): AnyNode {
    const live = this.#make(host)
    const { state } = this.#options.nodeClass
    state.readInto(new Reader(host.node.fields), live as unknown as FieldObject)
    return live
  }

  #recovered(host: NaiveHost): AnyNode {
    const live = this.#make(host)
    for (const record of host.node.durable) {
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
