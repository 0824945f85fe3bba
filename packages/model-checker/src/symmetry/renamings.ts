import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { Renaming } from '@quorate/protocol-api/contract/schema/rename'

/**
 * Every permutation of these nodes, in lexicographic order. The rest of the `count` nodes stay fixed.
 * @param roles if given, each node keeps its role
 */
export function renamingsOf(
  nodes: readonly NodeId[],
  count: number,
  roles?: readonly string[],
): Renaming[] {
  const sorted = [...nodes].sort((left, right) => left - right)
  return orders(
    sorted,
    sorted.map((node) => roles?.[node]),
    roles,
  ).map((order) => {
    const renaming = Array.from({ length: count }, (_, node) => node)
    for (const [i, node] of sorted.entries()) renaming[node] = order[i] as NodeId
    return renaming
  })
}

/** @param wanted the role that the node at each position must have */
function orders(
  nodes: readonly NodeId[],
  wanted: readonly (string | undefined)[],
  roles: readonly string[] | undefined,
): NodeId[][] {
  if (nodes.length === 0) return [[]]
  return nodes
    .filter((first) => roles?.[first] === wanted[0])
    .flatMap((first) => {
      const others = nodes.filter((node) => node !== first)
      return orders(others, wanted.slice(1), roles).map((rest) => [first, ...rest])
    })
}
