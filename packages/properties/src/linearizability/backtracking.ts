import type { History } from '../history.ts'
import { equivalenceClassOf, impossible, type Specification } from './model.ts'
import { RemainingOperations } from './remaining-operations.ts'
import { never, type Timeline } from './timeline.ts'
import {
  type Memory,
  type VisitedConfigurations,
  visitedConfigurations,
} from './visited-configurations.ts'

export type SearchOutcome =
  /** `order` is a linearization: all completed operations and some pending ones, in sequence. */
  | { readonly kind: 'found'; readonly configurations: number; readonly order: readonly number[] }
  /** No linearization exists. `contradictedBy` is a hint for the time of the violation. */
  | { readonly kind: 'none'; readonly configurations: number; readonly contradictedBy: number }
  /** The search exceeded its limits. */
  | { readonly kind: 'limit'; readonly configurations: number; readonly limit: 'states' | 'bytes' }

/** The resource limits of a search. */
export interface SearchLimits {
  readonly maxStates: number
  /** Bytes for the visited configurations and the states. */
  readonly maxBytes: number
  /** The number of hash bits kept per configuration. Default: 64. With fewer, more linearizations are missed. */
  readonly hashBits?: number | undefined
}

/** Steps between two measurements of the states' memory. */
const stepsPerCount = 256

/** The value of `stateWithout` when there is no state to compare with. */
const none = -1

/** One backtracking search for a linearization. `searchOrder` explains its rules. */
export class Backtracking {
  private readonly operations: History<unknown, unknown>
  private readonly specification: Specification
  private readonly goesBack: boolean
  private readonly timeline: Timeline
  private readonly remaining: RemainingOperations
  private readonly pure: Uint8Array
  private state: number
  /**
   * The state as it would be without the last linearized operation, if that one is pending and has had no
   * visible effect yet. Then only an operation that it affects may come next. This is not part of a
   * configuration: the operations skipped here are tried in the branch that omits the pending one.
   */
  private stateWithout = none

  /**
   * The linearized operations, the states before them, and whether each was forced (has no alternative to
   * try).
   */
  private readonly order: Int32Array
  private readonly stateBefore: Int32Array
  private readonly forced: Uint8Array
  /** By stack depth: how many unobserved writes were linearized just before the operation. */
  private readonly unseenBefore: Int32Array
  /** `stateWithout` by stack depth. */
  private readonly withoutAt: Int32Array
  private taken = 0
  /** The search's high-water mark: the latest return that was ever the earliest remaining one. */
  private lastReturn: number

  /** A configuration is the earliest remaining return, the state, and one bit per lane. */
  private readonly visited: VisitedConfigurations
  private readonly bits: Int32Array
  /** By operation: its equivalence class, or -1 if it is equivalent to no other. */
  private readonly equivalenceClass: Int32Array
  /** Whether an operation is the predecessor of another. */
  private readonly hasSuccessor: Uint8Array
  private readonly limits: SearchLimits
  /** The operation to be tried next. */
  private candidate: number

  constructor(
    operations: History<unknown, unknown>,
    timeline: Timeline,
    specification: Specification,
    limits: SearchLimits,
    memory: Memory,
    way: 'straight on' | 'back and forth',
  ) {
    this.operations = operations
    this.limits = limits
    this.goesBack = way === 'back and forth'
    const count = timeline.lane.length
    this.specification = specification
    this.timeline = timeline
    this.remaining = new RemainingOperations(timeline)
    this.pure = new Uint8Array(count)
    for (let operation = 0; operation < count; operation++) {
      this.pure[operation] = specification.isPure(operation) ? 1 : 0
    }
    this.state = specification.initial
    this.order = new Int32Array(count)
    this.stateBefore = new Int32Array(count)
    this.forced = new Uint8Array(count)
    this.unseenBefore = new Int32Array(count)
    this.withoutAt = new Int32Array(count + 1).fill(none)
    this.visited = visitedConfigurations(
      memory,
      2 + Math.ceil(timeline.lanes / 32),
      limits.hashBits,
    )
    this.bits = this.visited.next.subarray(2)
    this.equivalenceClass = this.goesBack
      ? equivalenceClasses(timeline, specification)
      : new Int32Array()
    this.hasSuccessor = new Uint8Array(count)
    for (const before of timeline.predecessors ?? []) {
      if (before !== -1) this.hasSuccessor[before] = 1
    }
    this.takePure()
    this.lastReturn = this.remaining.firstReturn
    this.candidate = this.remaining.firstCall
  }

