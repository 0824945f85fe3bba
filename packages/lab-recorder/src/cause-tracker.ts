import type { NodeId, NodeSummary } from '@quorate/protocol-api'

/** The votes that one node has collected, each with the event in which it arrived. */
interface Agreed {
  readonly what: string
  readonly heard: Map<NodeId, number>
}

/**
 * Tracks the indirect causes of steps: an election is caused by all of its votes, and a completed disk
 * write by the step that started it.
 */
export class CauseTracker {
  readonly #agreed = new Map<NodeId, Agreed>()
  readonly #wrote = new Map<NodeId, { readonly event: number; readonly position: number }>()

  /** Updates a node's votes from its summary after a step. */
  stepped(node: NodeId, event: number, summary: NodeSummary | undefined): void {
    const { tally, period } = summary ?? {}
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

  /** The events in which a node received its current votes, the latest first. */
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
