import type { NodeId } from '../contract/index.ts'

/** Sets of nodes without which a protocol does not even start, such as a fixed leader. Their loss excuses a stall. */
export type NeededNodes = readonly (readonly NodeId[])[]

/** The sets that contain no other set, each once and in ascending order. */
export function minimalSets(sets: NeededNodes): NodeId[][] {
  const sorted = sets
    .map((set) => [...new Set(set)].sort((left, right) => left - right))
    .sort((left, right) => left.length - right.length || compareNodes(left, right))
  const kept: NodeId[][] = []
  for (const set of sorted)
    if (!kept.some((smaller) => smaller.every((node) => set.includes(node)))) kept.push(set)
  return kept
}

function compareNodes(left: readonly NodeId[], right: readonly NodeId[]): number {
  return left.map((node, i) => node - (right[i] as NodeId)).find(Boolean) ?? 0
}
