import type { NodeId } from '@quorate/protocol-api'
import { type Connections, noLink } from './connections.ts'

/**
 * A sparse topology, in compressed sparse row form. Links are numbered consecutively from 0. For 1,000 nodes
 * with 17 links each, a table of all pairs would not fit into the CPU cache.
 */
export class PeerLinks implements Connections {
  readonly nodes: number
  readonly linkNumbers: number
  readonly #neighbours: readonly (readonly NodeId[])[]
  /** The number of each sender's first link, followed by the total number of links. */
  declare private readonly begins: Int32Array
  /** The receiver of each link: ascending for each sender. */
  declare private readonly receivers: Int32Array
  declare private readonly reverses: Int32Array
  /** The link that was last looked up. A node that broadcasts looks up the following one next. */
  #last = 0

  /** @param neighbours of each node, in ascending order */
  constructor(neighbours: readonly (readonly NodeId[])[]) {
    this.nodes = neighbours.length
    this.#neighbours = neighbours
    this.begins = new Int32Array(neighbours.length + 1)
    neighbours.forEach(({ length }, node) => {
      this.begins[node + 1] = (this.begins[node] as number) + length
    })
    this.receivers = Int32Array.from(neighbours.flat())
    this.linkNumbers = this.receivers.length
    this.reverses = new Int32Array(this.linkNumbers)
    for (let from = 0, link = 0; from < this.nodes; from++)
      for (const to of this.neighboursOf(from)) this.reverses[link++] = this.linkOf(to, from)
  }

  neighboursOf(node: NodeId): readonly NodeId[] {
    return this.#neighbours[node] as readonly NodeId[]
  }

  firstLinkOf(node: NodeId): number {
    return this.begins[node] as number
  }

  receiverOf(link: number): NodeId {
    return this.receivers[link] as NodeId
  }

  reverseOf(link: number): number {
    return this.reverses[link] as number
  }

  linkOf(from: number, to: number): number {
    const begins = this.begins
    const receivers = this.receivers
    if (from + 1 >= begins.length) return noLink
    let low = begins[from] as number
    let high = (begins[from + 1] as number) - 1
    const next = this.#last + 1
    if (next >= low && next <= high && receivers[next] === to) {
      this.#last = next
      return next
    }
    while (low <= high) {
      const middle = (low + high) >> 1
      const receiver = receivers[middle] as number
      if (receiver === to) {
        this.#last = middle
        return middle
      }
      if (receiver < to) low = middle + 1
      else high = middle - 1
    }
    return noLink
  }
}
