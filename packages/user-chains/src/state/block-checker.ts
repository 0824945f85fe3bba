import type { Checker, Moment, NodeId, Violation } from '@quorate/protocol-api'
import type { ChainRecord, NodeBlock } from '../messages.ts'
import type { StateNode } from './state-node.ts'

/** A block, and the step in which a correct node first stored it. */
export interface StoredBlock {
  readonly block: NodeBlock
  readonly node: StateNode
  readonly id: NodeId
  readonly event: number
}

/** A checker that looks once at each block of each branch of a simulated run. */
export abstract class BlockChecker implements Checker<StateNode> {
  abstract readonly property: string
  readonly kind = 'safety'
  violation: Violation | undefined = undefined
  readonly #seen = new Set<string>()
  /** A record reaches a checker before the node has applied it. */
  #recorded: string[] = []

  protected abstract onBlock(stored: StoredBlock): void

  recorded(_id: NodeId, record: unknown): void {
    const written = record as ChainRecord
    if (written.kind === 'block') this.#recorded.push(written.block.id)
  }

  stepped(id: NodeId, node: StateNode, { event }: Moment): void {
    if (this.#recorded.length === 0) return
    const recorded = this.#recorded
    this.#recorded = []
    for (const block of recorded) {
      if (this.violation || this.#seen.has(block) || !node.blockOf(block)) continue
      this.#seen.add(block)
      this.onBlock({ block: node.linked(block), node, id, event })
    }
  }
}
