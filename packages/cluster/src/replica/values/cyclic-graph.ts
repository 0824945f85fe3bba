import { mix, mixFully } from './murmur.ts'
import { Numbering } from './numbering.ts'
import { itemsPerStep, type Steps } from './steps.ts'

/** Vertices that no path has told apart so far. */
interface Block {
  readonly members: number[]
  isQueued: boolean
}

/** The blocks that are being split off one block, by the signature of their members. */
interface Split {
  readonly block: Block
  readonly signatures: Numbering<number>
  readonly parts: Block[]
}

const noEdge = -1

/**
 * The objects of a state from which a cycle can be reached, and the references between them. Such an object cannot be
 * hashed from the hashes of its items. Its graph is a deterministic automaton, with keys and indexes as the labels,
 * and equal states have the same minimal automaton. So that is what is hashed.
 *
 * The vertices are numbers, and vertex 0 is the root.
 */
export class CyclicGraph {
  readonly vertices: number[] = []
  readonly sources: number[] = []
  readonly targets: number[] = []
  readonly labels: number[] = []

  addEdge(source: number, label: number, target: number): void {
    this.sources.push(source)
    this.labels.push(label)
    this.targets.push(target)
  }

  /**
   * The hash depends neither on the order of the edges, nor on whether two equal vertices are one.
   * @param colors by vertex: the hash of all that the vertex holds besides its edges
   */
  *hashing(colors: readonly number[]): Steps<number> {
    const { targets, labels } = this
    const partition = new Partition(this, colors.length)
    yield* partition.refining(colors)
    const { first, next } = yield* adjacency(this.sources, colors.length)
    // A vertex is named by the least hash of a shortest path to it, which a breadth-first search finds.
    const names = new Int32Array(colors.length)
    const levels = new Int32Array(colors.length)
    const queue = [partition.representative(0)]
    levels[queue[0] as number] = 1
    let work = 0
    for (const vertex of queue) {
      const level = (levels[vertex] as number) + 1
      for (let edge = first[vertex] as number; edge !== noEdge; edge = next[edge] as number) {
        if (++work % itemsPerStep === 0) yield
        const target = partition.representative(targets[edge] as number)
        const name = mixFully(names[vertex] as number, labels[edge] as number)
        if (levels[target] === 0) {
          queue.push(target)
          levels[target] = level
          names[target] = name
        } else if (levels[target] === level) names[target] = Math.min(names[target] as number, name)
      }
    }
    let sum = 0
    for (const vertex of queue) {
      const hash = mixFully(names[vertex] as number, colors[vertex] as number)
      for (let edge = first[vertex] as number; edge !== noEdge; edge = next[edge] as number) {
        if (++work % itemsPerStep === 0) yield
        const name = names[partition.representative(targets[edge] as number)] as number
        sum = (sum + mixFully(mix(hash, labels[edge] as number), name)) | 0
      }
    }
    return sum
  }
}

/** Links the edges that have the same end: `first` is by vertex, and `next` by edge. */
function* adjacency(
  ends: readonly number[],
  vertexLimit: number,
): Steps<{ readonly first: Int32Array; readonly next: Int32Array }> {
  const first = new Int32Array(vertexLimit).fill(noEdge)
  const next = new Int32Array(ends.length)
  for (let edge = 0; edge < ends.length; edge += 1) {
    const vertex = ends[edge] as number
    next[edge] = first[vertex] as number
    first[vertex] = edge
    if ((edge + 1) % itemsPerStep === 0) yield
  }
  return { first, next }
}

/** Finds the equal vertices by Hopcroft's partition refinement, in O(edges × log(vertices)). */
class Partition {
  readonly #graph: CyclicGraph
  readonly #blocks: Block[]
  /** By vertex: its index among the members of its block. */
  readonly #positions: Int32Array
  readonly #queue: Block[] = []
  #work = 0

  constructor(graph: CyclicGraph, vertexLimit: number) {
    this.#graph = graph
    this.#blocks = new Array(vertexLimit)
    this.#positions = new Int32Array(vertexLimit)
  }

  /** The same vertex for all that are equal. */
  representative(vertex: number): number {
    return (this.#blocks[vertex] as Block).members[0] as number
  }

  *refining(colors: readonly number[]): Steps {
    const { vertices, sources, targets, labels } = this.#graph
    const { first, next } = yield* adjacency(targets, colors.length)
    const all: Block = { members: [], isQueued: true }
    for (const vertex of vertices) {
      this.#put(vertex, all)
      if (this.#isStepOver()) yield
    }
    yield* this.#splitting(vertices, colors)
    // The signature of a vertex is the sum of the labels of its edges into the splitter.
    const signatures = new Int32Array(colors.length)
    const lastRounds = new Int32Array(colors.length)
    for (let round = 1; this.#queue.length > 0; round += 1) {
      const splitter = this.#queue.pop() as Block
      splitter.isQueued = false
      const touched: number[] = []
      for (const vertex of splitter.members) {
        if (this.#isStepOver()) yield
        for (let edge = first[vertex] as number; edge !== noEdge; edge = next[edge] as number) {
          if (this.#isStepOver()) yield
          const source = sources[edge] as number
          if ((this.#blocks[source] as Block).members.length === 1) continue
          const isFirst = lastRounds[source] !== round
          if (isFirst) touched.push(source)
          lastRounds[source] = round
          signatures[source] =
            (isFirst ? 0 : (signatures[source] as number)) + (labels[edge] as number)
        }
      }
      if (touched.length > 0) yield* this.#splitting(touched, signatures)
    }
  }

  /** Moves the vertices into new blocks, one for each old block and signature. */
  *#splitting(vertices: readonly number[], signatures: ArrayLike<number>): Steps {
    const splits = new Map<Block, Split>()
    for (const vertex of vertices) {
      const block = this.#blocks[vertex] as Block
      const split = splits.get(block) ?? { block, signatures: new Numbering(), parts: [] }
      splits.set(block, split)
      this.#move(vertex, split, signatures[vertex] as number)
      if (this.#isStepOver()) yield
    }
    for (const { block, parts } of splits.values()) {
      // If the whole block has been a splitter, its largest part need not be one. That gives the logarithm.
      let exempt = block
      for (const part of parts) {
        const isLarger = !block.isQueued && part.members.length > exempt.members.length
        if (isLarger && exempt !== block) this.#enqueue(exempt)
        if (isLarger) exempt = part
        else this.#enqueue(part)
        if (this.#isStepOver()) yield
      }
      if (exempt !== block) this.#enqueue(block)
    }
  }

  #move(vertex: number, { block, signatures, parts }: Split, signature: number): void {
    const last = block.members.pop() as number
    if (last !== vertex) {
      const position = this.#positions[vertex] as number
      block.members[position] = last
      this.#positions[last] = position
    }
    const index = signatures.numberOf(signature)
    if (index >= 0) return this.#put(vertex, parts[index] as Block)
    // Most blocks keep one member, and a first `push` would allocate room for 17.
    const part = { members: [vertex], isQueued: false }
    parts[signatures.add(signature)] = part
    this.#blocks[vertex] = part
    this.#positions[vertex] = 0
  }

  #put(vertex: number, block: Block): void {
    this.#blocks[vertex] = block
    this.#positions[vertex] = block.members.push(vertex) - 1
  }

  #enqueue(block: Block): void {
    block.isQueued = true
    if (block.members.length > 0) this.#queue.push(block)
  }

  #isStepOver(): boolean {
    return ++this.#work % itemsPerStep === 0
  }
}
