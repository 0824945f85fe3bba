import type { NodeId } from '../../model/identity.ts'
import type { Renaming } from '../../model/schema/rename.ts'

/** Every permutation of these nodes, in lexicographic order. The rest of the `count` nodes stay fixed. */
export function renamingsOf(nodes: readonly NodeId[], count: number): Renaming[] {
  const sorted = [...nodes].sort((left, right) => left - right)
  return orders(sorted).map((order) => {
    const renaming = Array.from({ length: count }, (_, node) => node)
    for (const [i, node] of sorted.entries()) renaming[node] = order[i] as NodeId
    return renaming
  })
}

function orders(nodes: readonly NodeId[]): NodeId[][] {
  if (nodes.length === 0) return [[]]
  return nodes.flatMap((first) =>
    orders(nodes.filter((node) => node !== first)).map((rest) => [first, ...rest]),
  )
}
