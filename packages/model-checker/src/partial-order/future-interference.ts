import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { ExploredNode } from '../node/explored-node.ts'
import {
  argumentOf,
  deliver,
  kindOf,
  type LocalEvent,
  localEvent,
  propose,
} from '../node/local-event.ts'
import type { StepOutcome } from '../node/step-outcome.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import { BoundedEvents } from '../states/bounded-events.ts'
import { isTransition } from '../states/is-transition.ts'
import { Recipients } from '../states/recipients.ts'
import type { StateSpace } from '../states/state-space.ts'
import type { Budget } from '../world/bounds.ts'
import { layoutOf, type StateLayout } from '../world/state-layout.ts'

const absent = -1

/** The shared resources that events use. Events that use the same resource do not commute. */
export interface Demands {
  /** One bit for each word of a state that counts the uses of a bound. */
  budgets: number
  /** One bit for each command. */
  commands: number
  /** Whether any event is visible, that is, changes the history. */
  observed: boolean
}

/** The possible future steps of all nodes except one from a state, according to the known steps. */
interface OthersFuture {
  readonly demands: Demands
  /**
   * Whether they could send that node a new message: one that is not in flight yet, and that it would not
   * ignore.
   */
  readonly sendNewMessage: boolean
}

/**
 * Over-approximates what other nodes could do, from a given state, that would interfere with the events of
 * one node. It uses the steps known so far:
 * - A node may reach every local state that a chain of known steps leads to.
 * - A message that is sent in any of these states may be delivered in any other, any number of times.
 * - Local states of different nodes are assumed to occur in any combination.
 */
export class FutureInterference<N extends AnyNode> {
  readonly #setup: SearchSetup<N>
  readonly #nodes: readonly ExploredNode<N>[]
  readonly #layout: StateLayout
  readonly #bounded: BoundedEvents<N>
  readonly #recipients: Recipients

  // The state being analysed.
  readonly #vector: Int32Array
  /** By slot. */
  readonly #localsNow: number[] = []
  readonly #inboxes: Int32Array[] = []

  // By slot: the local states that the node could reach, and the events that could happen to it.
  #question = 0
  readonly #locals: number[][]
  readonly #events: LocalEvent[][]
  /** By slot and local state: the last query that reached the state. */
  readonly #visitedLocals: number[][]
  /** By slot: how many of the states and events have been combined. */
  readonly #localsDone: number[]
  readonly #eventsDone: number[]
  /** By envelope: the last query that reached it. */
  readonly #visitedEnvelopes: number[] = []
  #demands: Demands = noDemands()
  #left = absent
  #sendNewMessage = false

  constructor(setup: SearchSetup<N>) {
    this.#setup = setup
    this.#nodes = setup.nodes
    this.#layout = layoutOf(setup)
    this.#vector = new Int32Array(this.#layout.length)
    this.#bounded = new BoundedEvents(setup)
    this.#recipients = new Recipients(setup)
    this.#locals = setup.nodes.map(() => [])
    this.#events = setup.nodes.map(() => [])
    this.#visitedLocals = setup.nodes.map(() => [])
    this.#localsDone = setup.nodes.map(() => 0)
    this.#eventsDone = setup.nodes.map(() => 0)
  }

