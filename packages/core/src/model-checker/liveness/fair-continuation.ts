import { addAll } from '../../model/index.ts'
import type { AnyNode } from '../../model/machine.ts'
import type { ExploredNode } from '../node/explored-node.ts'
import {
  deliver,
  kindOf,
  type LocalEvent,
  localEvent,
  mine,
  propose,
  restart,
  sync,
  timeout,
} from '../node/local-event.ts'
import { none } from '../node/local-state.ts'
import type { Setting } from '../setup/setting.ts'
import type { StateSpace } from '../states/state-space.ts'
import { VectorTable } from '../tables/vector-table.ts'

/** The outcome of continuing a run from a state without further faults and without bounds. */
export interface Continuation {
  /** Whether the goal was reached. `endless`: the run entered a cycle. `long`: it hit the step limit. */
  readonly kind: 'reached' | 'endless' | 'long' | 'threw'
  readonly steps: number
  /** The error that the protocol threw. */
  readonly thrown?: string
}

/** An event that is scheduled round-robin when nothing is in flight: a timer, a block, or a client retry. */
interface Turn {
  readonly slot: number
  readonly event: LocalEvent
}

/**
 * One fair run from a given state, beyond the bounds of the search. Crashed nodes restart, unless crashes are
 * permanent. Messages are delivered in FIFO order, and disks sync. When nothing is in flight, one timer fires
 * or one client retries at one node, in round-robin order. Random draws return their first value.
 */
export class FairContinuation<N extends AnyNode> {
  readonly #setting: Setting<N>
  readonly #space: StateSpace<N>
  readonly #isGoal: (fields: (slot: number) => number) => boolean
  readonly #maxSteps: number
  readonly #turns: readonly Turn[]
  /** Interns the quiescent states, in which nothing is in flight. */
  readonly #quiescent = new VectorTable()
  /** By quiescent state id: the number of steps from there to the goal. */
  readonly #distances: (number | undefined)[] = []

  #locals: number[] = []
  #queue: number[] = []
  #nextTurn = 0
  #thrown: string | undefined = undefined

  constructor(
    setting: Setting<N>,
    space: StateSpace<N>,
    isGoal: (fields: (slot: number) => number) => boolean,
    maxSteps: number,
  ) {
    this.#setting = setting
    this.#space = space
    this.#isGoal = isGoal
    this.#maxSteps = maxSteps
    this.#turns = turnsOf(setting)
  }

  from(state: number): Continuation {
    const { nodes } = this.#setting
    this.#locals = nodes.map((_, slot) => this.#space.local(state, slot))
    this.#queue = [...this.#space.inFlight(state)]
    this.#nextTurn = 0
    this.#thrown = undefined
    /** By quiescent state id: the step at which this run reached it. */
    const passed = new Map<number, number>()
    for (let steps = 0; steps <= this.#maxSteps; steps += 1) {
      if (this.#isGoal((slot) => this.#fieldsOf(slot))) return this.#reached(passed, steps)
      if (!this.#bringAbout()) {
        const id = this.#quiescentId()
        const distance = this.#distances[id]
        if (distance !== undefined) return this.#reached(passed, steps + distance)
        if (passed.has(id)) return { kind: 'endless', steps }
        passed.set(id, steps)
        this.#takeTurn()
      }
      if (this.#thrown !== undefined) return { kind: 'threw', steps, thrown: this.#thrown }
    }
    return { kind: 'long', steps: this.#maxSteps }
  }

  #reached(passed: ReadonlyMap<number, number>, steps: number): Continuation {
    for (const [id, at] of passed) this.#distances[id] = steps - at
    return { kind: 'reached', steps }
  }

  #fieldsOf(slot: number): number {
    return this.#node(slot).fieldsOf(this.#locals[slot] as number)
  }

  /** Performs the next delivery, sync or restart. Returns false if there is none. */
  #bringAbout(): boolean {
    return this.#restartOne() || this.#deliverNext() || this.#syncOne()
  }

  #restartOne(): boolean {
    if (this.#setting.bounds.restarts === 0) return false
    const slot = this.#locals.findIndex((local, at) => !this.#node(at).isUp(local))
    if (slot < 0) return false
    this.#step(slot, localEvent(restart, 0))
    return true
  }

  #deliverNext(): boolean {
    const envelope = this.#queue.shift()
    if (envelope === undefined) return false
    const { world, twins } = this.#setting
    const slot = twins.slotFor(world.envelopes.to(envelope), world.envelopes.from(envelope))
    if (this.#isUp(slot)) this.#step(slot, localEvent(deliver, envelope))
    return true
  }

  #syncOne(): boolean {
    const event = localEvent(sync, 0)
    const slot = this.#locals.findIndex((_, at) => this.#canHappen(at, event))
    if (slot < 0) return false
    this.#step(slot, event)
    return true
  }

  #takeTurn(): void {
    const count = this.#turns.length
    for (let passed = 0; passed < count; passed += 1) {
      const { slot, event } = this.#turns[(this.#nextTurn + passed) % count] as Turn
      const canHappen =
        kindOf(event) === 'propose' ? this.#isUp(slot) : this.#canHappen(slot, event)
      if (!canHappen) continue
      this.#nextTurn = (this.#nextTurn + passed + 1) % count
      this.#step(slot, event)
      return
    }
  }

  #step(slot: number, event: LocalEvent): void {
    const [outcome] = this.#node(slot).step(this.#locals[slot] as number, event)
    if (!outcome) throw new Error('a step without an outcome')
    this.#thrown = outcome.thrown
    this.#locals[slot] = outcome.next
    addAll(this.#queue, outcome.sent)
  }

  #canHappen(slot: number, event: LocalEvent): boolean {
    return this.#node(slot)
      .ownEvents(this.#locals[slot] as number)
      .includes(event)
  }

  #isUp(slot: number): boolean {
    return this.#fieldsOf(slot) !== none
  }

  #node(slot: number): ExploredNode<N> {
    return this.#setting.nodes[slot] as ExploredNode<N>
  }

  /** Interns the current quiescent state, with everything that determines the rest of the run. */
  #quiescentId(): number {
    const { length } = this.#locals
    const words = this.#quiescent.reserve(length + 1)
    words.set(this.#locals, this.#quiescent.end)
    words[this.#quiescent.end + length] = this.#nextTurn
    return this.#quiescent.enter(length + 1)
  }
}

function turnsOf<N extends AnyNode>({ nodes, world, commands }: Setting<N>): Turn[] {
  const turns: Turn[] = []
  for (let slot = 0; slot < nodes.length; slot += 1) {
    for (let timer = 0; timer < world.timers.length; timer += 1) {
      turns.push({ slot, event: localEvent(timeout, timer) })
    }
    turns.push({ slot, event: localEvent(mine, 0) })
  }
  for (let command = 0; command < commands.length; command += 1) {
    for (let slot = 0; slot < nodes.length; slot += 1) {
      turns.push({ slot, event: localEvent(propose, command) })
    }
  }
  return turns
}
