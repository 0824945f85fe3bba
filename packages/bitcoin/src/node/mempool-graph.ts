/** Ancestors and descendants in the mempool. */

import type { MempoolEntry, Nakamoto } from '@quorate/core/protocols/nakamoto'

type Pool = Pick<Nakamoto, 'pool' | 'spenders'>

export function parentsOf({ pool }: Pool, { transaction }: MempoolEntry): MempoolEntry[] {
  const parents = new Set(transaction.inputs.map(({ previousId }) => previousId))
  return [...parents].flatMap((id) => pool.get(id) ?? [])
}

export function childrenOf(
  { pool, spenders }: Pool,
  { transaction }: MempoolEntry,
): MempoolEntry[] {
  const children = new Set(transaction.creates.flatMap((outpoint) => spenders.get(outpoint) ?? []))
  return [...children].flatMap((id) => pool.get(id) ?? [])
}

export function ancestorsOf(node: Pool, pooled: MempoolEntry): MempoolEntry[] {
  return reachable(pooled, (one) => parentsOf(node, one))
}

export function descendantsOf(node: Pool, pooled: MempoolEntry): MempoolEntry[] {
  return reachable(pooled, (one) => childrenOf(node, one))
}

/** These transactions in an order that a block or a peer accepts. */
export function parentsFirst(node: Pool, some: Iterable<MempoolEntry>): MempoolEntry[] {
  return Array.from(some, (pooled) => ({ pooled, ancestors: ancestorsOf(node, pooled).length }))
    .sort((one, other) => one.ancestors - other.ancestors)
    .map(({ pooled }) => pooled)
}

export function feesOf(some: readonly MempoolEntry[]): number {
  return some.reduce((sum, { fee }) => sum + fee, 0)
}

/** All that can be reached from `start` in one step or more, each once. */
function reachable(
  start: MempoolEntry,
  next: (pooled: MempoolEntry) => MempoolEntry[],
): MempoolEntry[] {
  const found = new Set([start])
  for (const pooled of found) for (const other of next(pooled)) found.add(other)
  found.delete(start)
  return [...found]
}
