import type { Checker, Moment, NodeId, Output, RequestId, Violation } from '@quorate/protocol-api'
import { equalBytes } from '@quorate/protocol-api'
import { type Examined, examined } from '@quorate/protocol-api/contract/verdict'
import { opaqueText } from './value-text.ts'

interface RecordedValue {
  readonly node: NodeId
  readonly value: Uint8Array
  readonly event: number
}

/**
 * Validity under Byzantine faults: if all correct nodes propose the same value, nothing else is decided.
 * (Proposals to Byzantine nodes are hidden from checkers, and do not count.)
 * @param proposalOf returns the value that a command proposes, or undefined if it proposes nothing
 */
export class Unanimity implements Checker {
  readonly property = 'validity'
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly proposalOf: (command: unknown) => Uint8Array | undefined
  private proposal: RecordedValue | undefined
  /** True once correct nodes have proposed different values: then any decision is valid. */
  private divided = false
  private readonly decisions: RecordedValue[] = []

  constructor(proposalOf: (command: unknown) => Uint8Array | undefined) {
    this.proposalOf = proposalOf
  }

  get examined(): Examined {
    return examined(
      this.divided ? 0 : this.decisions.length,
      'decision',
      'decisions on equal proposals',
    )
  }

  proposed(node: NodeId, command: unknown, _request: RequestId, moment: Moment): void {
    const value = this.proposalOf(command)
    if (!value || this.divided) return
    if (!this.proposal) this.proposal = { node, value, event: moment.event }
    else if (!equalBytes(this.proposal.value, value)) this.divided = true
  }

  output(node: NodeId, output: Output, moment: Moment): void {
    if (output.kind !== 'decided') return
    this.decisions.push({ node, value: output.value, event: moment.event })
  }

  /** Only at the end is it known that no node proposed a different value. */
  finished(): void {
    const { proposal } = this
    if (this.divided || !proposal) return
    const other = this.decisions.find(({ value }) => !equalBytes(value, proposal.value))
    if (!other) return
    this.violation = {
      property: this.property,
      message: `all correct nodes proposed ${opaqueText(proposal.value)}, and node ${other.node} decided ${opaqueText(other.value)}`,
      nodes: [other.node],
      events: [proposal.event, other.event],
    }
  }
}
