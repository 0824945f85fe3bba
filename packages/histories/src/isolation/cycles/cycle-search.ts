import { kindOf } from '../inference/dependencies.ts'
import { IntList } from '../storage/int-list.ts'
import type { CyclicGraph } from './graph.ts'
import type { Pattern } from './patterns.ts'

/** An edge from one transaction to another. Its two arcs differ if it passes helper vertices. */
export interface Step {
  /** The vertex that it leaves. */
  readonly from: number
  readonly firstArc: number
  readonly lastArc: number
}

export interface Query {
  readonly pattern: Pattern
  /** A bit for each label that may be followed. */
  readonly labels: number
  /** By vertex, a number. The search stays among the vertices that have the same as its start. */
  readonly regions: Int32Array
  /**
   * Whether to look only for simple cycles in which the start is the last transaction to be invoked. Each
   * cycle has such a start, and since most edges lead forward in time, these searches stay small.
   */
  readonly isFromLatest: boolean
}

/** A breadth-first search over pairs of a vertex and a state of a pattern. Helpers add no length. */
export class CycleSearch {
  /** The arcs that all searches have examined. */
  steps = 0
  private readonly graph: CyclicGraph
  private searches = 0
  /** By vertex, the last search that visited it, and a bit for each state in which it did. */
  private readonly visitedBy: Int32Array
  private readonly visitedStates: Int32Array
  // The queue, which also holds the tree of paths.
  private readonly vertices = new IntList()
  private readonly states = new IntList()
  private readonly parents = new IntList()
  private readonly firstArcs = new IntList()
  private readonly lastArcs = new IntList()
  private readonly arcStack = new IntList()

  constructor(graph: CyclicGraph) {
    this.graph = graph
    this.visitedBy = new Int32Array(graph.vertexCount)
    this.visitedStates = new Int32Array(graph.vertexCount)
  }

  /** The shortest closed walk from a transaction that fits the query and has at most `maxLength` edges. */
  from(start: number, query: Query, maxLength: number): Step[] | undefined {
    const { starts, labels } = this.graph
    const { vertices, states, parents, firstArcs, lastArcs } = this
    this.searches++
    vertices.length = states.length = parents.length = firstArcs.length = lastArcs.length = 0
    this.enqueue(start, query.pattern.start, -1, -1, -1)
    for (let entry = 0, length = 1; length <= maxLength && entry < vertices.length; length++) {
      for (const end = vertices.length; entry < end; entry++) {
        const vertex = vertices.get(entry)
        for (let arc = starts[vertex] as number; arc < (starts[vertex + 1] as number); arc++) {
          const label = labels[arc] as number
          if (((query.labels >> label) & 1) === 0) continue
          const state = query.pattern.next[states.get(entry) * 4 + kindOf(label)] as number
          if (state >= 0 && this.follow(entry, arc, state, query)) return this.lastPath()
        }
      }
    }
    return undefined
  }

  /** Enqueues the transactions to which an arc leads. Returns true if the last of them closes the walk. */
  private follow(entry: number, firstArc: number, state: number, query: Query): boolean {
    const { starts, targets, ranks, transactionCount } = this.graph
    const { arcStack, visitedBy, visitedStates } = this
    const { regions, isFromLatest } = query
    const start = this.vertices.get(0)
    arcStack.length = 0
    arcStack.push(firstArc)
    while (arcStack.length > 0) {
      this.steps++
      const arc = arcStack.get(--arcStack.length)
      const target = targets[arc] as number
      if (regions[target] !== regions[start]) continue
      if (isFromLatest && (ranks[target] as number) > (ranks[start] as number)) continue
      if (target === start && query.pattern.isAccepting[state]) {
        this.enqueue(target, state, entry, firstArc, arc)
        return true
      }
      const seen = visitedBy[target] === this.searches ? (visitedStates[target] as number) : 0
      if ((seen >> state) & 1) continue
      const isTransaction = target < transactionCount
      const mayRepeat = isFromLatest && isTransaction && (seen !== 0 || target === start)
      if (mayRepeat && this.isOnPath(target, entry)) continue
      visitedBy[target] = this.searches
      visitedStates[target] = seen | (1 << state)
      if (isTransaction) this.enqueue(target, state, entry, firstArc, arc)
      else {
        for (let next = starts[target] as number; next < (starts[target + 1] as number); next++) {
          arcStack.push(next)
        }
      }
    }
    return false
  }

  private isOnPath(vertex: number, entry: number): boolean {
    for (let at = entry; at >= 0; at = this.parents.get(at)) {
      this.steps++
      if (this.vertices.get(at) === vertex) return true
    }
    return false
  }

  private enqueue(
    vertex: number,
    state: number,
    parent: number,
    firstArc: number,
    lastArc: number,
  ): void {
    this.vertices.push(vertex)
    this.states.push(state)
    this.parents.push(parent)
    this.firstArcs.push(firstArc)
    this.lastArcs.push(lastArc)
  }

  private lastPath(): Step[] {
    const path: Step[] = []
    for (let at = this.vertices.length - 1; at > 0; at = this.parents.get(at)) {
      const from = this.vertices.get(this.parents.get(at))
      path.push({ from, firstArc: this.firstArcs.get(at), lastArc: this.lastArcs.get(at) })
    }
    return path.reverse()
  }
}
