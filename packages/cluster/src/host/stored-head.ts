import type { AnyNode, Protocol } from '@quorate/protocol-api'
import type { BlockAtHeight } from './output-summary.ts'

/**
 * The head of a node that does not output the chain on its disk when it starts, such as a Bitcoin node. Without this, the
 * node's status would have no head until the next block.
 */
export function storedHeadOf(protocol: Protocol, node: AnyNode): BlockAtHeight | undefined {
  const height = protocol.heightOf?.(node) ?? 0
  const id = height > 0 ? protocol.chainOf?.(node).at(-1) : undefined
  return id === undefined ? undefined : { id, height }
}
