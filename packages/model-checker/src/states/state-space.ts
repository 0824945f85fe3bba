import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { ExploredNode } from '../node/explored-node.ts'
import { argumentOf, type LocalEvent } from '../node/local-event.ts'
import type { StepOutcome } from '../node/step-outcome.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { StateStore } from '../tables/state-store.ts'
import { StateTable } from '../tables/state-table.ts'
import type { ActorStates } from '../world/actor-states.ts'
import type { Budget } from '../world/bounds.ts'
import type { ExploredClients } from '../world/clients.ts'
import { layoutOf, type StateLayout } from '../world/state-layout.ts'
import type { Step, StepEffects } from '../world/step.ts'
import { BoundedEvents } from './bounded-events.ts'
import { EnabledMoves, selectedWords } from './enabled-moves.ts'
import { Guards } from './guards.ts'
import { initialStateOf } from './initial-state.ts'
import {
  duplicates,
  endWord,
  eventWord,
  firstInternalRank,
  flagsWord,
  headerWords,
  isUnknown,
  loses,
  losesWithSender,
  MoveLists,
  makesProgress,
  moveWords,
  requestRank,
  stepWord,
  throws,
} from './move-lists.ts'
import type { SleepQueue } from './sleep-queue.ts'
import { emptySleepSet, type SleepSet } from './sleep-set.ts'
import { inFlightIn, vectorOf } from './state-vector.ts'
import { outcomeWord, StepTable } from './step-table.ts'
import { envelopeView, linkFaultView, stepView } from './step-view.ts'
import { Successors } from './successors.ts'
import type { Visitor } from './visitor.ts'

const allSlots = -1
/**
 * The lists of moves may take 16 MB, and 16 bytes for each stored state. They need more only if most of the state is in
 * one inbox, and then few lists are ever read twice.
 */
const listWords = 1 << 22
const listWordsPerState = 4

/**
 * The state space: global states and the transitions between them.
 *
 * A state is a vector of small integers (`StateLayout`): the actor state in each slot, how much of each bound is used,
 * which commands were submitted, and the history. A *slot* holds a node or the second copy of a twin.
 */
export class StateSpace<N extends AnyNode> {
  readonly states: StateStore
  readonly #setup: SearchSetup<N>
  readonly #layout: StateLayout
  readonly #steps: StepTable<N>
  readonly #lists: MoveLists<N>
  readonly #enabled: EnabledMoves<N>
  readonly #successors: Successors<N>

  // The state being expanded, and what receives its transitions: a visitor, or else a queue.
  #state = 0
  readonly #vector: Int32Array
  #visitor: Visitor | undefined = undefined
  #queue: SleepQueue | undefined = undefined
  /** The flags of all its moves so far. */
  #flags = 0

  // The move being taken.
  #slot = 0
  #move = 0
  /** The offset of the selected moves that come after it. */
  #later = 0

  /** @param states stores the states. Default: a table that keeps all of them */
  constructor(setup: SearchSetup<N>, states: StateStore = new StateTable(layoutOf(setup).length)) {
    this.states = states
    this.#setup = setup
    this.#layout = layoutOf(setup)
    const guards = new Guards(setup)
    const ownEvents = new BoundedEvents(setup)
    this.#steps = new StepTable(setup)
    this.#lists = new MoveLists(setup, this.#steps, guards, ownEvents)
    this.#enabled = new EnabledMoves(setup, this.#steps, this.#lists, guards, ownEvents)
    this.#successors = new Successors(setup, states.vectors, this.#steps, this.#lists, guards)
    this.#vector = new Int32Array(this.#layout.length + setup.nodes.length)
  }

