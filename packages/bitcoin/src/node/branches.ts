import { type BlockEntry, forkPoint } from '@quorate/protocols/nakamoto'
import type { RegtestNode } from './regtest-node.ts'

/** By the names of `getchaintips`. */
export type BlockStatus = 'active' | 'valid-fork' | 'headers-only' | 'invalid'

export interface Branch {
  readonly end: BlockEntry
  /** The last block that it shares with the active chain. */
  readonly fork: BlockEntry
}

/** The active chain and all branches beside it, the highest first. */
export function branchesOf({ machine, tip }: RegtestNode): Branch[] {
  const beside = [...machine.sideBlocks.keys(), ...machine.headers.keys()].flatMap(
    (id) => machine.entryOf(id) ?? [],
  )
  const parents = new Set(beside.map(({ parent }) => parent))
  return [tip, ...beside.filter((entry) => !parents.has(entry))]
    .sort((one, other) => other.height - one.height)
    .map((end) => ({ end, fork: forkPoint(end, tip) }))
}

export function statusOf({ machine }: RegtestNode, entry: BlockEntry): BlockStatus {
  if (machine.isActive(entry)) return 'active'
  if (machine.marks.has(entry.id)) return 'invalid'
  return machine.isStored(entry) ? 'valid-fork' : 'headers-only'
}
