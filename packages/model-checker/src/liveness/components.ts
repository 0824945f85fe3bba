/** No component yet. */
const open = -1

const goalHere = 1
const reachesGoal = 2
const leaves = 4
const cyclic = 8

/** A strongly connected component without a goal state that either cannot reach a goal or has a cycle. */
export interface Component {
  /** Its lowest state id. */
  readonly first: number
  readonly size: number
  /** No transition leads out of it. */
  readonly isBottom: boolean
  /** It contains a cycle. */
  readonly isCyclic: boolean
}

/**
 * Finds the strongly connected components of a graph whose edges are too many to store. It computes the
 * successors of each state once (Tarjan, Depth-First Search and Linear Graph Algorithms, 1972, with an
 * explicit stack instead of recursion). Components are completed in reverse topological order, so at that
 * point it is known whether they can reach a goal.
 */
export class Components {
  count = 0
  /** States in which the goal is reached. */
  goals = 0
  /** States from which no goal can be reached. */
  hopeless = 0
  /** The number of visited states. */
  visited = 0
  /** Bottom components without a goal. */
  readonly deadEnds: Component[] = []
  /** Components without a goal that have both a cycle and an exit. */
  readonly detours: Component[] = []

  readonly #successorsOf: (state: number, visit: (next: number) => void) => void
  readonly #isGoal: (state: number) => boolean
  readonly #push: (next: number) => void
  /** By state: its DFS index (from 1), its lowlink, and its component. */
  readonly #orders: Int32Array
  readonly #lowest: Int32Array
  readonly #components: Int32Array
  readonly #flags: Uint8Array
  /** Visited states whose component is not complete yet. */
  readonly #waiting: number[] = []
  /** The current path. For each state: where its successors begin in `#successors`, and the next one to visit. */
  readonly #path: number[] = []
  readonly #begins: number[] = []
  readonly #nexts: number[] = []
  readonly #successors: number[] = []
  /** All states before this one have been visited. */
  #root = 0

  /** @param count the number of states */
  constructor(
    count: number,
    successors: (state: number, visit: (next: number) => void) => void,
    isGoal: (state: number) => boolean,
  ) {
    this.#successorsOf = successors
    this.#isGoal = isGoal
    this.#push = (next) => this.#successors.push(next)
    this.#orders = new Int32Array(count)
    this.#lowest = new Int32Array(count)
    this.#components = new Int32Array(count).fill(open)
    this.#flags = new Uint8Array(count)
  }

  /** Visits up to this many more states. Returns whether work remains. */
  advance(states: number): boolean {
    const until = this.visited + states
    while (this.#path.length > 0 || this.#enterNextRoot()) {
      if (this.visited >= until) return true
      const top = this.#path.length - 1
      const next = this.#nexts[top] as number
      if (next < this.#successors.length) {
        this.#nexts[top] = next + 1
        this.#follow(this.#path[top] as number, this.#successors[next] as number)
      } else this.#leave()
    }
    return false
  }

  /** Whether both states are in the same component. Valid once all states are visited. */
  areTogether(one: number, other: number): boolean {
    return this.#components[one] === this.#components[other]
  }

  #enterNextRoot(): boolean {
    const root = this.#orders.indexOf(0, this.#root)
    if (root < 0) return false
    this.#root = root
    this.#enter(root)
    return true
  }

  #enter(state: number): void {
    this.visited += 1
    this.#orders[state] = this.visited
    this.#lowest[state] = this.visited
    if (this.#isGoal(state)) {
      this.goals += 1
      this.#mark(state, goalHere | reachesGoal)
    }
    this.#waiting.push(state)
    this.#path.push(state)
    this.#begins.push(this.#successors.length)
    this.#nexts.push(this.#successors.length)
    this.#successorsOf(state, this.#push)
  }

  #follow(state: number, next: number): void {
    if (this.#orders[next] === 0) this.#enter(next)
    else if (this.#components[next] === open) {
      this.#lower(state, this.#orders[next] as number)
      if (next === state) this.#mark(state, cyclic)
    } else this.#mark(state, leaves | ((this.#flags[next] as number) & reachesGoal))
  }

  /** Called when all successors of the last state on the path were visited. */
  #leave(): void {
    const state = this.#path.pop() as number
    this.#successors.length = this.#begins.pop() as number
    this.#nexts.pop()
    if (this.#lowest[state] === this.#orders[state]) this.#close(state)
    const parent = this.#path.at(-1)
    if (parent === undefined) return
    if (this.#components[state] === open) this.#lower(parent, this.#lowest[state] as number)
    else this.#mark(parent, leaves | ((this.#flags[state] as number) & reachesGoal))
  }

  /** Pops the states from `root` on as one component. */
  #close(root: number): void {
    const { length } = this.#waiting
    let begin = length
    let flags = 0
    let first = root
    do {
      begin -= 1
      const member = this.#waiting[begin] as number
      flags |= this.#flags[member] as number
      first = Math.min(first, member)
    } while (this.#waiting[begin] !== root)
    const size = length - begin
    if (size > 1) flags |= cyclic
    for (let at = begin; at < length; at += 1) {
      const member = this.#waiting[at] as number
      this.#components[member] = this.count
      this.#flags[member] = flags
    }
    this.#waiting.length = begin
    this.count += 1
    if ((flags & reachesGoal) === 0) this.hopeless += size
    if ((flags & goalHere) === 0) this.#recordComponent(first, size, flags)
  }

  #recordComponent(first: number, size: number, flags: number): void {
    const isBottom = (flags & leaves) === 0
    const isCyclic = (flags & cyclic) !== 0
    if (isBottom) this.deadEnds.push({ first, size, isBottom, isCyclic })
    else if (isCyclic) this.detours.push({ first, size, isBottom, isCyclic })
  }

  #lower(state: number, order: number): void {
    if (order < (this.#lowest[state] as number)) this.#lowest[state] = order
  }

  #mark(state: number, flags: number): void {
    this.#flags[state] = (this.#flags[state] as number) | flags
  }
}
