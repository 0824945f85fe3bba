import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { ExploredNode } from '../node/explored-node.ts'
import type { Links } from '../node/links.ts'
import {
  argumentOf,
  deliver,
  kindOf,
  type LocalEvent,
  localEvent,
  propose,
} from '../node/local-event.ts'
import type { ExploredCommand } from '../node/shared-world.ts'
import type { StepOutcome } from '../node/step-outcome.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { StateStore } from '../tables/state-store.ts'
import { VectorTable } from '../tables/vector-table.ts'
import type { Budget } from '../world/bounds.ts'
import type { ExploredClients } from '../world/clients.ts'
import { layoutOf } from '../world/state-layout.ts'
import type { Step, StepEffects } from '../world/step.ts'
import { BoundedEvents, unbounded } from './bounded-events.ts'
import { IgnoredDeliveries } from './ignored-deliveries.ts'
import { mergeByLink, mergeEnvelopes, uniteEnvelopes } from './in-flight.ts'
import { initialStateOf } from './initial-state.ts'
import { isTransition } from './is-transition.ts'
import { Lockstep } from './lockstep.ts'
import { Recipients } from './recipients.ts'
import {
  envelopesWord,
  nextWord,
  outcomeWord,
  StepTable,
  sentWord,
  threw,
  visibleWord,
} from './step-table.ts'
import { envelopeView, linkFaultView, stepView } from './step-view.ts'
import type { Visitor } from './visitor.ts'

/** No envelope, node or command. */
const absent = -1
const nothing = new Int32Array(0)

/**
 * The state space: global states and the transitions between them.
 *
 * A state is a vector of small integers: the id of the local state in each slot, how much of each bound is
 * used, which commands were submitted, and the envelopes in flight, sorted by link (`Links`). A *slot*
 * holds a node or the second copy of a twin.
 */
export class StateSpace<N extends AnyNode> {
  readonly states: StateStore
  readonly #setup: SearchSetup<N>
  readonly #budgetWords: number
  readonly #commandWord: number
  readonly #historyWord: number
  readonly #envelopeWords: number
  readonly #recipients: Recipients
  readonly #links: Links
  /** By slot: the node's known steps. */
  readonly #steps: readonly StepTable[]
  readonly #ignored = new IgnoredDeliveries()
  readonly #ownEvents: BoundedEvents<N>
  readonly #lockstep: Lockstep<N> | undefined

  // The state being expanded, and its visitor. If `#only` is a slot, only that node's events are taken.
  #only = absent
  #words: Int32Array = new Int32Array(0)
  #start = 0
  #stop = 0
  #visitor: Visitor | undefined = undefined
  /** Whether a delivery or a sync has changed anything. */
  #moved = false
  /** Its envelopes that are not known to be ignored. */
  #heeded = new Int32Array(0)

  /** The array in which the next state is being written. */
  #into: Int32Array = new Int32Array(0)

  // The transition being reported to the visitor. For a step of a node: its slot, and the offset of the
  // outcome.
  #event: LocalEvent | 'lose' | 'duplicate' = 0
  #slot = 0
  #outcomeIndex = absent
  /** 1 if the step may change the history, else 0. */
  #visible = 0
  #envelope = absent
  #isLostWithSender = false
  readonly #duplicate = new Int32Array(1)

  /** @param states stores the states. Default: a table that keeps all of them */
  constructor(setup: SearchSetup<N>, states: StateStore = new VectorTable()) {
    this.states = states
    this.#setup = setup
    const layout = layoutOf(setup)
    this.#budgetWords = layout.budgetWords
    this.#commandWord = layout.commandWord
    this.#historyWord = layout.historyWord
    this.#envelopeWords = layout.envelopeWords
    this.#steps = setup.nodes.map(() => new StepTable())
    this.#ownEvents = new BoundedEvents(setup)
    this.#recipients = new Recipients(setup)
    this.#links = setup.world.links
    this.#lockstep = setup.timing === 'lockstep' ? new Lockstep(setup) : undefined
  }

