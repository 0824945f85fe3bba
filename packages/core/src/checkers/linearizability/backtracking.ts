import type { History } from '../history.ts'
import { impossible, type Specification } from './model.ts'
import { PendingOperations } from './pending-operations.ts'
import { never, type Timeline } from './timeline.ts'
import {
  type Memory,
  type VisitedConfigurations,
  visitedConfigurations,
} from './visited-configurations.ts'

export type SearchOutcome =
  /** `order`: operations one after the other, all that returned and some that are open. */
  | { readonly kind: 'found'; readonly configurations: number; readonly order: readonly number[] }
  /** `contradictedBy`: about when the last order was lost. */
  | { readonly kind: 'none'; readonly configurations: number; readonly contradictedBy: number }
  /** The search needs more than it is allowed. */
  | { readonly kind: 'limit'; readonly configurations: number; readonly limit: 'states' | 'bytes' }

/** How much a search may use. */
export interface SearchLimits {
  readonly maxStates: number
  /** Bytes for the configurations visited and for the states. */
  readonly maxBytes: number
  /** Bits of a configuration's hash that are kept, 64 if left out. The fewer, the more orders are missed. */
  readonly hashBits?: number | undefined
}

/** Steps between two counts of the bytes that the states take. */
const stepsPerCount = 256

/** No state: what `stateWithout` is where there is nothing to compare with. */
const none = -1

/** One search for an order. `searchOrder` explains its rules. */
export class Backtracking {
  private readonly operations: History<unknown, unknown>
  private readonly specification: Specification
  private readonly goesBack: boolean
  private readonly timeline: Timeline
  private readonly pending: PendingOperations
  private readonly pure: Uint8Array
  private state: number
  /**
   * The state as it would be without the operation taken last, if that one is open and has made no
   * difference yet. Then only an operation to which it makes a difference may come next. This is no
   * part of a configuration: the operations passed over here are tried where the open one was left
   * out.
   */
  private stateWithout = none

  /** The operations taken, the states before them, and whether they were taken for good. */
  private readonly order: Int32Array
  private readonly stateBefore: Int32Array
  private readonly forGood: Uint8Array
  /** How many unseen writes were taken just before an operation, by the number of operations taken. */
  private readonly unseenBefore: Int32Array
  /** `stateWithout`, by the number of operations taken. */
  private readonly withoutAt: Int32Array
  private taken = 0
  /**
   * How far the search has come: of all operations that were ever the first pending one to return,
   * the one that returned last.
   */
  private lastReturn: number

