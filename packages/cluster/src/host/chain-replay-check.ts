import { formatInteger } from '@quorate/primitives/quantity'
import type { AnyNode, Protocol } from '@quorate/protocol-api'
import { chainStateOf } from '@quorate/protocol-api/contract/chain-state'
import { RuleError } from '@quorate/user-chains/rules'
import { type FinalState, finalStatePath } from '../storage/final-state-file.ts'
import type { OutputSummary } from './output-summary.ts'
import { ChangedStateError, type ReplayCheck } from './replay-check.ts'

/**
 * Records the hash of a chain's state after its last final block, and compares it after a restart. A node keeps the
 * blocks of all branches, so pure rules give the recorded hash even if a reorg has undone that block.
 */
export class ChainReplayCheck implements ReplayCheck {
  readonly #protocol: Protocol
  readonly #directory: string
  #last: FinalState | undefined

  constructor(protocol: Protocol, directory: string) {
    this.#protocol = protocol
    this.#directory = directory
  }

  begin(recorded: FinalState | undefined, node: AnyNode): void {
    const headHeight = this.#replayToHead(node)
    if (recorded === undefined || headHeight === 0) return
    if (this.#hasChanged(recorded, node)) throw this.#refusal(recorded, headHeight)
    this.#last = recorded
  }

  nextRecord(node: AnyNode, outputs: OutputSummary): FinalState | undefined {
    const access = chainStateOf(this.#protocol)
    if (!(access && outputs.head) || this.#isCovered(outputs)) return undefined
    const id = outputs.finalised?.id ?? this.#protocol.chainOf?.(node)[0] ?? ''
    const state = access.stateAfter(node, id)
    this.#last = state && { at: state.block.height, block: id, hash: state.hash() }
    return this.#last
  }

  /** An edit of the rule `final` may lower the last final block, but clients have seen the recorded one as final. */
  #isCovered(outputs: OutputSummary): boolean {
    if (this.#last === undefined) return false
    const { at, block } = this.#last
    return at >= (outputs.finalised?.height ?? 0) && (at === 0 || outputs.blockAt(at)?.id === block)
  }

  /** @returns the height of the head; undefined if the chain has no state */
  #replayToHead(node: AnyNode): number | undefined {
    try {
      return chainStateOf(this.#protocol)?.stateAtHead(node).block.height
    } catch (error) {
      if (!(error instanceof RuleError)) throw error
      throw new ChangedStateError(
        `${this.#protocol.name} cannot replay the blocks in ${this.#directory}, which are kept: ${error.message}`,
      )
    }
  }

  #hasChanged({ block, hash }: FinalState, node: AnyNode): boolean {
    const access = chainStateOf(this.#protocol)
    if (!access) return true
    try {
      // A record from another directory names a block that this node lacks, and proves nothing.
      return (access.stateAfter(node, block)?.hash() ?? hash) !== hash
    } catch (error) {
      if (error instanceof RuleError) return true
      throw error
    }
  }

  #refusal({ at }: FinalState, headHeight = at): ChangedStateError {
    return new ChangedStateError(
      `the rules of ${this.#protocol.name} now give another state after the final block at height ${formatInteger(at)} in ${this.#directory}: they have changed, or are not pure. The data is kept. Go back to the old rules and parameters, make the change apply only above the heads of all nodes (this one is at height ${formatInteger(headHeight)}), or use a new, empty directory. To accept the new states, delete ${finalStatePath(this.#directory)}, and the same file of each other node`,
    )
  }
}
