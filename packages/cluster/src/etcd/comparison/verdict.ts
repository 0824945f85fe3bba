import type { NodeId } from '@quorate/protocol-api'

/** What a member learns about its own store from one comparison. */
export type Verdict =
  /** A majority of the voters has the same hash as this member. */
  | { readonly kind: 'agreed' }
  /** A majority of the voters has one hash, and this member has another. */
  | { readonly kind: 'corrupt'; readonly majority: readonly NodeId[] }
  /** Some voters have another hash, but no hash has a majority, so nobody can tell which store is right. */
  | { readonly kind: 'disputed'; readonly differing: readonly NodeId[] }
  /** No voter has another hash, but too few have answered. */
  | { readonly kind: 'inconclusive' }

/** @param hashes by node, including this member's own. A learner's hash counts against nobody else. */
export function verdictOf(
  self: NodeId,
  voters: readonly NodeId[],
  hashes: ReadonlyMap<NodeId, string>,
): Verdict {
  const own = hashes.get(self)
  const answered = voters.filter((node) => hashes.has(node))
  for (const hash of new Set(hashes.values())) {
    const majority = answered.filter((node) => hashes.get(node) === hash)
    if (2 * majority.length > voters.length)
      return hash === own ? { kind: 'agreed' } : { kind: 'corrupt', majority }
  }
  const differing = answered.filter((node) => hashes.get(node) !== own)
  return differing.length > 0 ? { kind: 'disputed', differing } : { kind: 'inconclusive' }
}

/** Whether further hashes cannot change a verdict. */
export function hasMajority({ kind }: Verdict): boolean {
  return kind === 'agreed' || kind === 'corrupt'
}