  get configurations(): number {
    return this.visited.size
  }

  /**
   * Searches for up to `steps` more steps. A greedy search ends at its first dead end. Returns the outcome,
   * or undefined if there is none yet.
   */
  advance(steps: number): SearchOutcome | undefined {
    const { remaining, visited, limits, specification } = this
    let { candidate } = this
    let bytesLeft = 0
    for (let step = 0; remaining.firstReturn !== remaining.end; step++) {
      // A step adds at most one state, so an occasional measurement is enough.
      if (step % stepsPerCount === 0) bytesLeft = limits.maxBytes - specification.bytes
      if (step === steps) {
        this.candidate = candidate
        return undefined
      }
      if (!remaining.mayBeNext(candidate)) {
        const last = this.goesBack ? this.goBack() : none
        if (last === none) return this.noOrder()
        candidate = remaining.callAfter(last)
        continue
      }
      const next = this.stateAfter(candidate)
      if (next === impossible) {
        candidate = remaining.callAfter(candidate)
        continue
      }
      if (visited.bytesForNext > bytesLeft) return this.limit('bytes')
      // An already visited configuration has no candidates, so the search backtracks.
      candidate = this.advanceTo(candidate, next) ? remaining.firstCall : remaining.end
      if (visited.size > limits.maxStates) return this.limit('states')
    }
    const order = [...this.order.subarray(0, this.taken)]
    return { kind: 'found', configurations: visited.size, order }
  }

  /** No linearization got past this return. */
  private noOrder(): SearchOutcome {
    const contradictedBy = this.operations[this.lastReturn]?.return ?? Number.POSITIVE_INFINITY
    return { kind: 'none', configurations: this.configurations, contradictedBy }
  }

  private limit(limit: 'states' | 'bytes'): SearchOutcome {
    return { kind: 'limit', configurations: this.visited.size, limit }
  }

  /** The state after `candidate`, or `impossible` if it need not or cannot be next. */
  private stateAfter(candidate: number): number {
    const { specification, state, stateWithout } = this
    const next = specification.step(state, candidate)
    if (next === impossible) return impossible
    // A pending operation that does not change the state affects no other.
    const isPending = this.timeline.returnAt[candidate] === never
    if (isPending && next === state && !specification.overwrites(candidate)) return impossible
    const mayWait = candidate !== this.remaining.firstReturn && this.isUnseen(candidate)
    if (mayWait) return impossible
    if (stateWithout !== none && specification.step(stateWithout, candidate) === next) {
      return impossible
    }
    if (next !== state && specification.isDeadEnd(state, candidate)) return impossible
    return this.goesBack && this.hasLikeBefore(candidate) ? impossible : next
  }

  private isUnseen(operation: number): boolean {
    return this.hasSuccessor[operation] === 0 && this.specification.isUnseen(operation)
  }

  /** Whether an equivalent operation may be next, and should be linearized first. */
  private hasLikeBefore(candidate: number): boolean {
    const { remaining, equivalenceClass } = this
    const own = equivalenceClass[candidate] as number
    if (own === -1 || this.hasSuccessor[candidate] === 1) return false
    const { returnAt } = this.timeline
    const end = returnAt[candidate] as number
    let isAfter = false
    for (
      let operation = remaining.firstCall;
      remaining.mayBeNext(operation);
      operation = remaining.callAfter(operation)
    ) {
      if (operation === candidate) isAfter = true
      else if (equivalenceClass[operation] === own) {
        const other = returnAt[operation] as number
        if (other < end || (other === end && !isAfter)) return true
      }
    }
    return false
  }

  /** Linearizes `operation`, and then every read-only operation that is legal. Returns whether to continue. */
  private advanceTo(operation: number, next: number): boolean {
    const unseen = this.specification.overwrites(operation) ? this.takeUnseen(operation) : 0
    const before = this.state
    const isPending = this.timeline.returnAt[operation] === never
    this.unseenBefore[this.taken] = unseen
    this.take(operation, next, false)
    const anyPure = this.takePure()
    // Enabling a read-only operation counts as a visible effect.
    this.stateWithout = isPending && !anyPure ? before : none
    this.withoutAt[this.taken] = this.stateWithout
    return (this.stateWithout === none || this.makesDifference()) && this.isNew()
  }

