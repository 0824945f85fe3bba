import { addAll } from '@quorate/protocol-api'
import type { OpeningEvent } from '@quorate/protocol-api/contract/check-world'
import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { ExploredNode } from '../node/explored-node.ts'
import { deliver, localEvent, sync } from '../node/local-event.ts'
import type { StepOutcome } from '../node/step-outcome.ts'
import type { Opening } from '../setup/options.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import {
  checkAllowedByRoles,
  checkPossible,
  ImpossibleOpening,
  type OwnOpeningEvent,
  resolveEvent,
} from './opening.ts'

/** No envelope. */
const absent = -1
/** Nodes that still send messages after this many deliveries are assumed never to stop. */
const maxSettlingDeliveries = 100_000

/** The initial state. Its parts are ids of interned values. */
export interface InitialState {
  /** The local state in each slot. */
  readonly locals: readonly number[]
  /** The envelopes in flight, sorted by link. */
  readonly inFlight: readonly number[]
  readonly history: number
  /** A bit for each command that was submitted. */
  readonly put: number
  /** The nodes that have decided. */
  readonly deciders: readonly NodeId[]
}

/** Called for each start, and for each step of the opening. */
type OnStep = (slot: number, node: NodeId, outcome: StepOutcome) => void

interface Thrown {
  readonly thrown: string
  readonly node: NodeId
}

/** Builds the initial state, or returns what a node threw on the way. Random draws in an opening return their first value. */
export function initialStateOf<N extends AnyNode>(
  setup: SearchSetup<N>,
  onStep?: OnStep,
): InitialState | Thrown {
  return new Beginning(setup, onStep).take()
}

class Beginning<N extends AnyNode> {
  readonly #setup: SearchSetup<N>
  readonly #locals: number[] = []
  #inFlight: number[] = []
  #history = 0
  #put = 0
  readonly #deciders: NodeId[] = []
  readonly #onStep: OnStep | undefined

  constructor(setup: SearchSetup<N>, onStep: OnStep | undefined) {
    this.#onStep = onStep
    this.#setup = setup
  }

  take(): InitialState | Thrown {
    const { nodes, opening, network, startChoices, world } = this.#setup
    for (const [slot, node] of nodes.entries()) {
      const thrown = this.#recordStep(slot, node.self, absent, node.start(startChoices?.[slot]))
      if (thrown) return thrown
    }
    const thrown = this.#open(opening)
    if (thrown) return thrown
    const sorted = world.links.sort(this.#inFlight)
    const inFlight = network === 'set' ? [...new Set(sorted)] : sorted
    return {
      locals: this.#locals,
      inFlight,
      history: this.#history,
      put: this.#put,
      deciders: this.#deciders,
    }
  }

  #open(opening: Opening): Thrown | undefined {
    const { world } = this.#setup
    if (opening === 'started') return undefined
    if (opening === 'settled') return this.#settle(world.nodes)
    for (const slot of this.#locals.keys()) {
      const thrown = this.#syncAll(slot)
      if (thrown) return thrown
    }
    for (const opened of opening) {
      const thrown = this.#openBy(opened)
      if (thrown) return thrown
    }
    return undefined
  }

