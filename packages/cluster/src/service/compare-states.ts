import type { BlockState } from '../wire/chain-status.ts'

/** The hashes that one node has reported. */
export interface NodeStates<Name> {
  readonly name: Name
  readonly states: readonly BlockState[]
}

export interface StateComparison<Name> {
  /** `equal` needs a hash from every node. It is `unknown` if some are missing, and the others do not differ. */
  readonly result: 'equal' | 'different' | 'unknown'
  /** The block at which the states were compared. Null unless two nodes have reported one block. */
  readonly block: { readonly id: string; readonly height: number } | null
  /** The nodes, by the hash of their state after that block. */
  readonly groups: readonly { readonly hash: string; readonly nodes: readonly Name[] }[]
  /** The nodes that have reported no hash for that block. */
  readonly notCompared: readonly Name[]
}

/** Why two nodes can have different states after the same block. */
export const causeOfDifferentStates =
  'Either apply, applyReward or reward is not pure, or the nodes run different rules.'

/** Compares at the highest block where the states differ, or else at the highest block that the most nodes share. */
export function compareStates<Name>(nodes: readonly NodeStates<Name>[]): StateComparison<Name> {
  const blocks = new Map(nodes.flatMap(({ states }) => states.map((one) => [one.id, one.height])))
  const comparisons = [...blocks]
    .map(([id, height]) => compareAt({ id, height }, nodes))
    .filter(({ notCompared }) => nodes.length - notCompared.length > 1)
    .sort((a, b) => b.block.height - a.block.height)
  return (
    comparisons.find(({ result }) => result === 'different') ??
    comparisons.sort((a, b) => a.notCompared.length - b.notCompared.length)[0] ?? {
      result: 'unknown',
      block: null,
      groups: [],
      notCompared: nodes.map(({ name }) => name),
    }
  )
}

function compareAt<Name>(
  block: { readonly id: string; readonly height: number },
  nodes: readonly NodeStates<Name>[],
) {
  const byHash = new Map<string, Name[]>()
  const notCompared: Name[] = []
  for (const { name, states } of nodes) {
    const hash = states.find(({ id }) => id === block.id)?.hash
    if (hash === undefined) notCompared.push(name)
    else byHash.set(hash, [...(byHash.get(hash) ?? []), name])
  }
  const groups = [...byHash].map(([hash, nodes]) => ({ hash, nodes }))
  const unlessDifferent = notCompared.length === 0 ? 'equal' : 'unknown'
  const result = groups.length > 1 ? 'different' : unlessDifferent
  return { result, block, groups, notCompared } as const
}
