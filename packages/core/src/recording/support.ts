import type { NodeId, NodeSummary } from '../model/index.ts'

/** Who has agreed to what one node asks for, and in which events the node heard of it. */
interface Agreed {
  readonly what: string
  readonly heard: Map<NodeId, number>
}

/**
 * Remembers what a step may rest on besides the message that it received: an election rests on all of its
 * votes, and what a disk has on the step that wrote it.
 */
export class Support {
  readonly #agreed = new Map<NodeId, Agreed>()
  readonly #wrote = new Map<NodeId, { readonly event: number; readonly position: number }>()

  /** A node has taken a step: what it looked like before, and does now. */
  stepped(node: NodeId, event: number, glance: NodeSummary | undefined): void {
    const { tally, period } = glance ?? {}
    if (!tally) {
      this.#agreed.delete(node)
      return
    }
    const what = `${tally.what} ${period?.number}`
    let agreed = this.#agreed.get(node)
    if (agreed?.what !== what) {
      agreed = { what, heard: new Map() }
      this.#agreed.set(node, agreed)
    }
    for (const from of tally.from) if (!agreed.heard.has(from)) agreed.heard.set(from, event)
  }

  /** The events in which a node heard of those who agree with it, the latest first. */
  of(node: NodeId): number[] {
    const events = [...(this.#agreed.get(node)?.heard.values() ?? [])]
    return [...new Set(events)].sort((left, right) => right - left)
  }

  /** A node has written up to a position. */
  wrote(node: NodeId, event: number, position: number): void {
    if (this.#wrote.get(node)?.position !== position) this.#wrote.set(node, { event, position })
  }

  /** The event in which a node last wrote something; undefined if it has written nothing. */
  writingOf(node: NodeId): number | undefined {
    return this.#wrote.get(node)?.event
  }
}
