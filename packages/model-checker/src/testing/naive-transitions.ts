import type { AnyNode, NodeId } from '@quorate/protocol-api'
import type { WorldView } from '../setup/options.ts'
import type { Observation } from '../world/history.ts'
import { type NaiveEvent, NaiveNodes, type NaiveOutcome } from './naive-nodes.ts'
import {
  downNode,
  type Envelope,
  envelopeText,
  firstOfEach,
  type NaiveNode,
  type NaiveOptions,
  type NaiveWorld,
  text,
} from './naive-world.ts'

export interface NaiveTransition {
  readonly kind: NaiveEvent['kind'] | 'lose' | 'duplicate'
  /** Undefined if a correct node threw. */
  readonly next: NaiveWorld | undefined
}

/**
 * A Byzantine node that hears at once has several messages to choose from. The model checker may deliver any one of
 * them first, so the world does not determine the states.
 */
export class AmbiguousWorld extends Error {}

/** The initial state and the transitions of the naive model checker. */
export class NaiveTransitions {
  readonly #options: NaiveOptions
  readonly #nodes: NaiveNodes

  constructor(options: NaiveOptions) {
    this.#options = options
    this.#nodes = new NaiveNodes(options)
  }

  /** Undefined if a node throws when it starts. */
  first(): NaiveWorld | undefined {
    const nodes = this.#nodes.ids.map(() => downNode())
    const history = this.#options.history?.initial
    let world: NaiveWorld = { nodes, envelopes: [], spent: [], put: [], history }
    for (const [slot, node] of nodes.entries()) {
      const [outcome] = this.#nodes.step(slot, node, { kind: 'start' }) as [NaiveOutcome]
      if (outcome.hasThrown) return undefined
      world = this.#after(world, slot, { kind: 'start' }, outcome)
    }
    return world
  }

