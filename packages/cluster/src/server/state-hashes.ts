import { chainStateOf } from '@quorate/protocol-api/contract/chain-state'
import type { ProcessHost } from '../host/process-host.ts'
import type { BlockState } from '../wire/chain-status.ts'

/** The part of a node's status that describes its state. It is empty unless the chain has a state. */
export function stateHashes(
  { protocol, node, outputs }: ProcessHost,
  heights: readonly number[],
): { finalStateHash: string; states: BlockState[] } {
  const access = chainStateOf(protocol)
  if (!access) return { finalStateHash: '', states: [] }
  const chain = protocol.chainOf?.(node) ?? []
  const after = (id: string | undefined) =>
    id === undefined ? undefined : access.stateAfter(node, id)
  return {
    finalStateHash: after(outputs.finalised?.id ?? chain[0])?.hash() ?? '',
    states: heights.flatMap((height) => {
      const state = after(chain[height])
      return state ? { ...state.block, hash: state.hash() } : []
    }),
  }
}