  /** Configurations: the first return ahead, the state, the bits. */
  private readonly visited: VisitedConfigurations
  private readonly bits: Int32Array
  /** By operation: the same number if they do the same; -1 for one that is alone. */
  private readonly likeness: Int32Array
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
    this.pending = new PendingOperations(timeline)
    this.pure = new Uint8Array(count)
    for (let operation = 0; operation < count; operation++) {
      this.pure[operation] = specification.isPure(operation) ? 1 : 0
    }
    this.state = specification.initial
    this.order = new Int32Array(count)
    this.stateBefore = new Int32Array(count)
    this.forGood = new Uint8Array(count)
    this.unseenBefore = new Int32Array(count)
    this.withoutAt = new Int32Array(count + 1).fill(none)
    this.visited = visitedConfigurations(
      memory,
      2 + Math.ceil(timeline.lanes / 32),
      limits.hashBits,
    )
    this.bits = this.visited.next.subarray(2)
    this.likeness = this.goesBack ? likenesses(timeline, specification) : new Int32Array()
    this.hasSuccessor = new Uint8Array(count)
    for (const before of timeline.predecessors ?? []) {
      if (before !== -1) this.hasSuccessor[before] = 1
    }
    this.takePure()
    this.lastReturn = this.pending.firstReturn
    this.candidate = this.pending.firstCall
  }

  get configurations(): number {
    return this.visited.size
  }

  /**
   * Searches for up to `steps` more steps. A search that goes straight on ends where there is no
   * way on. Returns the outcome, or undefined if there is none yet.
   */
  advance(steps: number): SearchOutcome | undefined {
    const { pending, visited, limits, specification } = this
    let { candidate } = this
    let bytesLeft = 0
    for (let step = 0; pending.firstReturn !== pending.end; step++) {
      // A step adds one state at most, so a count now and then is enough.
      if (step % stepsPerCount === 0) bytesLeft = limits.maxBytes - specification.bytes
      if (step === steps) {
        this.candidate = candidate
        return undefined
      }
      if (!pending.mayBeNext(candidate)) {
        const last = this.goesBack ? this.goBack() : none
        if (last === none) return this.noOrder()
        candidate = pending.callAfter(last)
        continue
      }
      const next = this.stateAfter(candidate)
      if (next === impossible) {
        candidate = pending.callAfter(candidate)
        continue
      }
      if (visited.bytesForNext > bytesLeft) return this.limit('bytes')
      // Where there is nothing new to find, no candidate is left, and the search goes back.
      candidate = this.advanceTo(candidate, next) ? pending.firstCall : pending.end
      if (visited.size > limits.maxStates) return this.limit('states')
    }
    const order = [...this.order.subarray(0, this.taken)]
    return { kind: 'found', configurations: visited.size, order }
  }

  /** No order got beyond this return. */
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
    // An open operation that leaves the state as it is makes no difference to any other.
    const isOpen = this.timeline.returnAt[candidate] === never
    if (isOpen && next === state && !specification.overwrites(candidate)) return impossible
    const mayWait = candidate !== this.pending.firstReturn && this.isUnseen(candidate)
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

  /** Whether another operation that does the same may be next, and is to be taken first. */
  private hasLikeBefore(candidate: number): boolean {
    const { pending, likeness } = this
    const own = likeness[candidate] as number
    if (own === -1 || this.hasSuccessor[candidate] === 1) return false
    const { returnAt } = this.timeline
    const end = returnAt[candidate] as number
    let isAfter = false
    for (
      let operation = pending.firstCall;
      pending.mayBeNext(operation);
      operation = pending.callAfter(operation)
    ) {
      if (operation === candidate) isAfter = true
      else if (likeness[operation] === own) {
        const other = returnAt[operation] as number
        if (other < end || (other === end && !isAfter)) return true
      }
    }
    return false
  }

  /** Takes `operation`, and what is pure and possible then. Returns whether to search on. */
  private advanceTo(operation: number, next: number): boolean {
    const unseen = this.specification.overwrites(operation) ? this.takeUnseen(operation) : 0
    const before = this.state
    const isOpen = this.timeline.returnAt[operation] === never
    this.unseenBefore[this.taken] = unseen
    this.take(operation, next, false)
    const anyPure = this.takePure()
    // A pure operation that is possible only now is difference enough.
    this.stateWithout = isOpen && !anyPure ? before : none
    this.withoutAt[this.taken] = this.stateWithout
    return (this.stateWithout === none || this.makesDifference()) && this.isNew()
  }

  /** Takes all unseen writes that may be next, except `operation`. Returns how many there were. */
  private takeUnseen(operation: number): number {
    const { pending, taken, specification } = this
    for (
      let write = pending.firstCall;
      pending.mayBeNext(write);
      write = pending.callAfter(write)
    ) {
      if (write === operation || !this.isUnseen(write)) continue
      this.take(write, specification.step(this.state, write), true)
    }
    return this.taken - taken
  }

  /** Takes for good all operations that are possible and change nothing; whether there were any. */
  private takePure(): boolean {
    const { pending, taken } = this
    // Taking one may let others be next. These were called later, so the loop still comes to them.
    for (
      let operation = pending.firstCall;
      pending.mayBeNext(operation);
      operation = pending.callAfter(operation)
    ) {
      if (this.pure[operation] === 0) continue
      if (this.specification.step(this.state, operation) === impossible) continue
      this.take(operation, this.state, true)
    }
    return this.taken > taken
  }

  /** Whether the operation taken last, which is open, makes a difference to any that may be next. */
  private makesDifference(): boolean {
    const { pending, specification, state, stateWithout } = this
    for (
      let operation = pending.firstCall;
      pending.mayBeNext(operation);
      operation = pending.callAfter(operation)
    ) {
      const next = specification.step(state, operation)
      if (next !== impossible && next !== specification.step(stateWithout, operation)) return true
    }
    return false
  }

  private take(operation: number, next: number, forGood: boolean): void {
    this.order[this.taken] = operation
    this.stateBefore[this.taken] = this.state
    this.forGood[this.taken] = forGood ? 1 : 0
    this.taken++
    this.state = next
    this.pending.takeOut(operation)
    if (this.goesBack) this.specification.take(operation)
    this.turnBit(operation)
  }

  /**
   * Puts back the last operation that was not taken for good, with all after it and the unseen writes
   * just before it, and returns it; `none` if there is none.
   */
  private goBack(): number {
    while (this.taken > 0) {
      const operation = this.putBack()
      if (this.forGood[this.taken] === 1) continue
      for (let left = this.unseenBefore[this.taken] as number; left > 0; left--) this.putBack()
      this.stateWithout = this.withoutAt[this.taken] as number
      return operation
    }
    return none
  }

  private putBack(): number {
    const operation = this.order[--this.taken] as number
    this.state = this.stateBefore[this.taken] as number
    this.pending.putBack(operation)
    this.specification.putBack(operation)
    this.turnBit(operation)
    return operation
  }

  /** Whether the configuration reached was not visited before; from now on it was. */
  private isNew(): boolean {
    const { next } = this.visited
    const { firstReturn } = this.pending
    const { returnAt } = this.timeline
    if ((returnAt[firstReturn] as number) > (returnAt[this.lastReturn] as number)) {
      this.lastReturn = firstReturn
    }
    next[0] = firstReturn
    next[1] = this.state
    return this.visited.visitNext()
  }

  /**
   * Operations use a lane one after the other, and each flips its bit when taken. Of those called
   * before the first return ahead, all but the latest have returned, so they have been taken. Hence
   * the bit still tells whether the latest was.
   */
  private turnBit(operation: number): void {
    const lane = this.timeline.lane[operation] as number
    const word = lane >>> 5
    this.bits[word] = (this.bits[word] as number) ^ (1 << (lane & 31))
  }
}

/** The likeness of each operation, -1 if no other of the timeline shares it. */
function likenesses({ byCall, lane }: Timeline, specification: Specification): Int32Array {
  const likeness = new Int32Array(lane.length).fill(-1)
  const firsts = new Map<number, number>()
  for (const operation of byCall) {
    const own = specification.likeness(operation)
    const first = firsts.get(own)
    if (first === undefined) {
      firsts.set(own, operation)
    } else {
      likeness[first] = own
      likeness[operation] = own
    }
  }
  return likeness
}
