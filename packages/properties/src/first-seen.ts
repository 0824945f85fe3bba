import type { NodeId } from '@quorate/protocol-api'
import { NumberRows } from './number-rows.ts'

const nodeAt = 0
const eventAt = 1
const factsAt = 2

/**
 * Records which node did something first, and in which event, by an increasing index. A checker can store
 * extra numbers for each index, such as a term. These are called facts.
 */
export class FirstSeen {
  private readonly rows: NumberRows

  /** @param facts the number of facts per index */
  constructor(facts: number) {
    this.rows = new NumberRows(factsAt + facts)
  }

  has(index: number): boolean {
    return !Number.isNaN(this.rows.get(index, nodeAt))
  }

  note(index: number, node: NodeId, event: number): void {
    this.rows.set(index, nodeAt, node)
    this.rows.set(index, eventAt, event)
  }

  noteFact(index: number, fact: number, value: number): void {
    this.rows.set(index, factsAt + fact, value)
  }

  /** The node that was first. The index must have been recorded. */
  nodeAt(index: number): NodeId {
    return this.rows.get(index, nodeAt)
  }

  eventAt(index: number): number {
    return this.rows.get(index, eventAt)
  }

  factAt(index: number, fact: number): number {
    return this.rows.get(index, factsAt + fact)
  }
}
