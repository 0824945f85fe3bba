import type { Checker, Moment, NodeId, Output, Violation } from '../model/index.ts'
import { equalBytes } from '../model/index.ts'
import type { Examined } from '../model/verdict.ts'
import { compared } from './compared.ts'
import { valueText } from './value-text.ts'

/**
 * Agreement: no two nodes decide different values. Decisions of nodes that crashed later count too
 * (uniform agreement).
 */
export class Agreement implements Checker {
  readonly property = 'agreement'
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly proposals = new Set<string>()
  private readonly decided: number[] = []
  private first: { readonly node: NodeId; readonly value: Uint8Array; event: number } | undefined

  get examined(): Examined {
    const { count, text } = compared(this.decided, 'decision')
    return { count, text: this.proposals.size === 1 ? `${text}; all proposals were equal` : text }
  }

  proposed(_node: NodeId, command: unknown): void {
    if (this.proposals.size < 2)
      this.proposals.add(
        JSON.stringify(command, (_, part) => (typeof part === 'bigint' ? `${part}` : part)),
      )
  }

  output(node: NodeId, output: Output, moment: Moment): void {
    if (output.kind !== 'decided' || this.violation) return
    this.decided[node] = 1
    const { first } = this
    if (!first) this.first = { node, value: output.value, event: moment.event }
    // One node that decides twice breaks another promise: integrity.
    else if (node !== first.node && !equalBytes(first.value, output.value)) {
      this.violation = {
        property: this.property,
        message: `node ${first.node} decided ${valueText(first.value)} and node ${node} decided ${valueText(output.value)}`,
        nodes: [first.node, node],
        events: [first.event, moment.event],
      }
    }
  }
}
