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
  /** What the protocol threw. */
  readonly thrown?: string
}

/** An event that is scheduled round-robin when nothing is in flight: a timer, a block, or a client retry. */
interface Turn {
  readonly place: number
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
  readonly #isGoal: (fields: (place: number) => number) => boolean
  readonly #maxSteps: number
  readonly #turns: readonly Turn[]
  /** Interns the quiescent states, in which nothing is in flight. */
  readonly #calm = new VectorTable()
  /** By quiescent state id: the number of steps from there to the goal. */
  readonly #distances: (number | undefined)[] = []

  #locals: number[] = []
  #queue: number[] = []
  #nextTurn = 0
  #thrown: string | undefined = undefined

  constructor(
    setting: Setting<N>,
    space: StateSpace<N>,
    isGoal: (fields: (place: number) => number) => boolean,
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
    this.#locals = nodes.map((_, place) => this.#space.local(state, place))
    this.#queue = [...this.#space.inFlight(state)]
    this.#nextTurn = 0
    this.#thrown = undefined
    /** By quiescent state id: the step at which this run reached it. */
    const passed = new Map<number, number>()
    for (let steps = 0; steps <= this.#maxSteps; steps += 1) {
      if (this.#isGoal((place) => this.#fieldsOf(place))) return this.#reached(passed, steps)
      if (!this.#bringAbout()) {
        const place = this.#calmPlace()
        const distance = this.#distances[place]
        if (distance !== undefined) return this.#reached(passed, steps + distance)
        if (passed.has(place)) return { kind: 'endless', steps }
        passed.set(place, steps)
        this.#takeTurn()
      }
      if (this.#thrown !== undefined) return { kind: 'threw', steps, thrown: this.#thrown }
    }
    return { kind: 'long', steps: this.#maxSteps }
  }

  #reached(passed: ReadonlyMap<number, number>, steps: number): Continuation {
    for (const [place, at] of passed) this.#distances[place] = steps - at
    return { kind: 'reached', steps }
  }

  #fieldsOf(place: number): number {
    return this.#node(place).fieldsOf(this.#locals[place] as number)
  }

  /** Performs the next delivery, sync or restart. Returns false if there is none. */
  #bringAbout(): boolean {
    return this.#restartOne() || this.#deliverNext() || this.#syncOne()
  }

  #restartOne(): boolean {
    if (this.#setting.bounds.restarts === 0) return false
    const place = this.#locals.findIndex((local, at) => !this.#node(at).isUp(local))
    if (place < 0) return false
    this.#step(place, localEvent(restart, 0))
    return true
  }

  #deliverNext(): boolean {
    const envelope = this.#queue.shift()
    if (envelope === undefined) return false
    const { world, twins } = this.#setting
    const place = twins.placeFor(world.envelopes.to(envelope), world.envelopes.from(envelope))
    if (this.#isUp(place)) this.#step(place, localEvent(deliver, envelope))
    return true
  }

  #syncOne(): boolean {
    const event = localEvent(sync, 0)
    const place = this.#locals.findIndex((_, at) => this.#canHappen(at, event))
    if (place < 0) return false
    this.#step(place, event)
    return true
  }

  #takeTurn(): void {
    const count = this.#turns.length
    for (let passed = 0; passed < count; passed += 1) {
      const { place, event } = this.#turns[(this.#nextTurn + passed) % count] as Turn
      const canHappen =
        kindOf(event) === 'propose' ? this.#isUp(place) : this.#canHappen(place, event)
      if (!canHappen) continue
      this.#nextTurn = (this.#nextTurn + passed + 1) % count
      this.#step(place, event)
      return
    }
  }

  #step(place: number, event: LocalEvent): void {
    const [outcome] = this.#node(place).step(this.#locals[place] as number, event)
    if (!outcome) throw new Error('a step without an outcome')
    this.#thrown = outcome.thrown
    this.#locals[place] = outcome.next
    addAll(this.#queue, outcome.sent)
  }

  #canHappen(place: number, event: LocalEvent): boolean {
    return this.#node(place)
      .ownEvents(this.#locals[place] as number)
      .includes(event)
  }

  #isUp(place: number): boolean {
    return this.#fieldsOf(place) !== none
  }

  #node(place: number): ExploredNode<N> {
    return this.#setting.nodes[place] as ExploredNode<N>
  }

  /** Interns the current quiescent state, with everything that determines the rest of the run. */
  #calmPlace(): number {
    const { length } = this.#locals
    const words = this.#calm.reserve(length + 1)
    words.set(this.#locals, this.#calm.end)
    words[this.#calm.end + length] = this.#nextTurn
    return this.#calm.enter(length + 1)
  }
}

function turnsOf<N extends AnyNode>({ nodes, world, commands }: Setting<N>): Turn[] {
  const turns: Turn[] = []
  for (let place = 0; place < nodes.length; place += 1) {
    for (let timer = 0; timer < world.timers.length; timer += 1) {
      turns.push({ place, event: localEvent(timeout, timer) })
    }
    turns.push({ place, event: localEvent(mine, 0) })
  }
  for (let command = 0; command < commands.length; command += 1) {
    for (let place = 0; place < nodes.length; place += 1) {
      turns.push({ place, event: localEvent(propose, command) })
    }
  }
  return turns
}
