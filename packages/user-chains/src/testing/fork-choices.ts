import type { ChainRules } from '../declaration.ts'

type Head = NonNullable<ChainRules<never>['head']>

export const heaviestChain: Head = (current, added) => (added.work > current.work ? added : current)

export const longestChain: Head = (current, added) =>
  added.height > current.height ? added : current

/** The fork choice, except that it refuses a reorg of this many blocks. */
export const withCheckpoint =
  (head: Head, depth: number): Head =>
  (current, added, view) =>
    current.height - current.commonAncestor(added).height < depth
      ? head(current, added, view)
      : current