  #openBy(opened: OpeningEvent): Thrown | undefined {
    if ('settle' in opened) return this.#settleAmong(opened)
    if ('deliver' in opened) return this.#deliverFirst(opened)
    if ('lose' in opened) {
      this.#checkMayLose(this.#inFlight, opened)
      this.#inFlight = []
      return undefined
    }
    return this.#happen(opened)
  }

  #deliverFirst(opened: Extract<OpeningEvent, { readonly deliver: unknown }>): Thrown | undefined {
    const { envelopes } = this.#setup.world
    const [from, to] = opened.deliver
    const at = this.#inFlight.findIndex(
      (envelope) => envelopes.from(envelope) === from && envelopes.to(envelope) === to,
    )
    const [envelope] = at < 0 ? [] : this.#inFlight.splice(at, 1)
    if (envelope === undefined) {
      throw new ImpossibleOpening(opened, `no message from node ${from} to node ${to} is in flight`)
    }
    return this.#deliver(envelope)
  }

  #happen(opened: OwnOpeningEvent): Thrown | undefined {
    const resolved = resolveEvent(this.#setup, opened)
    const { slot, event, command } = resolved
    const node = this.#setup.nodes[slot] as ExploredNode<N>
    const local = this.#locals[slot] as number
    checkPossible(node, local, resolved, opened)
    checkAllowedByRoles(this.#setup, this.#locals, opened)
    if (command !== undefined) this.#put |= 1 << command
    const outcome = node.step(local, event)[0] as StepOutcome
    return this.#recordStep(slot, node.self, absent, outcome) ?? this.#syncAll(slot)
  }

  #syncAll(slot: number): Thrown | undefined {
    const node = this.#setup.nodes[slot] as ExploredNode<N>
    while (node.ownEvents(this.#locals[slot] as number).includes(localEvent(sync, 0))) {
      const outcomes = node.step(this.#locals[slot] as number, localEvent(sync, 0))
      const thrown = this.#recordStep(slot, node.self, absent, outcomes[0] as StepOutcome)
      if (thrown) return thrown
    }
    return undefined
  }

  #settleAmong(opened: Extract<OpeningEvent, { readonly settle: unknown }>) {
    const { settle, others = 'lost' } = opened
    const { nodes } = this.#setup.world
    const among = settle === 'all' ? nodes : settle
    const late: number[] = []
    const thrown = this.#settle(among, late)
    if (others === 'late') addAll(this.#inFlight, late)
    else this.#checkMayLose(late, opened)
    return thrown
  }

  #checkMayLose(envelopes: readonly number[], opened: OpeningEvent): void {
    const { hasLosslessLinks, world } = this.#setup
    if (hasLosslessLinks && envelopes.some((envelope) => world.links.isOrdered(envelope)))
      throw new ImpossibleOpening(opened, "the protocol's channels never lose a message")
  }

  /**
   * Delivers messages between these nodes in FIFO order until none is in flight. Collects all other messages
   * in `others`.
   */
  #settle(among: readonly NodeId[], others: number[] = []): Thrown | undefined {
    const { envelopes } = this.#setup.world
    for (let delivered = 0; this.#inFlight.length > 0; delivered += 1) {
      if (delivered === maxSettlingDeliveries) {
        throw new ImpossibleOpening(
          { settle: among },
          `the nodes have not settled after ${maxSettlingDeliveries} messages`,
        )
      }
      const envelope = this.#inFlight.shift() as number
      const self = envelopes.to(envelope)
      if (!among.includes(self) || !among.includes(envelopes.from(envelope))) {
        others.push(envelope)
        continue
      }
      const thrown = this.#deliver(envelope)
      if (thrown) return thrown
    }
    return undefined
  }

  #deliver(envelope: number): Thrown | undefined {
    const { nodes, world, twins, opening } = this.#setup
    const { envelopes } = world
    const self = envelopes.to(envelope)
    const slot = twins.slotFor(self, envelopes.from(envelope))
    const node = nodes[slot] as ExploredNode<N>
    if (!node.isUp(this.#locals[slot] as number)) return undefined
    const outcomes = node.step(this.#locals[slot] as number, localEvent(deliver, envelope))
    const thrown = this.#recordStep(slot, self, envelope, outcomes[0] as StepOutcome)
    // In an opening that lists its events, every record is durable at once.
    return thrown ?? (opening === 'settled' ? undefined : this.#syncAll(slot))
  }

  #recordStep(
    slot: number,
    node: NodeId,
    received: number,
    outcome: StepOutcome,
  ): Thrown | undefined {
    if (outcome.thrown !== undefined) return { thrown: outcome.thrown, node }
    const { nodes, histories, globalClock } = this.#setup
    this.#onStep?.(slot, node, outcome)
    const before = this.#locals[slot]
    this.#locals[slot] = outcome.next
    if (before !== undefined) globalClock?.advance(nodes, this.#locals, slot, before)
    addAll(this.#inFlight, outcome.sent)
    if (outcome.outputs.some(({ kind }) => kind === 'decided')) this.#deciders.push(node)
    this.#history = histories?.after(this.#history, node, received, outcome) ?? 0
    return undefined
  }
}
