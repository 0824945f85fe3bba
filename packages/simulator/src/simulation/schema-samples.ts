import type { AnyNode, AnyNodeClass } from '@quorate/protocol-api'
import { checkNoFieldForgotten, checkNothingForgotten, ForgottenPart } from '@quorate/protocol-api'
import { ProtocolError, thrownText } from '@quorate/protocol-api/contract/protocol-error'

/** The first messages of a run are all checked, and after them one in `messagesApart`. */
const firstMessages = 100
const messagesApart = 1_000
/** The number of nodes whose states are checked at the end of the run. */
const maxNodesChecked = 8
/** After this many bytes no further state is checked: long runs of chains would take seconds. */
const maxStateBytesChecked = 200_000
/** A larger state is not checked at all: values that it shares in memory could fill gigabytes when encoded. */
const maxBytesPerState = 20_000_000

/**
 * Checks a sample of messages and states for parts that their schema does not declare. The simulator would
 * pass such a part by reference, but lose it when it copies, hashes or replays. The run would then not show
 * what the protocol does on other hosts.
 */
export class SchemaSamples {
  readonly #class: AnyNodeClass
  #messages = 0

  constructor(nodeClass: AnyNodeClass) {
    this.#class = nodeClass
  }

  /** @throws ForgottenPart */
  message(message: unknown): void {
    this.#messages += 1
    if (this.#messages > firstMessages && this.#messages % messagesApart !== 0) return
    checkNothingForgotten(this.#class.schema.message, message as never, 'message')
  }

  /**
   * @param isChain the nodes of a chain hold the same blocks, so one node is checked for all
   * @throws ForgottenPart, or ProtocolError for a field whose value has the wrong type
   */
  states(nodes: Iterable<AnyNode>, isChain = false): void {
    const { state } = this.#class
    let left = isChain ? 1 : maxNodesChecked
    let bytes = 0
    for (const node of nodes) {
      if (left === 0 || bytes > maxStateBytesChecked) return
      const size = this.#sizeOf(node)
      if (size > maxBytesPerState) return
      try {
        checkNoFieldForgotten(state, node as never)
      } catch (error) {
        if (error instanceof ForgottenPart) throw error
        throw new ProtocolError(
          `node ${node.host.self} at the end of the run: ${thrownText(error)}`,
        )
      }
      left -= 1
      bytes += size
    }
  }

  #sizeOf(node: AnyNode): number {
    try {
      return this.#class.state.size(node as never)
    } catch {
      // A field has a value of the wrong type, and the check will name it.
      return 0
    }
  }
}