  /** The size in bytes of the actor states and their moves. */
  get bytes(): number {
    const { actors, inboxes } = this.#setup
    return actors.reduce((sum, one) => sum + one.bytes, inboxes.bytes + this.#lists.bytes)
  }

  /** Adds the initial state. While it is built, random draws return their first value. */
  begin(visitor: Visitor): void {
    const first = initialStateOf(this.#setup)
    if ('thrown' in first) return visitor.threw(first.thrown, first.node)
    const vector = vectorOf(this.#setup, first)
    this.#setup.symmetry?.begin(vector)
    visitor.reached(this.intern(vector), true)
  }

  /** Frees the actor states that no stored state has. The others get new ids, so the store must not hash its vectors. */
  freeUnusedActors(): void {
    const { actors, inboxes } = this.#setup
    const { vectors, count } = this.states
    const states = Array.from({ length: count }, (_, state) => ({
      vector: this.vector(state),
      locals: actors.map((_, slot) => this.local(state, slot)),
      envelopes: actors.map((one, slot) => one.envelopesOf(vectors.get(state, slot))),
    }))
    for (const table of [inboxes, ...actors, this.#lists]) table.clear()
    vectors.length = 0
    for (const { vector, locals, envelopes } of states) {
      for (const [slot, one] of actors.entries())
        vector[slot] = one.intern(
          locals[slot] as number,
          inboxes.intern(envelopes[slot] as Int32Array),
        )
      vectors.push(vector)
    }
  }

  /** The id of the state with this vector, which is added if it is new. */
  intern(vector: Int32Array): number {
    this.states.vectors.push(vector)
    return this.states.enter()
  }

  vector(state: number): Int32Array {
    return this.states.vectors.vectorAt(state)
  }

  /** The local state in `slot` of a global state. */
  local(state: number, slot: number): number {
    return (this.#setup.actors[slot] as ActorStates).localOf(this.states.vectors.get(state, slot))
  }

  /** The id of a state's history; 0 if there is no history variable. */
  history(state: number): number {
    return this.#setup.histories ? this.states.vectors.get(state, this.#layout.historyWord) : 0
  }

  /** @internal How much of a bound a state has used; 0 if the state does not count that. */
  used(state: number, { word }: Budget): number {
    return word === undefined ? 0 : this.states.vectors.get(state, this.#layout.budgetWords + word)
  }

  /** The ids of the envelopes in flight in a state, sorted by link. */
  inFlight(state: number): readonly number[] {
    return inFlightIn(this.#setup, this.vector(state))
  }

  /**
   * Reports every transition from a state to the visitor. Returns whether any was a delivery or a sync.
   * @param only if given, takes only the events of the node in this slot and of messages to it
   */
  expand(state: number, visitor: Visitor, sleepSet = emptySleepSet, only = allSlots): boolean {
    this.#visitor = visitor
    return (this.#expand(state, sleepSet, only) & makesProgress) !== 0
  }

  /**
   * Appends the successors of a state to the candidates of the store, without looking them up. Returns the flags of
   * the state's moves.
   */
  expandInto(state: number, queue: SleepQueue, sleepSet: SleepSet): number {
    this.#visitor = undefined
    this.#queue = queue
    return this.#expand(state, sleepSet, allSlots)
  }

  /** @internal Reports the transitions in which a node that is up gets a request, whatever the world allows. */
  request(state: number, visitor: Visitor, slot: number, event: LocalEvent): void {
    this.#visitor = visitor
    this.#state = state
    this.states.vectors.read(state, this.#vector)
    this.#takeAll(slot, this.#lists.ofRequest(slot, this.#localIn(slot), event))
  }

  /** The number of transitions that the sleep set has left out of the last expansion. */
  get skipped(): number {
    return this.#enabled.skipped
  }

  /** For a depth-first search: the sleep set of the state being reported to the visitor. */
  sleepSetBySlot(): SleepSet {
    const { sleepSet } = this.#successors
    return { ...sleepSet, awakeSlots: sleepSet.awakeSlots | (-1 << this.#slot) }
  }

  /** The transition being reported to the visitor. */
  step(): Step {
    const [slot, event] = this.localStep()
    if (typeof event !== 'string')
      return stepView(this.#setup, slot, event, this.#outcome()?.drawn ?? [])
    const { words } = this.#lists
    const isWithSender = ((words[this.#move + flagsWord] as number) & losesWithSender) !== 0
    const envelope = argumentOf(words[this.#move + eventWord] as LocalEvent)
    return linkFaultView(this.#setup, isWithSender ? 'lose with sender' : event, envelope)
  }

  /** The same as a slot and its event. It is cheaper than `step`. */
  localStep(): readonly [slot: number, event: LocalEvent | 'lose' | 'duplicate'] {
    const { words } = this.#lists
    const flags = words[this.#move + flagsWord] as number
    if (flags & (loses | losesWithSender)) return [this.#slot, 'lose']
    return [
      this.#slot,
      flags & duplicates ? 'duplicate' : (words[this.#move + eventWord] as number),
    ]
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
    const step = this.#lists.words[this.#move + stepWord] as number
    const { words, outcomes } = this.#steps
    return step < 0 ? undefined : outcomes[words[step + outcomeWord] as number]
  }

  #expand(state: number, sleepSet: SleepSet, only: number): number {
    const { nodes, byzantine, clients } = this.#setup
    const enabled = this.#enabled
    const first = only === allSlots ? 0 : only
    const stop = only === allSlots ? nodes.length : only + 1
    if (this.#lists.length > listWords + listWordsPerState * this.states.count) {
      this.#lists.clear()
      this.#setup.inboxes.forgetArrivals()
    }
    this.#state = state
    this.states.vectors.read(state, this.#vector)
    enabled.select(this.#vector, first, stop, sleepSet)
    this.#flags = enabled.skippedFlags
    if (byzantine.anyHearsAtOnce && this.#deliverToByzantine()) return this.#flags
    const { selected, end } = enabled
    let unsent = clients
    this.#later = 0
    for (let at = 0; at < end; at += selectedWords) {
      if (unsent && (selected[at] as number) > requestRank) {
        this.#sendRequests(unsent, first, stop)
        unsent = undefined
      }
      this.#later = at + selectedWords
      this.#take(selected[at + 1] as number, selected[at + 2] as number)
    }
    if (unsent) this.#sendRequests(unsent, first, stop)
    return this.#flags
  }

  /** Delivers one message to a Byzantine node that receives `at once`. Skips messages that it ignores. */
  #deliverToByzantine(): boolean {
    const { nodes, byzantine } = this.#setup
    const { selected, end } = this.#enabled
    for (
      let at = 0;
      at < end && (selected[at] as number) < firstInternalRank;
      at += selectedWords
    ) {
      if (this.#flags & makesProgress && selected[at] !== selected[at - selectedWords]) break
      const slot = selected[at + 1] as number
      const node = nodes[slot] as ExploredNode<N>
      if (byzantine.hearsAtOnce(node.self) && node.isUp(this.#localIn(slot)))
        this.#take(slot, selected[at + 2] as number)
    }
    return (this.#flags & makesProgress) !== 0
  }

  #sendRequests(clients: ExploredClients, first: number, stop: number): void {
    const { nodes, world } = this.#setup
    const history = this.#vector[this.#layout.historyWord] as number
    for (const { event, node: wanted } of clients.enabled(history)) {
      for (let slot = first; slot < stop; slot += 1) {
        const node = nodes[slot] as ExploredNode<N>
        const isAsked =
          wanted === undefined ? world.serves(node.self, argumentOf(event)) : wanted === node.self
        if (isAsked && node.isUp(this.#localIn(slot)))
          this.#takeAll(slot, this.#lists.ofRequest(slot, this.#localIn(slot), event))
      }
    }
  }

  #localIn(slot: number): number {
    return (this.#setup.actors[slot] as ActorStates).localOf(this.#vector[slot] as number)
  }

  #takeAll(slot: number, list: number): void {
    const end = this.#lists.words[list + endWord] as number
    for (let move = list + headerWords; move < end; move += moveWords) this.#take(slot, move)
  }

  #take(slot: number, move: number): void {
    const flags = this.#lists.words[move + flagsWord] as number
    if (flags & isUnknown)
      return this.#takeAll(slot, this.#lists.resolve(slot, this.#vector[slot] as number, move))
    this.#flags |= flags
    this.#slot = slot
    this.#move = move
    if (flags & throws) return this.#reportThrown()
    const successors = this.#successors
    successors.append(this.#state, this.#vector, slot, move)
    if (this.#visitor) this.#visitor.reached(this.states.enter(), this.states.added)
    else this.#queue?.add(successors.sleepSet, this.#enabled.ranksFrom(this.#later))
  }

  #reportThrown(): void {
    const { self } = this.#setup.nodes[this.#slot] as ExploredNode<N>
    this.#visitor?.threw(this.#outcome()?.thrown as string, self)
  }
}
