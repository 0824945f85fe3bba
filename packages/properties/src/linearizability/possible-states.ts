import type { History, Operation } from '../history.ts'
import { type Predecessors, predecessorsOf, type SequentialClients } from './client-order.ts'
import { impossible, type Specification } from './model.ts'
import { RemainingOperations } from './remaining-operations.ts'
import { never, type Timeline, timelineOf } from './timeline.ts'
import { TupleNumbers } from './tuple-numbers.ts'

/** The limit on configurations visited for an explanation: this many, plus some for each operation. */
const fewConfigurations = 20_000
const configurationsPerOperation = 2

/** Whether the remaining operations of a configuration can be linearized. */
const completions = { none: 0, some: 1 } as const

export interface PossibleStates {
  /** The states in which the object may have been, formatted for display. */
  readonly states: readonly string[]
  /** Those in which the operation itself is legal, but some other operation then is not. */
  readonly deadEnds: readonly string[]
}

/**
 * The states that an object may have had during one operation, over every linearization of all the others.
 * `operations` are sorted by call. Undefined if there are too many.
 */
export function possibleStates(
  operations: History<unknown, unknown>,
  specification: Specification,
  question: number,
  sequential?: SequentialClients,
): PossibleStates | undefined {
  const found = new Walk(operations, specification, question, sequential).run()
  if (found === undefined) return undefined
  const states = [...found].sort((a, b) => a - b)
  const deadEnds = states.filter((state) => specification.step(state, question) !== impossible)
  const described = (state: number) => specification.describe(state)
  return { states: states.map(described), deadEnds: deadEnds.map(described) }
}

/**
 * Enumerates every linearization depth-first, visiting each configuration once. Read-only operations are
 * linearized as soon as they are legal, which hides no state.
 *
 * As in the search, a pending operation must affect the next one. Otherwise the linearization without it passes
 * through the same states but one. That state is lost only if the queried operation may take effect in it and
 * the linearization is not complete yet, so the rule is not applied there.
 */
class Walk {
  private readonly specification: Specification
  private readonly remaining: RemainingOperations
  private readonly operations: History<unknown, unknown>
  private readonly timeline: Timeline
  private readonly question: number
  private readonly predecessors: Predecessors | undefined
  /** The number of linearized operations that must come after the queried one. */
  private successorsTaken = 0
  private readonly askedFrom: number
  private readonly maxConfigurations: number
  /**
   * The earliest remaining return, the state, the state to differ from, and a bit for each operation in
   * progress.
   */
  private readonly visited: TupleNumbers
  private readonly completion: number[] = []
  /** By configuration: its state, or -1 if the queried operation may not come next in it. */
  private readonly stateAtQuestion: number[] = []
  private state: number
  private current = -1
  /** The linearized operations, each with the state and configuration before it; -1 for a forced one. */
  private readonly taken: { operation: number; before: number; configuration: number }[] = []

  constructor(
    operations: History<unknown, unknown>,
    specification: Specification,
    question: number,
    sequential: SequentialClients | undefined,
  ) {
    const included = operations.map(
      (operation, index) =>
        index !== question && (operation.return !== undefined || !specification.isPure(index)),
    )
    this.predecessors = predecessorsOf(operations, sequential)
    this.operations = operations
    this.specification = specification
    this.question = question
    // The queried operation is left out, so its successor inherits its predecessor.
    const before = this.predecessors?.[question] ?? -1
    const others = this.predecessors?.map((other) => (other === question ? before : other))
    this.timeline = timelineOf(operations, included, others)
    this.remaining = new RemainingOperations(this.timeline)
    this.askedFrom = (operations[question] as Operation<unknown, unknown>).call
    this.maxConfigurations = fewConfigurations + configurationsPerOperation * operations.length
    this.visited = new TupleNumbers(3 + Math.ceil(this.timeline.lanes / 32))
    this.state = specification.initial
    // `beginSearch` takes all operations into account. Without the queried one, that is right only if it
    // is read-only.
    if (specification.isPure(question)) specification.beginSearch?.(operations, 'states')
    // The needs of the queried operation must not rule out any state here.
    specification.take(question)
  }