  selectState({ states }: StateSpace<N>, state: number): void {
    states.vectors.read(state, this.#vector)
    for (const [slot, actors] of this.#setup.actors.entries()) {
      this.#localsNow[slot] = actors.localOf(this.#vector[slot] as number)
      this.#inboxes[slot] = actors.envelopesOf(this.#vector[slot] as number)
    }
  }

  /** Counts the enabled transitions of the node in `slot`, and adds their resources to `demands`. */
  transitionsAt(slot: number, demands: Demands): number {
    const node = this.#setup.nodes[slot] as ExploredNode<N>
    const local = this.#localOf(slot)
    let count = 0
    this.#eachInFlight((envelope, recipient) => {
      if (recipient !== slot) return
      if (node.isUp(local)) count += this.#takeNow(slot, localEvent(deliver, envelope), demands)
      else if (this.#setup.ignored === 'consumed') count += 1
      count += this.#recordDisturbances(demands)
    })
    for (const event of this.#bounded.of(slot, local)) {
      if (this.#isLeft(this.#bounded.budgetOf(slot, event))) {
        count += this.#takeNow(slot, event, demands)
      }
    }
    for (let command = 0; command < this.#setup.commands.length; command += 1) {
      if (!this.#isOpen(command, slot) || !node.isUp(local)) continue
      count += this.#takeNow(slot, localEvent(propose, command), demands)
    }
    return count
  }

  /** Everything that the other nodes could do while the node in `slot` takes no step. */
  others(slot: number): OthersFuture {
    this.#question += 1
    this.#left = slot
    this.#demands = noDemands()
    this.#sendNewMessage = false
    const { nodes, commands } = this.#setup
    for (let other = 0; other < nodes.length; other += 1) {
      const locals = this.#locals[other] as number[]
      const events = this.#events[other] as LocalEvent[]
      locals.length = 0
      events.length = 0
      if (other === slot) continue
      for (let command = 0; command < commands.length; command += 1) {
        if (this.#isOpen(command, other)) events.push(localEvent(propose, command))
      }
      this.#visitLocal(other, this.#localOf(other))
    }
    this.#eachInFlight((envelope, recipient) => {
      if (recipient !== slot) this.#visitEnvelope(envelope, recipient)
    })
    this.#combineAll()
    return { demands: this.#demands, sendNewMessage: this.#sendNewMessage }
  }

  /** Combines every event with every state of each node, until a fixed point or until a new message is sent. */
  #combineAll(): void {
    this.#localsDone.fill(0)
    this.#eventsDone.fill(0)
    for (let moved = true; moved; ) {
      moved = false
      for (let slot = 0; slot < this.#locals.length; slot += 1) {
        if (this.#combineAt(slot)) moved = true
        if (this.#sendNewMessage) return
      }
    }
  }

  /** Does this for one node. Returns false if all its states and events were combined already. */
  #combineAt(slot: number): boolean {
    const locals = this.#locals[slot] as number[]
    const events = this.#events[slot] as LocalEvent[]
    const localsDone = this.#localsDone[slot] as number
    const eventsDone = this.#eventsDone[slot] as number
    const { length: localsNow } = locals
    const { length: eventsNow } = events
    if (localsDone === localsNow && eventsDone === eventsNow) return false
    for (let i = 0; i < localsNow && !this.#sendNewMessage; i += 1) {
      const local = locals[i] as number
      const isNewLocal = i >= localsDone
      if (isNewLocal) this.#combineOwnEvents(slot, local)
      for (let k = isNewLocal ? 0 : eventsDone; k < eventsNow; k += 1) {
        this.#follow(slot, local, events[k] as LocalEvent)
      }
    }
    this.#localsDone[slot] = localsNow
    this.#eventsDone[slot] = eventsNow
    return true
  }

  #combineOwnEvents(slot: number, local: number): void {
    for (const event of this.#bounded.of(slot, local)) {
      if (this.#isLeft(this.#bounded.budgetOf(slot, event))) this.#follow(slot, local, event)
    }
  }

  #follow(slot: number, local: number, event: LocalEvent): void {
    const outcomes = this.#nodes[slot]?.known(local, event)
    if (!outcomes) {
      // The step may be unknown only because its budget was always used up.
      this.#recordUses(slot, event, this.#demands)
      return
    }
    for (let i = 0; i < outcomes.length; i += 1) {
      const outcome = outcomes[i] as StepOutcome
      if (!this.#matters(slot, local, event, outcome)) continue
      this.#recordDemands(slot, event, outcome, this.#demands)
      if (outcome.thrown !== undefined) continue
      this.#visitLocal(slot, outcome.next)
      for (let k = 0; k < outcome.sent.length; k += 1) {
        const envelope = outcome.sent[k] as number
        const recipient = this.#recipients.of(envelope)
        if (recipient !== this.#left) this.#visitEnvelope(envelope, recipient)
        else if (this.#isNewMessage(envelope)) this.#sendNewMessage = true
      }
    }
  }

  #visitLocal(slot: number, local: number): void {
    const met = this.#visitedLocals[slot] as number[]
    if (met[local] === this.#question) return
    met[local] = this.#question
    ;(this.#locals[slot] as number[]).push(local)
  }

  #visitEnvelope(envelope: number, recipient: number): void {
    if (this.#visitedEnvelopes[envelope] === this.#question) return
    this.#visitedEnvelopes[envelope] = this.#question
    ;(this.#events[recipient] as LocalEvent[]).push(localEvent(deliver, envelope))
    this.#recordDisturbances(this.#demands)
  }

  /** Whether a message would be a new event for the excluded node. */
  #isNewMessage(envelope: number): boolean {
    if (this.#inboxes[this.#left]?.includes(envelope)) return false
    if (this.#setup.ignored === 'consumed' || this.#isDisturbed()) return true
    const node = this.#setup.nodes[this.#left] as ExploredNode<N>
    const local = this.#localOf(this.#left)
    if (!node.isUp(local)) return false
    const event = localEvent(deliver, envelope)
    const outcomes = node.known(local, event)
    return outcomes?.some((outcome) => this.#matters(this.#left, local, event, outcome)) ?? true
  }

  /** Takes an enabled step. Returns the number of its transitions. */
  #takeNow(slot: number, event: LocalEvent, demands: Demands): number {
    const local = this.#localOf(slot)
    let count = 0
    for (const outcome of (this.#setup.nodes[slot] as ExploredNode<N>).step(local, event)) {
      if (!this.#matters(slot, local, event, outcome)) continue
      this.#recordDemands(slot, event, outcome, demands)
      count += 1
    }
    return count
  }

  /** Whether an outcome counts as a transition. */
  #matters(slot: number, local: number, event: LocalEvent, outcome: StepOutcome): boolean {
    const { self } = this.#nodes[slot] as ExploredNode<N>
    return isTransition(this.#setup, self, local, event, outcome)
  }

  #recordDemands(slot: number, event: LocalEvent, outcome: StepOutcome, demands: Demands): void {
    const { nodes, histories } = this.#setup
    this.#recordUses(slot, event, demands)
    if (!histories || histories.unordered || demands.observed) return
    if (outcome.thrown !== undefined) return
    const envelope = kindOf(event) === 'deliver' ? argumentOf(event) : absent
    const { self } = nodes[slot] as ExploredNode<N>
    demands.observed = histories.leavesTrace(self, envelope, outcome)
  }

  /** Records the command or bound that an event consumes. This does not depend on its outcome. */
  #recordUses(slot: number, event: LocalEvent, demands: Demands): void {
    const kind = kindOf(event)
    if (kind === 'propose') demands.commands |= 1 << argumentOf(event)
    else if (kind !== 'deliver') demands.budgets |= bitOf(this.#bounded.budgetOf(slot, event))
  }

  /** Records that a message may be lost or duplicated. Returns how many of the two are enabled. */
  #recordDisturbances(demands: Demands): number {
    const { losses, duplications } = this.#setup.budgets
    let count = 0
    for (const budget of [losses, duplications]) {
      if (!this.#isLeft(budget)) continue
      demands.budgets |= bitOf(budget)
      count += 1
    }
    return count
  }

  #isDisturbed(): boolean {
    const { losses, duplications } = this.#setup.budgets
    return this.#isLeft(losses) || this.#isLeft(duplications)
  }

  #localOf(slot: number): number {
    return this.#localsNow[slot] as number
  }

  #eachInFlight(visit: (envelope: number, recipient: number) => void): void {
    for (let slot = 0; slot < this.#inboxes.length; slot += 1) {
      const inbox = this.#inboxes[slot] as Int32Array
      for (let i = 0; i < inbox.length; i += 1)
        if (i === 0 || inbox[i] !== inbox[i - 1]) visit(inbox[i] as number, slot)
    }
  }

  #isOpen(command: number, slot: number): boolean {
    const put = this.#vector[this.#layout.commandWord] as number
    if ((put & (1 << command)) !== 0) return false
    const { node, copy } = this.#setup.commands[command] as SearchSetup<N>['commands'][number]
    if (node === undefined) return true
    return slot === (copy === 'second' ? this.#setup.twins.secondOf(node) : node)
  }

  #isLeft({ limit, word }: Budget): boolean {
    if (word === undefined) return limit > 0
    return (this.#vector[this.#layout.budgetWords + word] as number) < limit
  }
}

export function noDemands(): Demands {
  return { budgets: 0, commands: 0, observed: false }
}

function bitOf({ word }: Budget): number {
  return word === undefined ? 0 : 1 << word
}
