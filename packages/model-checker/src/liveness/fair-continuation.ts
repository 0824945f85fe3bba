import { Random } from '@quorate/protocol-api'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { SearchSetup } from '../setup/search-setup.ts'
import { VectorTable } from '../tables/vector-table.ts'
import {
  type ClientBehaviour,
  type ContinuedStep,
  FairRun,
  type Situation,
  type Turn,
  turnsOf,
} from './fair-run.ts'
import type { VisibleState } from './goal-conditions.ts'

/** A run that has neither reached the goal nor repeated a state after this many steps decides nothing. */
export const defaultMaxSteps = 10_000

/** The step limit is shared among this many runs with random turns. */
const randomRuns = 10

/** The outcome of continuing a run from a state without further faults and without bounds. */
export interface Continuation {
  /** Whether the goal was reached. `endless`: the run entered a cycle. `long`: it hit the step limit. */
  readonly kind: 'reached' | 'endless' | 'long' | 'threw'
  readonly steps: number
  /** The error that the protocol threw. */
  readonly thrown?: string
}

/** The steps of a run, and the index at which they begin to repeat; undefined if the run comes to a halt. */
export interface LoopingSteps {
  readonly steps: readonly ContinuedStep[]
  readonly lasso: number | undefined
}

/**
 * Fair runs from a given state, beyond the bounds of the search. When nothing is in flight, one timer fires or one
 * client retries at one node. Random draws return their first value.
 *
 * Those turns come in round-robin order, which can keep nodes in different views for ever. Timeouts that grow would
 * prevent that, but the model checker ignores delays. So if that run hits the step limit, others take the turns in
 * random order.
 */
export class FairContinuation<N extends AnyNode> {
  readonly #setup: SearchSetup<N>
  readonly #isGoal: (state: VisibleState) => boolean
  readonly #maxSteps: number
  readonly #turns: readonly Turn[]
  /** Interns the quiescent states, in which nothing is in flight. */
  readonly #quiescent = new VectorTable()
  /** By quiescent state id: the number of steps from there to the goal. */
  readonly #distances: (number | undefined)[] = []
  #isRoundRobinFirst = true

  constructor(setup: SearchSetup<N>, isGoal: (state: VisibleState) => boolean, maxSteps: number) {
    this.#setup = setup
    this.#isGoal = isGoal
    this.#maxSteps = maxSteps
    this.#turns = turnsOf(setup)
  }

  /** Reports the round-robin run, unless it is too long and a random one reaches the goal. */
  from(start: Situation): Continuation {
    const roundRobin = () => this.#roundRobin(new FairRun(this.#setup, start))
    const first = this.#isRoundRobinFirst ? roundRobin() : undefined
    if (first && first.kind !== 'long') return first
    for (let seed = 1; seed <= randomRuns; seed += 1) {
      const steps = this.#randomRun(new FairRun(this.#setup, start), new Random(seed))
      if (steps === undefined) continue
      // Round robin probably fails from other states too, and takes long to do so.
      this.#isRoundRobinFirst = false
      return { kind: 'reached', steps }
    }
    return first ?? roundRobin()
  }

  /** The steps of the round-robin run, without timeouts and retries that change nothing, and how it ends. */
  stepsFrom(
    start: Situation,
    clients?: ClientBehaviour,
  ): LoopingSteps & Pick<Continuation, 'kind'> {
    const steps: ContinuedStep[] = []
    const lengths = new Map<number, number>()
    const run = new FairRun(this.#setup, start, clients)
    run.onStep = (step) => steps.push(step)
    let lasso: number | undefined
    const { kind } = this.#roundRobin(run, (id) => {
      lasso = lengths.get(id)
      lengths.set(id, steps.length)
    })
    return { kind, steps, lasso: lasso === steps.length ? undefined : lasso }
  }

  #roundRobin(run: FairRun<N>, onQuiescent?: (id: number) => void): Continuation {
    /** By quiescent state id: the step at which this run reached it. */
    const passed = new Map<number, number>()
    let nextTurn = 0
    for (let steps = 0; steps <= this.#maxSteps; steps += 1) {
      if (this.#isGoal(run)) return this.#reached(passed, steps)
      if (!run.bringAbout()) {
        const id = this.#quiescentId(run, nextTurn)
        onQuiescent?.(id)
        const distance = this.#distances[id]
        if (distance !== undefined) return this.#reached(passed, steps + distance)
        if (passed.has(id)) return { kind: 'endless', steps }
        passed.set(id, steps)
        nextTurn = this.#takeTurn(run, nextTurn)
      }
      if (run.thrown !== undefined) return { kind: 'threw', steps, thrown: run.thrown }
    }
    return { kind: 'long', steps: this.#maxSteps }
  }

  /** @returns the number of steps to the goal, if it was reached */
  #randomRun(run: FairRun<N>, random: Random): number | undefined {
    for (let steps = 0; steps < this.#maxSteps / randomRuns; steps += 1) {
      if (this.#isGoal(run)) return steps
      if (!run.bringAbout()) this.#takeTurn(run, Math.floor(random.next() * this.#turns.length))
      if (run.thrown !== undefined) return undefined
    }
    return undefined
  }

  #reached(passed: ReadonlyMap<number, number>, steps: number): Continuation {
    for (const [id, at] of passed) this.#distances[id] = steps - at
    return { kind: 'reached', steps }
  }

  /** Takes the first enabled turn from this index on. Returns the index after it. */
  #takeTurn(run: FairRun<N>, first: number): number {
    const count = this.#turns.length
    for (let passed = 0; passed < count; passed += 1) {
      const turn = this.#turns[(first + passed) % count] as Turn
      if (!run.isEnabled(turn)) continue
      run.take(turn)
      return (first + passed + 1) % count
    }
    return first
  }

  /** Interns a quiescent state, with everything that determines the rest of the run. */
  #quiescentId({ locals, history }: FairRun<N>, nextTurn: number): number {
    const words = this.#quiescent.reserve(locals.length + 2)
    words.set(locals, this.#quiescent.end)
    words[this.#quiescent.end + locals.length] = nextTurn
    words[this.#quiescent.end + locals.length + 1] = this.#setup.specification ? history : 0
    return this.#quiescent.enter(locals.length + 2)
  }
}
