import type { NodeId } from '@quorate/protocol-api'
import { type Connections, noLink } from './connections.ts'

/** A full mesh. Links are computed, not stored: 10,000 nodes have 100 million of them. */
export class Mesh implements Connections {
  readonly nodes: number
  readonly linkNumbers: number

  constructor(nodes: number) {
    this.nodes = nodes
    this.linkNumbers = nodes * nodes
  }

  neighboursOf(node: NodeId): readonly NodeId[] {
    return Array.from({ length: this.nodes - 1 }, (_, i) => (i < node ? i : i + 1))
  }

  firstLinkOf(node: NodeId): number {
    return node * this.nodes
  }

  receiverOf(link: number): NodeId {
    const index = link % this.nodes
    return index < Math.floor(link / this.nodes) ? index : index + 1
  }

  reverseOf(link: number): number {
    return this.linkOf(this.receiverOf(link), Math.floor(link / this.nodes))
  }

  linkOf(from: number, to: number): number {
    if (from >= this.nodes || to >= this.nodes || from === to) return noLink
    return this.firstLinkOf(from) + (to < from ? to : to - 1)
  }
}
