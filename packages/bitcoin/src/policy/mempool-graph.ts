/** Ancestors and descendants in the mempool. */

import type { Identifier, Outpoint } from '@quorate/bitcoin-rules'
import type { MempoolEntry } from '@quorate/protocols/nakamoto'

interface Pool<Entry> {
  readonly pool: ReadonlyMap<Identifier, Entry>
  readonly spenders: ReadonlyMap<Outpoint, Identifier>
}

export function parentsOf<Entry extends MempoolEntry>(
  { pool }: Pool<Entry>,
  { transaction }: Entry,
): Entry[] {
  const parents = new Set(transaction.inputs.map(({ previousId }) => previousId))
  return [...parents].flatMap((id) => pool.get(id) ?? [])
}

export function childrenOf<Entry extends MempoolEntry>(
  { pool, spenders }: Pool<Entry>,
  { transaction }: Entry,
): Entry[] {
  const children = new Set(transaction.creates.flatMap((outpoint) => spenders.get(outpoint) ?? []))
  return [...children].flatMap((id) => pool.get(id) ?? [])
}

export function ancestorsOf<Entry extends MempoolEntry>(node: Pool<Entry>, pooled: Entry): Entry[] {
  return reachable(pooled, (one) => parentsOf(node, one))
}

export function descendantsOf<Entry extends MempoolEntry>(
  node: Pool<Entry>,
  pooled: Entry,
): Entry[] {
  return reachable(pooled, (one) => childrenOf(node, one))
}

/** These transactions in an order that a block or a peer accepts. */
export function parentsFirst<Entry extends MempoolEntry>(
  node: Pool<Entry>,
  some: Iterable<Entry>,
): Entry[] {
  return Array.from(some, (pooled) => ({ pooled, ancestors: ancestorsOf(node, pooled).length }))
    .sort((one, other) => one.ancestors - other.ancestors)
    .map(({ pooled }) => pooled)
}

export function feesOf(some: readonly MempoolEntry[]): number {
  return some.reduce((sum, { fee }) => sum + fee, 0)
}

/** All that can be reached from `start` in one step or more, each once. */
function reachable<Entry extends MempoolEntry>(
  start: Entry,
  next: (pooled: Entry) => Entry[],
): Entry[] {
  const found = new Set([start])
  for (const pooled of found) for (const other of next(pooled)) found.add(other)
  found.delete(start)
  return [...found]
}