  /** The states during the queried operation; undefined if there are too many configurations. */
  run(): ReadonlySet<number> | undefined {
    let candidate = this.enter(impossible)
    for (;;) {
      if (this.visited.size > this.maxConfigurations) return undefined
      if (this.remaining.mayBeNext(candidate)) {
        const next = this.specification.step(this.state, candidate)
        if (next === impossible || this.isNeedless(candidate, next)) {
          candidate = this.remaining.callAfter(candidate)
          continue
        }
        const without = this.timeline.returnAt[candidate] === never ? this.state : impossible
        this.take(candidate, next, this.current)
        candidate = this.enter(without)
        continue
      }
      const last = this.goBack()
      if (last === -1) break
      candidate = this.remaining.callAfter(last)
    }
    const completable = this.stateAtQuestion.filter(
      (_, n) => this.completion[n] === completions.some,
    )
    return new Set(completable.filter((state) => state !== -1))
  }

  /**
   * Enters a configuration. Returns the first candidate in it, or the end if it is known.
   * @param without the state before the last operation if that is pending, otherwise `impossible`
   */
  private enter(without: number): number {
    const { length } = this.taken
    this.takePure()
    const first = this.remaining.firstReturn
    const isComplete = first === this.remaining.end
    const isAsked =
      (isComplete || this.askedFrom <= (this.operations[first]?.return as number)) &&
      this.successorsTaken === 0 &&
      !this.remaining.isBlocked(this.question)
    const mustDiffer = this.taken.length === length && (isComplete || !isAsked)
    const { size, next } = this.visited
    next[0] = first
    next[1] = this.state
    next[2] = mustDiffer ? without : impossible
    this.current = this.visited.numberOfNext()
    if (this.current < size) return this.remaining.end
    this.completion.push(isComplete ? completions.some : completions.none)
    this.stateAtQuestion.push(isAsked ? this.state : -1)
    return this.remaining.firstCall
  }

  /** Whether no state is lost if `operation`, which leads to `next`, is not tried here. */
  private isNeedless(operation: number, next: number): boolean {
    if (next === this.state && this.timeline.returnAt[operation] === never) return true
    const without = this.visited.word(this.current, 2)
    if (without !== impossible && this.specification.step(without, operation) === next) return true
    return next !== this.state && this.specification.isDeadEnd(this.state, operation)
  }

  private takePure(): void {
    const { remaining, specification } = this
    for (let n = remaining.firstCall; remaining.mayBeNext(n); n = remaining.callAfter(n)) {
      if (specification.isPure(n) && specification.step(this.state, n) !== impossible)
        this.take(n, this.state, -1)
    }
  }

  private take(operation: number, next: number, configuration: number): void {
    this.taken.push({ operation, before: this.state, configuration })
    this.state = next
    this.remaining.takeOut(operation)
    if (this.predecessors?.[operation] === this.question) this.successorsTaken++
    this.specification.take(operation)
    this.turnBit(operation)
  }

  /** Backtracks to the previous configuration. Returns the operation that was linearized in it, or -1. */
  private goBack(): number {
    for (let last = this.taken.pop(); last !== undefined; last = this.taken.pop()) {
      const { operation, before, configuration } = last
      this.state = before
      this.remaining.putBack(operation)
      if (this.predecessors?.[operation] === this.question) this.successorsTaken--
      this.specification.putBack(operation)
      this.turnBit(operation)
      if (configuration === -1) continue
      if (this.completion[this.current] === completions.some)
        this.completion[configuration] = completions.some
      this.current = configuration
      return operation
    }
    return -1
  }

  private turnBit(operation: number): void {
    const lane = this.timeline.lane[operation] as number
    const word = 3 + (lane >>> 5)
    this.visited.next[word] = (this.visited.next[word] as number) ^ (1 << (lane & 31))
  }
}

/**
 * The states, formatted for display, that an object passes through in one linearization, from the call of the
 * queried operation on.
 */
export function statesInOrder(
  operations: History<unknown, unknown>,
  specification: Specification,
  order: readonly number[],
  question: number,
  sequential?: SequentialClients,
): readonly string[] {
  const before = predecessorsOf(operations, sequential)?.[question]
  const { call } = operations[question] as Operation<unknown, unknown>
  const last = order.findLastIndex(
    (number) =>
      number === before || (operations[number]?.return ?? Number.POSITIVE_INFINITY) < call,
  )
  let state = specification.initial
  const states = new Set<number>()
  for (const [index, number] of order.entries()) {
    if (index > last) states.add(state)
    // It may be in the order itself, as a pending operation.
    if (number === question) break
    state = specification.step(state, number)
  }
  states.add(state)
  return [...states].map((number) => specification.describe(number))
}