  /** Adds the initial state. While it is built, random draws return their first value. */
  begin(visitor: Visitor): void {
    const { histories, symmetry } = this.#setup
    const first = initialStateOf(this.#setup)
    if ('thrown' in first) return visitor.threw(first.thrown, first.node)
    const length = this.#envelopeWords + first.inFlight.length
    const words = this.states.reserve(length)
    const { end } = this.states
    words.fill(0, end, end + length)
    words.set(first.locals, end)
    if (this.#setup.commands.length > 0) words[end + this.#commandWord] = first.put
    if (histories) words[end + this.#historyWord] = first.history
    words.set(first.inFlight, end + this.#envelopeWords)
    symmetry?.begin(words, end, length)
    visitor.reached(this.states.enter(length), true)
  }

  /** The local state in `slot` of a global state. */
  local(state: number, slot: number): number {
    return this.states.wordsOf(state)[this.states.start(state) + slot] as number
  }

  /** The id of a state's history; 0 if there is no history variable. */
  history(state: number): number {
    if (!this.#setup.histories) return 0
    return this.states.wordsOf(state)[this.states.start(state) + this.#historyWord] as number
  }

  /** @internal How much of a bound a state has used; 0 if the state does not count that. */
  used(state: number, { word }: Budget): number {
    if (word === undefined) return 0
    return this.states.wordsOf(state)[this.states.start(state) + this.#budgetWords + word] as number
  }

  /** The ids of the envelopes in flight in a state, sorted by link. */
  inFlight(state: number): readonly number[] {
    const start = this.states.start(state) + this.#envelopeWords
    return [...this.states.wordsOf(state).subarray(start, this.states.stop(state))]
  }

  /**
   * Reports every transition from a state to the visitor. Returns whether any was a delivery or a sync.
   * @param only if given, takes only the events of the node in this slot and of messages to it
   */
  expand(state: number, visitor: Visitor, only = absent): boolean {
    this.#only = only
    this.#words = this.states.wordsOf(state)
    this.#start = this.states.start(state)
    this.#stop = this.states.stop(state)
    this.#visitor = visitor
    this.#moved = false
    if (this.#setup.byzantine.anyHearsAtOnce && this.#deliverToByzantine()) return true
    this.#lockstep?.selectState(this.#words, this.#start, this.#stop)
    if (this.#links.areOrdered) this.#deliverInOrder()
    else this.#deliverAll()
    for (let slot = 0; slot < this.#setup.nodes.length && this.#ownEvents.exist; slot += 1) {
      if (!this.#isLeftOut(slot)) this.#happenAt(slot)
    }
    for (let command = 0; command < this.#setup.commands.length; command += 1) {
      this.#proposeAnywhere(command)
    }
    if (this.#setup.clients) this.#sendRequests(this.#setup.clients)
    this.#disturbNetwork()
    if (this.#setup.lossWithSender?.isExplored) this.#loseWithSenders()
    return this.#moved
  }

  /** The transition being reported to the visitor. */
  step(): Step {
    const event = this.#event
    return typeof event === 'string'
      ? linkFaultView(
          this.#setup,
          this.#isLostWithSender ? 'lose with sender' : event,
          this.#envelope,
        )
      : stepView(this.#setup, this.#slot, event, this.#outcome()?.drawn ?? [])
  }

  /** The same as a slot and its event. It is cheaper than `step`. */
  localStep(): readonly [slot: number, event: LocalEvent | 'lose' | 'duplicate'] {
    return [this.#slot, this.#event]
  }

  /** The messages and outputs of the transition being reported to the visitor. */
  effects(): StepEffects {
    const outcome: Partial<StepOutcome> = this.#outcome() ?? {}
    const { sent = [], outputs = [], replies = [], written = [], invoked, command } = outcome
    return {
      sent: sent.map((id) => envelopeView(this.#setup, id)),
      outputs,
      replies,
      ...(written.length > 0 && { written: written.map((id) => this.#setup.world.record(id)) }),
      ...(invoked && { invoked: { request: invoked, command } }),
    }
  }

  #outcome(): StepOutcome | undefined {
    return this.#steps[this.#slot]?.outcomes[this.#outcomeIndex]
  }

  /** Delivers one message to a Byzantine node that receives `at once`. Skips messages that it ignores. */
  #deliverToByzantine(): boolean {
    const { nodes, byzantine } = this.#setup
    for (let at = this.#start + this.#envelopeWords; at < this.#stop; at += 1) {
      const envelope = this.#words[at] as number
      if (!this.#isOldestOfLink(at)) continue
      const to = this.#recipients.of(envelope)
      const node = nodes[to] as ExploredNode<N>
      const isUp = node.isUp(this.#words[this.#start + to] as number)
      if (!isUp || !byzantine.hearsAtOnce(node.self)) continue
      this.#step(to, localEvent(deliver, envelope), envelope, unbounded, absent)
      if (this.#moved) return true
    }
    return false
  }

  /** @param at the offset of an envelope in the expanded state */
  #isOldestOfLink(at: number): boolean {
    if (at === this.#start + this.#envelopeWords) return true
    const links = this.#links
    return links.of(this.#words[at] as number) !== links.of(this.#words[at - 1] as number)
  }

  #deliverInOrder(): void {
    for (let at = this.#start + this.#envelopeWords; at < this.#stop; at += 1) {
      const envelope = this.#words[at] as number
      const to = this.#recipients.of(envelope)
      if (this.#isOldestOfLink(at) && !this.#isLeftOut(to))
        this.#deliver(to, this.#words[this.#start + to] as number, envelope)
    }
  }

  #deliverAll(): void {
    const words = this.#words
    const start = this.#start
    const stop = this.#stop
    const ignored = this.#ignored
    const recipients = this.#recipients.all()
    if (this.#heeded.length < stop - start) this.#heeded = new Int32Array(2 * (stop - start))
    const heeded = this.#heeded
    let count = 0
    // Most envelopes are ignored. A loop without calls or branches filters them fastest.
    for (let at = start + this.#envelopeWords; at < stop; at += 1) {
      const envelope = words[at] as number
      heeded[count] = envelope
      count += ignored.lacks(words[start + (recipients[envelope] as number)] as number, envelope)
    }
    let previous = absent
    for (let i = 0; i < count; i += 1) {
      const envelope = heeded[i] as number
      const to = recipients[envelope] as number
      const local = words[start + to] as number
      if (envelope === previous) continue
      previous = envelope
      if (!this.#isLeftOut(to) && !this.#deliver(to, local, envelope)) ignored.add(local, envelope)
    }
  }

  /** Returns whether anything happened. */
  #deliver(to: number, local: number, envelope: number): boolean {
    const { nodes, ignored } = this.#setup
    const event = localEvent(deliver, envelope)
    if (nodes[to]?.isUp(local)) return this.#step(to, event, envelope, unbounded, absent)
    if (ignored === 'kept') return false
    this.#event = event
    this.#slot = to
    this.#outcomeIndex = absent
    this.#compose(0, unbounded)
    this.#report(nothing, 0, 0, envelope)
    this.#moved = true
    return true
  }

  /** Takes the internal events of the node in a slot. */
  #happenAt(slot: number): void {
    const events = this.#ownEvents.of(slot, this.#words[this.#start + slot] as number)
    for (let i = 0; i < events.length; i += 1) {
      const event = events[i] as LocalEvent
      if (this.#lockstep?.allows(slot, event) === false) continue
      if (this.#ownEvents.restrictsCrashes && kindOf(event) === 'crash') {
        if (!this.#ownEvents.mayCrash(slot, this.#words.subarray(this.#start))) continue
      }
      this.#step(slot, event, absent, this.#ownEvents.budgetOf(slot, event), absent)
    }
  }

  #proposeAnywhere(command: number): void {
    const { nodes, commands, twins, world } = this.#setup
    const put = this.#words[this.#start + this.#commandWord] as number
    if ((put & (1 << command)) !== 0) return
    const { node: wanted, copy } = commands[command] as ExploredCommand
    const only = wanted !== undefined && copy === 'second' ? twins.secondOf(wanted) : wanted
    for (let node = 0; node < nodes.length; node += 1) {
      if ((only !== undefined && only !== node) || this.#isLeftOut(node)) continue
      if (only === undefined && !world.serves(twins.nodeAt(node), command)) continue
      const local = this.#words[this.#start + node] as number
      if (nodes[node]?.isUp(local)) {
        this.#step(node, localEvent(propose, command), absent, unbounded, command)
      }
    }
  }

  #sendRequests(clients: ExploredClients): void {
    const { nodes, world } = this.#setup
    for (const { event, node: wanted } of clients.enabled(
      this.#words[this.#start + this.#historyWord] as number,
    )) {
      for (const [slot, node] of nodes.entries()) {
        const isAsked =
          wanted === undefined ? world.serves(node.self, argumentOf(event)) : wanted === node.self
        if (
          isAsked &&
          !this.#isLeftOut(slot) &&
          node.isUp(this.#words[this.#start + slot] as number)
        )
          this.#step(slot, event, absent, unbounded, absent)
      }
    }
  }

  /** Loses and duplicates messages, while the bounds allow. */
  #disturbNetwork(): void {
    const { losses, duplications } = this.#setup.budgets
    if (losses.limit === 0 && duplications.limit === 0) return
    const { faults } = this.#setup.world
    this.#outcomeIndex = absent
    this.#isLostWithSender = false
    for (let at = this.#start + this.#envelopeWords; at < this.#stop; at += 1) {
      const envelope = this.#words[at] as number
      if (!this.#isOldestOfLink(at) || this.#isLeftOut(this.#recipients.of(envelope))) continue
      this.#envelope = envelope
      if (this.#isLeft(losses)) {
        faults.add('loss')
        this.#event = 'lose'
        this.#compose(0, losses)
        this.#report(nothing, 0, 0, envelope)
      }
      if (this.#isLeft(duplications)) {
        faults.add('duplication')
        this.#event = 'duplicate'
        this.#duplicate[0] = envelope
        this.#compose(1, duplications)
        this.#report(this.#duplicate, 0, 1, absent)
      }
    }
  }

  /** Loses the newest message of each link whose sender is down. Repeating that loses any suffix of the link. */
  #loseWithSenders(): void {
    const { nodes, world } = this.#setup
    const words = this.#words
    const first = this.#start + this.#envelopeWords
    for (let at = first; at < this.#stop; at += 1) {
      const envelope = words[at] as number
      const from = world.envelopes.from(envelope)
      if (nodes[from]?.isUp(words[this.#start + from] as number)) continue
      if (at + 1 < this.#stop && !this.#isOldestOfLink(at + 1)) continue
      if (this.#isLeftOut(this.#recipients.of(envelope))) continue
      world.faults.add('lostWithSender')
      this.#event = 'lose'
      this.#isLostWithSender = true
      this.#envelope = envelope
      this.#outcomeIndex = absent
      const target = this.#compose(0, unbounded) + this.#envelopeWords
      this.#into.set(words.subarray(first, at), target)
      this.#into.set(words.subarray(at + 1, this.#stop), target + at - first)
      this.#enter(this.#stop - first - 1, 0)
    }
  }

  /** Whether this expansion skips the events of the node in a slot. */
  #isLeftOut(slot: number): boolean {
    return this.#only !== absent && this.#only !== slot
  }

  #isLeft({ limit, word }: Budget): boolean {
    if (word === undefined) return limit > 0
    return (this.#words[this.#start + this.#budgetWords + word] as number) < limit
  }

  /** One node takes a step. Returns whether that is a transition. */
  #step(
    slot: number,
    event: LocalEvent,
    removed: number,
    budget: Budget,
    command: number,
  ): boolean {
    if (!this.#isLeft(budget)) return false
    const local = this.#words[this.#start + slot] as number
    const steps = this.#steps[slot] as StepTable
    let at = steps.find(local, event)
    if (at < 0) at = this.#learn(slot, local, event)
    const { words } = steps
    const { nodes, globalClock } = this.#setup
    this.#event = event
    this.#slot = slot
    const commuting = removed === absent ? undefined : this.#visitor?.commuting
    let left = words[at] as number
    const happened = left > 0
    for (at += 1; left > 0; left -= 1) {
      const sent = words[at + sentWord] as number
      const next = words[at + nextWord] as number
      this.#outcomeIndex = words[at + outcomeWord] as number
      this.#visible = words[at + visibleWord] as number
      if (next === threw) this.#reportThrown()
      else if (commuting?.leadsToKnown(slot, this.#visible, removed)) {
        this.#visitor?.reached(absent, false)
        this.#moved = true
      } else {
        const end = this.#compose(sent, budget)
        this.#into[end + slot] = next
        globalClock?.advance(nodes, this.#into, end, slot, local)
        const put = end + this.#commandWord
        if (command !== absent) this.#into[put] = (this.#into[put] as number) | (1 << command)
        if (this.#visible === 1) this.#recordInHistory(removed)
        this.#report(words, at + envelopesWord, sent, removed)
        if (removed !== absent || kindOf(event) === 'sync') this.#moved = true
      }
      at += envelopesWord + sent
    }
    return happened
  }

  /** Runs a step that is not cached yet. Returns the offset of its outcomes. */
  #learn(slot: number, local: number, event: LocalEvent): number {
    const { nodes, histories, network, world } = this.#setup
    const node = nodes[slot] as ExploredNode<N>
    const envelope = kindOf(event) === 'deliver' ? argumentOf(event) : absent
    // On a set network the message stays in flight, so the search delivers it again.
    if (network === 'set' && envelope !== absent) world.faults.add('duplication')
    const counts = (one: StepOutcome) => isTransition(this.#setup, node.self, local, event, one)
    const visible = (one: StepOutcome) => histories?.leavesTrace(node.self, envelope, one) ?? false
    const outcomes = node.step(local, event).filter(counts)
    return (this.#steps[slot] as StepTable).add(local, event, outcomes, visible)
  }

  /**
   * Starts a successor at the end of the table, and returns its offset. Apart from the envelopes, it is a
   * copy of the expanded state with one more use of the budget.
   * @param sent how many more envelopes than the expanded state it may have
   */
  #compose(sent: number, budget: Budget): number {
    const into = this.states.reserve(this.#stop - this.#start + sent)
    const { end } = this.states
    const words = this.#words
    const start = this.#start
    for (let i = 0; i < this.#envelopeWords; i += 1) into[end + i] = words[start + i] as number
    this.#into = into
    if (budget.word !== undefined) {
      const used = end + this.#budgetWords + budget.word
      into[used] = (into[used] as number) + 1
    }
    return end
  }

  #recordInHistory(received: number): void {
    const { histories, nodes } = this.#setup
    const at = this.states.end + this.#historyWord
    const { self } = nodes[this.#slot] as ExploredNode<N>
    const before = this.#into[at] as number
    const after = histories?.after(before, self, received, this.#outcome() as StepOutcome)
    this.#into[at] = after as number
  }

  /** Appends the envelopes in flight to the successor, and enters it. */
  #report(sent: Int32Array, first: number, count: number, removed: number): void {
    const inFlight = this.#merge(sent, first, count, removed)
    const received = this.#outcomeIndex === absent ? 0 : removed
    if (count === 0) this.#enter(inFlight, received)
    else this.#enter(inFlight, received, sent[first], sent[first + count - 1])
  }

  /** Stores the successor, which has this many envelopes. The other arguments are those of `Commuting.add`. */
  #enter(inFlight: number, received: number, leastSent?: number, greatestSent?: number): void {
    const length = this.#envelopeWords + inFlight
    this.#setup.symmetry?.canonise(this.#into, this.states.end, length)
    const id = this.states.enter(length)
    if (this.states.added)
      this.#visitor?.commuting?.add(this.#slot, this.#visible, received, leastSent, greatestSent)
    this.#visitor?.reached(id, this.states.added)
  }

  /** Writes the successor's envelopes, and returns their number. */
  #merge(sent: Int32Array, first: number, count: number, removed: number): number {
    const into = this.#into
    const target = this.states.end + this.#envelopeWords
    const words = this.#words
    const start = this.#start + this.#envelopeWords
    const stop = this.#stop
    if (this.#setup.network === 'set')
      return uniteEnvelopes(into, target, words, start, stop, sent, first, count)
    if (!this.#links.areOrdered)
      return mergeEnvelopes(into, target, words, start, stop, sent, first, count, removed)
    const inFlight = words.subarray(start, stop)
    const added = sent.subarray(first, first + count)
    const isCopy = this.#event === 'duplicate'
    return mergeByLink(this.#links, into, target, inFlight, added, removed, isCopy)
  }

  #reportThrown(): void {
    const { nodes, byzantine } = this.#setup
    const { self } = nodes[this.#slot] as ExploredNode<N>
    // Properties do not apply to Byzantine nodes, so an error that one throws is not a violation.
    if (!byzantine.includes(self)) this.#visitor?.threw(this.#outcome()?.thrown as string, self)
  }
}
