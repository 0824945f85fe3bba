import { percentText } from '@quorate/primitives/quantity'
import type { AnyNode, Checker, Moment, NodeId, Output, Violation } from '@quorate/protocol-api'
import { examined } from '@quorate/protocol-api/contract/verdict'

/** A shorter chain is not checked, because the sample is too small. */
const minChainLength = 100
/** The allowance for chance, and for the time that correct nodes are down. */
const slack = 0.25

/**
 * Chain quality (Garay, Kiayias and Leonardos 2015): attackers with a share β of the stake make at most about
 * β / (1 − β) of the blocks that stay on the chain.
 */
export class StakeChainQuality<N extends AnyNode & { readonly activeChain: readonly string[] }>
  implements Checker<N>
{
  readonly property = 'chain quality'
  readonly kind = 'safety'
  violation: Violation | undefined
  examined = examined(0, '', `chain of ${minChainLength} blocks`)
  readonly #byzantine: ReadonlySet<NodeId>
  readonly #attackerShare: number
  /** Checkers see only the outputs of correct nodes, so these are their blocks. */
  readonly #honestBlocks = new Set<string>()

  constructor(byzantine: ReadonlySet<NodeId>, attackerShare: number) {
    this.#byzantine = byzantine
    this.#attackerShare = attackerShare
  }

  output(_node: NodeId, output: Output): void {
    if (output.kind === 'mined') this.#honestBlocks.add(output.block)
  }

  finished(nodes: ReadonlyMap<NodeId, N>, { event }: Moment): void {
    const maxShare = this.#attackerShare / (1 - this.#attackerShare) + slack
    for (const [id, { activeChain }] of nodes) {
      const height = activeChain.length - 1
      const others = height - activeChain.filter((block) => this.#honestBlocks.has(block)).length
      if (height < minChainLength) continue
      this.examined = examined(height, 'block')
      if (others <= maxShare * height) continue
      const message = `Byzantine nodes with ${percentText(this.#attackerShare, { maxDecimals: 0 })} of the stake made ${others} of the ${height} blocks of node ${id}’s chain`
      this.violation = {
        property: this.property,
        message,
        nodes: [...this.#byzantine],
        events: [event],
      }
      return
    }
  }
}
