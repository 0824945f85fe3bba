import type { Client } from '@quorate/cluster'
import type { NodeStatus } from '@quorate/cluster/client/endpoint'
import {
  causeOfDifferentStates,
  compareStates,
  type StateComparison,
} from '@quorate/cluster/service/compare-states'
import { formatInteger } from '@quorate/primitives/quantity'
import { oneLine } from '@quorate/primitives/usage-error'

type Chain = NonNullable<NodeStatus['chain']> & { readonly endpoint: string }

/**
 * Compares the states of the nodes that answer. Undefined unless one of them reports the hash of a state.
 * @param forkHeight the height of the last block that all branches share, if the chain has forked
 */
export async function stateComparison(
  client: Client,
  chains: readonly Chain[],
  forkHeight: number | undefined,
): Promise<StateComparison<string> | undefined> {
  if (chains.every(({ finalStateHash }) => finalStateHash === undefined)) return undefined
  const tips = chains.flatMap(({ head, finalised }) => [head?.height ?? 0, finalised?.height ?? 0])
  // All nodes share the genesis block. A node ignores the last heights of a long list, so the lowest come first.
  const heights = [...new Set([0, forkHeight ?? 0, ...tips])].sort((a, b) => a - b)
  const nodes = chains.map(async ({ endpoint }) => ({
    name: endpoint,
    states: await client.statesAt(endpoint, heights),
  }))
  return compareStates(await Promise.all(nodes))
}

export function stateLines(
  { result, block, groups, notCompared }: StateComparison<string>,
  chains: readonly Chain[],
): string[] {
  if (chains.length === 1) return []
  const where = `at height ${formatInteger(block?.height ?? 0)}`
  if (result === 'different')
    return [
      `The nodes have different states after the same block, ${where}:`,
      ...groups.map(({ hash, nodes }) => `  state ${oneLine(hash)}: ${nodes.join(', ')}`),
      causeOfDifferentStates,
    ]
  if (result === 'equal') return [`The nodes that answer have the same state ${where}.`]
  return [`The state of ${notCompared.join(', ')} could not be compared.`]
}
