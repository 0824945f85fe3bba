import { plainValueText } from '@quorate/properties/value-text'
import type { NodeId } from '@quorate/protocol-api'
import type { DecidedReport } from '../report.ts'

/** The decisions of the nodes in a run. A node counts once, even if it decides again after a crash. */
export class Decisions {
  private readonly nodes = new Set<NodeId>()
  private readonly byValue = new Map<string, Set<NodeId>>()

  add(node: NodeId, value: Uint8Array): void {
    this.nodes.add(node)
    const text = plainValueText(value)
    const nodes = this.byValue.get(text)
    if (nodes) nodes.add(node)
    else this.byValue.set(text, new Set([node]))
  }

  /** The number of nodes that have decided. */
  get count(): number {
    return this.nodes.size
  }

  /** The number of values that were decided; more than one if agreement is broken. */
  get valueCount(): number {
    return this.byValue.size
  }

  has(node: NodeId): boolean {
    return this.nodes.has(node)
  }

  /**
   * The values in the order in which they were first decided; more than one if agreement is broken.
   */
  report(): DecidedReport[] {
    return [...this.byValue].map(([value, nodes]) => ({
      value,
      nodes: [...nodes].sort((left, right) => left - right),
    }))
  }
}
