import { IntList } from '../storage/int-list.ts'
import { type StepBudget, stepsPerAllocation } from './step-budget.ts'

/** Why one vertex precedes another. */
export interface Reason {
  /** As in `Dependencies`. */
  readonly label: number
  /** The micro-operations that cause the edge. An end at a helper vertex has -1. */
  readonly source: number
  readonly target: number
  /** The choice of version order on which the edge depends, or -1 if it holds in every order. */
  readonly literal: number
}

/** The edges at one of their ends, as a linked list per vertex with the newest edge first. */
class Adjacency {
  readonly first: Int32Array
  readonly next = new IntList()
  /** By edge, the vertex at this end. */
  readonly vertex = new IntList()

  constructor(vertexCount: number) {
    this.first = new Int32Array(vertexCount).fill(-1)
  }

  push(vertex: number): void {
    this.next.push(this.first[vertex] as number)
    this.first[vertex] = this.vertex.length
    this.vertex.push(vertex)
  }

  pop(): void {
    this.first[this.vertex.get(--this.vertex.length)] = this.next.get(--this.next.length)
  }
}

/**
 * An acyclic graph that keeps a topological order while edges come and go (Pearce and Kelly, 2006). An edge
 * that contradicts the order moves only vertices between its ends, and removing an edge moves none.
 */
export class OrderedGraph {
  readonly positionOf: Int32Array
  readonly vertexAt: Int32Array
  readonly leaving: Adjacency
  readonly entering: Adjacency
  /** The lowest position that has changed since the caller last reset this. */
  firstMoved = Number.POSITIVE_INFINITY
  /** Four numbers per edge: the fields of its reason. */
  private readonly reasons = new IntList()
  private readonly budget: StepBudget
  /** By vertex, the number of the last traversal that reached it, and the edge by which it did. */
  private readonly reachedIn: Int32Array
  private readonly reachedBy: Int32Array
  private traversals = 0

  constructor(vertexCount: number, budget: StepBudget) {
    this.positionOf = new Int32Array(vertexCount).fill(-1)
    this.vertexAt = new Int32Array(vertexCount)
    this.leaving = new Adjacency(vertexCount)
    this.entering = new Adjacency(vertexCount)
    this.reachedIn = new Int32Array(vertexCount)
    this.reachedBy = new Int32Array(vertexCount)
    this.budget = budget
  }

  get edgeCount(): number {
    return this.leaving.vertex.length
  }

  reasonOf(edge: number): Reason {
    const { reasons } = this
    return {
      label: reasons.get(edge * 4),
      source: reasons.get(edge * 4 + 1),
      target: reasons.get(edge * 4 + 2),
      literal: reasons.get(edge * 4 + 3),
    }
  }

  /** Adds an edge without looking at the order. It is for the edges that are known before {@link sort}. */
  link(from: number, to: number, { label, source, target, literal }: Reason): void {
    this.budget.spend(1)
    this.leaving.push(from)
    this.entering.push(to)
    this.reasons.push(label)
    this.reasons.push(source)
    this.reasons.push(target)
    this.reasons.push(literal)
  }

  /** Computes the first order, which stays close to a preferred one. Returns a cycle if there is no order. */
  sort(preferred: IntList): Reason[] | undefined {
    const { positionOf, entering, leaving } = this
    const onPath = -2
    const nextEdge = entering.first.slice()
    const path: number[] = []
    let position = 0
    for (let i = 0; i < preferred.length; i++) {
      if (positionOf[preferred.get(i)] === -1) path.push(preferred.get(i))
      while (path.length > 0) {
        const vertex = path.at(-1) as number
        const edge = nextEdge[vertex] as number
        if (edge < 0) {
          this.moveTo(path.pop() as number, position++)
          continue
        }
        positionOf[vertex] = onPath
        nextEdge[vertex] = entering.next.get(edge)
        const before = leaving.vertex.get(edge)
        if (positionOf[before] === -1) path.push(before)
        else if (positionOf[before] === onPath) {
          this.reach(vertex, leaving, (other) => positionOf[other] === onPath)
          return [...this.pathTo(before, vertex), this.reasonOf(edge)]
        }
      }
    }
    return undefined
  }

  /** Adds an edge and repairs the order. If the edge would close a cycle, it returns that cycle instead. */
  insert(from: number, to: number, reason: Reason): Reason[] | undefined {
    const { positionOf } = this
    const [low, high] = [positionOf[to] as number, positionOf[from] as number]
    if (low < high) {
      const later = this.reach(to, this.leaving, (other) => (positionOf[other] as number) <= high)
      if (this.reachedIn[from] === this.traversals) return [...this.pathTo(from, to), reason]
      const earlier = this.reach(
        from,
        this.entering,
        (other) => (positionOf[other] as number) > low,
      )
      const byPosition = (a: number, b: number) =>
        (positionOf[a] as number) - (positionOf[b] as number)
      const moved = earlier.sort(byPosition).concat(later.sort(byPosition))
      const positions = moved.map((vertex) => positionOf[vertex] as number).sort((a, b) => a - b)
      for (const [i, vertex] of moved.entries()) this.moveTo(vertex, positions[i] as number)
      this.firstMoved = Math.min(this.firstMoved, low)
      this.budget.spend(4 * moved.length)
    }
    this.budget.spend(stepsPerAllocation)
    this.link(from, to, reason)
    return undefined
  }

  /** Removes the newest edges, until this many are left. */
  truncate(edgeCount: number): void {
    while (this.edgeCount > edgeCount) {
      this.leaving.pop()
      this.entering.pop()
    }
    this.reasons.length = edgeCount * 4
  }

  private moveTo(vertex: number, position: number): void {
    this.positionOf[vertex] = position
    this.vertexAt[position] = vertex
  }

  /** A breadth-first search along the edges or against them. */
  private reach(start: number, edges: Adjacency, isAllowed: (vertex: number) => boolean): number[] {
    const ends = (edges === this.leaving ? this.entering : this.leaving).vertex
    const reached = [start]
    this.reachedIn[start] = ++this.traversals
    for (const vertex of reached) {
      for (let edge = edges.first[vertex] as number; edge >= 0; edge = edges.next.get(edge)) {
        this.budget.spend(1)
        const other = ends.get(edge)
        if (this.reachedIn[other] === this.traversals || !isAllowed(other)) continue
        this.reachedIn[other] = this.traversals
        this.reachedBy[other] = edge
        reached.push(other)
      }
    }
    return reached
  }

  /** The path that the last search along the edges took from its start. */
  private pathTo(end: number, start: number): Reason[] {
    const path: Reason[] = []
    for (let vertex = end; vertex !== start; ) {
      const edge = this.reachedBy[vertex] as number
      path.push(this.reasonOf(edge))
      vertex = this.leaving.vertex.get(edge)
    }
    return path.reverse()
  }
}
