/**
 * Replacement by fee. On a real chain a transaction takes the place of those in the pool that spend the same
 * coins, and of all that build on them, if it pays enough more. They need not have asked for it (BIP125,
 * without its first rule: Bitcoin Core since version 28). In the simulator the first of two stays.
 */

import type { Identifier } from '../../bitcoin-rules/identifier.ts'
import { violation } from '../../bitcoin-rules/rule-violation.ts'
import type { Transaction } from '../../bitcoin-rules/transaction.ts'
import { ancestry, type MempoolRejection } from './mempool.ts'
import type { MempoolEntry } from './nakamoto.state.ts'
import type { Nakamoto } from './nakamoto.ts'

/** A transaction replaces at most so many, with those that build on them. */
const maxReplaced = 100
/** What a replacement pays beyond what it replaces: satoshis for every 1,000 virtual bytes of its own. */
const incrementalFee = 100

/** The transactions in the pool that spend a coin that this one spends too. */
export function conflictsOf(node: Nakamoto, { spends }: Transaction): Set<Identifier> {
  const conflicts = new Set<Identifier>()
  for (const outpoint of spends) {
    const conflict = node.spenders.get(outpoint)
    if (conflict !== undefined) conflicts.add(conflict)
  }
  return conflicts
}

/** Why a transaction may not even bid for the coins of its rivals, if there are any. */
export function checkConflicts(
  node: Nakamoto,
  { id, spends }: Transaction,
  conflicts: ReadonlySet<Identifier>,
): MempoolRejection | undefined {
  if (conflicts.size === 0) return undefined
  if (node.chain.verifyScripts === undefined) {
    const spent = spends.find((outpoint) => node.spenders.has(outpoint))
    return violation('double-spend', `another transaction in the pool spends ${spent} already`)
  }
  if (!conflicts.has(id)) return undefined
  return {
    kind: 'policy',
    core: 'txn-same-nonwitness-data-in-mempool',
    message: `transaction ${id} is in the pool with another witness`,
  }
}

/** Why a transaction may not take the place of its rivals; undefined if it may. */
export function checkReplacement(
  node: Nakamoto,
  { transaction, fee, weight }: MempoolEntry,
  conflicts: ReadonlySet<Identifier>,
): MempoolRejection | undefined {
  const refuse = (core: string, why: string) =>
    ({
      kind: 'policy',
      core,
      message: `transaction ${transaction.id} replaces none: ${why}`,
    }) as const
  for (const id of ancestry(node, transaction)) {
    if (conflicts.has(id)) {
      return refuse(
        'bad-txns-spends-conflicting-tx',
        `it builds on ${id}, whose place it would take`,
      )
    }
  }
  const parents = new Set<Identifier>()
  for (const id of conflicts) {
    const conflict = node.pool.get(id) as MempoolEntry
    if (fee * conflict.weight <= conflict.fee * weight) {
      return refuse('insufficient fee', `it pays no more a byte than ${id}`)
    }
    for (const { previousId } of conflict.transaction.inputs) parents.add(previousId)
  }
  const replaced = withDescendants(node, conflicts)
  if (replaced.length > maxReplaced) {
    return refuse(
      'too many potential replacements',
      `${replaced.length} would have to go, but at most ${maxReplaced} may`,
    )
  }
  const added = transaction.inputs.find(
    ({ previousId }) => node.pool.has(previousId) && !parents.has(previousId),
  )
  if (added !== undefined) {
    return refuse(
      'replacement-adds-unconfirmed',
      `it waits for ${added.previousId}, and they do not`,
    )
  }
  let min = Math.ceil((incrementalFee * Math.ceil(weight / 4)) / 1_000)
  for (const pooled of replaced) min += pooled.fee
  if (fee >= min) return undefined
  return refuse('insufficient fee', `it pays ${fee} satoshis, but must pay ${min} at least`)
}

/** These transactions and all that build on them, each once. */
function withDescendants(node: Nakamoto, ids: ReadonlySet<Identifier>): MempoolEntry[] {
  const found = new Set(ids)
  const pooled: MempoolEntry[] = []
  for (const id of found) {
    const one = node.pool.get(id) as MempoolEntry
    pooled.push(one)
    for (const outpoint of one.transaction.creates) {
      const child = node.spenders.get(outpoint)
      if (child !== undefined) found.add(child)
    }
  }
  return pooled
}
