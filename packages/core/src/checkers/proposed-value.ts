import type { Checker, Moment, NodeId, Output, RequestId, Violation } from '../model/index.ts'
import { toHex } from '../model/index.ts'
import { type Examined, examined } from '../model/verdict.ts'
import { valueText } from './value-text.ts'

/**
 * Validity under crash faults: a decided value was proposed.
 * @param proposalOf returns the value that a command proposes, or undefined if that is not known
 */
export class ProposedValue implements Checker {
  readonly property = 'validity'
  readonly kind = 'safety'
  violation: Violation | undefined
  private decisions = 0
  /** Set once a command was not understood: any value may then have been proposed. */
  private isUnknown = false
  private readonly proposalOf: (command: unknown) => Uint8Array | undefined
  private readonly proposals = new Set<string>()

  constructor(proposalOf: (command: unknown) => Uint8Array | undefined) {
    this.proposalOf = proposalOf
  }

  get examined(): Examined {
    return examined(this.decisions, 'decision', this.isUnknown ? 'known proposals' : undefined)
  }

  proposed(_node: NodeId, command: unknown, _request: RequestId): void {
    const value = this.proposalOf(command)
    if (value) this.proposals.add(toHex(value))
    else this.isUnknown = true
  }

  output(node: NodeId, output: Output, moment: Moment): void {
    if (output.kind !== 'decided' || this.violation || this.isUnknown) return
    this.decisions++
    if (this.proposals.has(toHex(output.value))) return
    this.violation = {
      property: this.property,
      message: `node ${node} decided ${valueText(output.value)}, which nobody proposed`,
      nodes: [node],
      events: [moment.event],
    }
  }
}