  /** Linearizes all unobserved writes that may be next, except `operation`. Returns how many there were. */
  private takeUnseen(operation: number): number {
    const { remaining, taken, specification } = this
    for (
      let write = remaining.firstCall;
      remaining.mayBeNext(write);
      write = remaining.callAfter(write)
    ) {
      if (write === operation || !this.isUnseen(write)) continue
      this.take(write, specification.step(this.state, write), true)
    }
    return this.taken - taken
  }

  /** Linearizes all legal read-only operations, as forced moves. Returns whether there were any. */
  private takePure(): boolean {
    const { remaining, taken } = this
    // Linearizing one may enable others. They were called later, so the loop still reaches them.
    for (
      let operation = remaining.firstCall;
      remaining.mayBeNext(operation);
      operation = remaining.callAfter(operation)
    ) {
      if (this.pure[operation] === 0) continue
      if (this.specification.step(this.state, operation) === impossible) continue
      this.take(operation, this.state, true)
    }
    return this.taken > taken
  }

  /** Whether the last linearized operation, which is pending, affects any that may be next. */
  private makesDifference(): boolean {
    const { remaining, specification, state, stateWithout } = this
    for (
      let operation = remaining.firstCall;
      remaining.mayBeNext(operation);
      operation = remaining.callAfter(operation)
    ) {
      const next = specification.step(state, operation)
      if (next !== impossible && next !== specification.step(stateWithout, operation)) return true
    }
    return false
  }

  private take(operation: number, next: number, forced: boolean): void {
    this.order[this.taken] = operation
    this.stateBefore[this.taken] = this.state
    this.forced[this.taken] = forced ? 1 : 0
    this.taken++
    this.state = next
    this.remaining.takeOut(operation)
    if (this.goesBack) this.specification.take(operation)
    this.turnBit(operation)
  }

  /**
   * Backtracks: undoes the last unforced operation, with everything after it and the unobserved writes just
   * before it. Returns that operation, or `none`.
   */
  private goBack(): number {
    while (this.taken > 0) {
      const operation = this.putBack()
      if (this.forced[this.taken] === 1) continue
      for (let left = this.unseenBefore[this.taken] as number; left > 0; left--) this.putBack()
      this.stateWithout = this.withoutAt[this.taken] as number
      return operation
    }
    return none
  }

  private putBack(): number {
    const operation = this.order[--this.taken] as number
    this.state = this.stateBefore[this.taken] as number
    this.remaining.putBack(operation)
    this.specification.putBack(operation)
    this.turnBit(operation)
    return operation
  }

  /** Marks the current configuration as visited, and returns whether it was new. */
  private isNew(): boolean {
    const { next } = this.visited
    const { firstReturn } = this.remaining
    const { returnAt } = this.timeline
    if ((returnAt[firstReturn] as number) > (returnAt[this.lastReturn] as number)) {
      this.lastReturn = firstReturn
    }
    next[0] = firstReturn
    next[1] = this.state
    return this.visited.visitNext()
  }

  /**
   * Operations use a lane one after another, and each flips the lane's bit when it is linearized. Of those
   * called before the earliest remaining return, all but the last have returned, and so are linearized. The
   * bit therefore tells whether the last one is.
   */
  private turnBit(operation: number): void {
    const lane = this.timeline.lane[operation] as number
    const word = lane >>> 5
    this.bits[word] = (this.bits[word] as number) ^ (1 << (lane & 31))
  }
}

/** The equivalence class of each operation, or -1 if no other in the timeline shares it. */
function equivalenceClasses({ byCall, lane }: Timeline, specification: Specification): Int32Array {
  const equivalenceClass = new Int32Array(lane.length).fill(-1)
  const firsts = new Map<number, number>()
  for (const operation of byCall) {
    const own = equivalenceClassOf(specification, operation)
    const first = firsts.get(own)
    if (first === undefined) {
      firsts.set(own, operation)
    } else {
      equivalenceClass[first] = own
      equivalenceClass[operation] = own
    }
  }
  return equivalenceClass
}