  key({ nodes, envelopes, spent, put, history }: NaiveWorld): string {
    return [
      ...nodes.map((node, slot) => this.#nodes.textOf(slot, node)),
      this.#nodes.networkText(envelopes),
      spent.toSorted(),
      put.toSorted((left, right) => left - right),
      text(history),
    ].join('\n')
  }

  view({ nodes, envelopes, history }: NaiveWorld): WorldView<AnyNode> {
    const live = new Map<NodeId, AnyNode>()
    for (const [slot, node] of nodes.entries()) {
      if (node.up && !this.#isByzantine(slot)) live.set(slot, this.#nodes.inspected(slot, node))
    }
    return { nodes: live, inFlight: envelopes.map((one) => this.#nodes.decoded(one)), history }
  }

  /** @throws AmbiguousWorld */
  from(world: NaiveWorld): NaiveTransition[] {
    const oldest = firstOfEach(world.envelopes, this.#nodes.linkOf)
    const deliveries = oldest.map((envelope) => this.#deliveries(world, envelope))
    const urgent = deliveries.filter(
      (ways, i) => ways.length > 0 && this.#isHeardAtOnce(oldest[i] as Envelope),
    )
    if (urgent.length > 1) throw new AmbiguousWorld()
    return (
      urgent[0] ?? [
        ...deliveries.flat(),
        ...world.nodes.flatMap((node, slot) =>
          node.up
            ? [...this.#ownEvents(world, slot, node), ...this.#requests(world, slot)]
            : this.#restarts(world, slot),
        ),
        ...oldest.flatMap((envelope) => this.#linkFaults(world, envelope)),
        ...this.#lossesWithSender(world),
      ]
    )
  }

  #isHeardAtOnce(envelope: Envelope): boolean {
    const { twins = [], attackers = [] } = this.#options
    const id = this.#nodes.ids[this.#nodes.recipientOf(envelope)]
    return [...twins, ...attackers].some(({ node, hears }) => node === id && hears === 'at once')
  }

  #deliveries(world: NaiveWorld, envelope: Envelope): NaiveTransition[] {
    const slot = this.#nodes.recipientOf(envelope)
    const taken = this.#taken(world, envelope)
    if (world.nodes[slot]?.up) return this.#steps(taken, slot, { kind: 'deliver', envelope })
    return this.#options.ignored === 'kept' ? [] : [{ kind: 'deliver', next: taken }]
  }

  /** A network that is a set keeps a message that is delivered or lost. */
  #taken(world: NaiveWorld, envelope: Envelope): NaiveWorld {
    return this.#options.network === 'set' ? world : without(world, envelope)
  }

  #linkFaults(world: NaiveWorld, envelope: Envelope): NaiveTransition[] {
    const { losses, duplications } = this.#options
    const lost = spend(this.#taken(world, envelope), 'losses', losses)
    const copied = world.envelopes.toSpliced(world.envelopes.indexOf(envelope), 0, { ...envelope })
    const duplicated = spend(this.#withEnvelopes(world, copied), 'duplications', duplications)
    return [
      ...(lost ? [{ kind: 'lose', next: lost } as const] : []),
      ...(duplicated ? [{ kind: 'duplicate', next: duplicated } as const] : []),
    ]
  }

  /** An ordered link loses its newest message, and any other link any message. */
  #lossesWithSender(world: NaiveWorld): NaiveTransition[] {
    if (!this.#options.losesWithSender) return []
    return firstOfEach(world.envelopes.toReversed(), this.#nodes.linkOf)
      .filter(({ from }) => !world.nodes[from]?.up)
      .map((envelope) => ({ kind: 'lose', next: without(world, envelope) }))
  }

  #restarts(world: NaiveWorld, slot: number): NaiveTransition[] {
    const { roles, restarts = Number.POSITIVE_INFINITY } = this.#options
    if (roles?.[slot]?.crashes === 'stop') return []
    return this.#steps(spend(world, 'restarts', restarts), slot, { kind: 'start' })
  }

  *#ownEvents(world: NaiveWorld, slot: number, node: NaiveNode): Generator<NaiveTransition> {
    const { timeouts, blocks, crashes } = this.#options
    for (const [timer, deadline] of Object.entries(node.deadlines)) {
      if (!this.#isDue(world, deadline)) continue
      const spent =
        typeof timeouts === 'number'
          ? spend(world, 'timeouts', timeouts)
          : spend(world, `timeouts of ${timer}`, timeouts[timer] ?? 0)
      yield* this.#steps(spent, slot, { kind: 'timeout', timer })
    }
    if (node.mining >= 0) yield* this.#steps(spend(world, 'blocks', blocks), slot, { kind: 'mine' })
    if (node.unsynced.length > 0) yield* this.#steps(world, slot, { kind: 'sync' })
    if (!this.#mayCrash(world, slot)) return
    for (let survivors = 0; survivors <= node.unsynced.length; survivors += 1) {
      yield* this.#steps(spend(world, 'crashes', crashes), slot, { kind: 'crash', survivors })
    }
  }

  /** In lockstep only the earliest timers fire, and time advances only while no message is in flight. */
  #isDue({ nodes, envelopes }: NaiveWorld, deadline: number): boolean {
    if (this.#options.timing !== 'lockstep') return true
    const isEarliest = nodes.every(({ deadlines }) =>
      Object.values(deadlines).every((other) => deadline <= other),
    )
    return isEarliest && (envelopes.length === 0 || nodes.some(({ clock }) => deadline <= clock))
  }

  #mayCrash(world: NaiveWorld, slot: number): boolean {
    if (this.#isByzantine(slot)) return false
    const { roles = [] } = this.#options
    const { name, crashes = 'recover', maxFaulty = 0 } = roles[slot] ?? {}
    const down = world.nodes.filter(({ up }, other) => !up && roles[other]?.name === name)
    return crashes === 'recover' || (crashes === 'stop' && down.length < maxFaulty)
  }

  *#requests(world: NaiveWorld, slot: number): Generator<NaiveTransition> {
    const { commands, commandNodes, clientRequests, roles } = this.#options
    const serves = roles?.[slot]?.getsCommands ?? true
    for (const [client, command] of commands.entries()) {
      const node = commandNodes?.[client]
      if (world.put.includes(client) || !(node === undefined ? serves : node === slot)) continue
      const event = { kind: 'propose', command, request: { client, sequence: 1 } } as const
      yield* this.#steps({ ...world, put: [...world.put, client] }, slot, event)
    }
    for (const { command, request, node } of clientRequests?.(world.history) ?? []) {
      if (node === undefined ? serves : node === this.#nodes.ids[slot])
        yield* this.#steps(world, slot, { kind: 'propose', command, request })
    }
  }

  /** @param world undefined if a bound rules the event out */
  #steps(world: NaiveWorld | undefined, slot: number, event: NaiveEvent): NaiveTransition[] {
    if (!world) return []
    const { kind } = event
    return this.#nodes
      .step(slot, world.nodes[slot] as NaiveNode, event)
      .flatMap((outcome): NaiveTransition[] => {
        if (outcome.hasThrown) return this.#isByzantine(slot) ? [] : [{ kind, next: undefined }]
        if (this.#options.ignored === 'kept' && this.#isIdle(world, slot, event, outcome)) return []
        return [{ kind, next: this.#after(world, slot, event, outcome) }]
      })
  }

  /** Whether a step changes nothing, sends nothing, and has no request or result that the history records. */
  #isIdle(world: NaiveWorld, slot: number, event: NaiveEvent, outcome: NaiveOutcome): boolean {
    const { node, sent, outputs, replies } = outcome
    const before = world.nodes[slot] as NaiveNode
    if (sent.length > 0 || this.#nodes.textOf(slot, node) !== this.#nodes.textOf(slot, before))
      return false
    if (event.kind !== 'propose' && outputs.length + replies.length === 0) return true
    return !this.#options.history?.observes(this.#observation(slot, event, outcome))
  }

  #after(world: NaiveWorld, slot: number, event: NaiveEvent, outcome: NaiveOutcome): NaiveWorld {
    const variable = this.#options.history
    const step = variable && this.#observation(slot, event, outcome)
    const hasTicked = outcome.node.clock !== world.nodes[slot]?.clock
    const nodes = world.nodes.with(slot, outcome.node)
    return {
      ...this.#withEnvelopes(world, [...world.envelopes, ...outcome.sent]),
      nodes: hasTicked && this.#options.clock === 'global' ? this.#inStep(nodes, slot) : nodes,
      history:
        step && variable.observes(step) ? variable.after(world.history, step) : world.history,
    }
  }

  /** Advances all clocks to the true time that the clock in one slot shows. */
  #inStep(nodes: readonly NaiveNode[], slot: number): NaiveNode[] {
    const rate = (one: number) =>
      1_000_000 + (this.#options.driftPpm?.[this.#nodes.ids[one] as NodeId] ?? 0)
    const { clock } = nodes[slot] as NaiveNode
    return nodes.map((node, other) => ({
      ...node,
      clock: Math.max(node.clock, Math.ceil(clock * (rate(other) / rate(slot)))),
    }))
  }

  #withEnvelopes(world: NaiveWorld, envelopes: readonly Envelope[]): NaiveWorld {
    const isSet = this.#options.network === 'set'
    return { ...world, envelopes: isSet ? firstOfEach(envelopes, envelopeText) : envelopes }
  }

  #observation(slot: number, event: NaiveEvent, outcome: NaiveOutcome): Observation {
    return {
      node: this.#nodes.ids[slot] as NodeId,
      received: event.kind === 'deliver' ? this.#nodes.decoded(event.envelope) : undefined,
      ...(event.kind === 'propose' && { invoked: event.request, command: event.command }),
      isCrash: event.kind === 'crash',
      isStart: event.kind === 'start',
      sent: outcome.sent.map((envelope) => this.#nodes.decoded(envelope)),
      outputs: outcome.outputs,
      replies: outcome.replies,
    }
  }

  #isByzantine(slot: number): boolean {
    return this.#nodes.byzantine.includes(this.#nodes.ids[slot] as NodeId)
  }
}

function without(world: NaiveWorld, envelope: Envelope): NaiveWorld {
  return { ...world, envelopes: world.envelopes.filter((other) => other !== envelope) }
}

/** Counts one event against a bound. Returns undefined if the bound is used up. */
function spend(world: NaiveWorld, bound: string, limit: number): NaiveWorld | undefined {
  if (limit === Number.POSITIVE_INFINITY) return world
  const used = world.spent.filter((one) => one === bound).length
  return used < limit ? { ...world, spent: [...world.spent, bound] } : undefined
}
