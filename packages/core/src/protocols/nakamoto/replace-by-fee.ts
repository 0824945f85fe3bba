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
export function rivalsOf(node: Nakamoto, { spends }: Transaction): Set<Identifier> {
  const rivals = new Set<Identifier>()
  for (const outpoint of spends) {
    const rival = node.spenders.get(outpoint)
    if (rival !== undefined) rivals.add(rival)
  }
  return rivals
}

/** Why a transaction may not even bid for the coins of its rivals, if there are any. */
export function refuseRivals(
  node: Nakamoto,
  { id, spends }: Transaction,
  rivals: ReadonlySet<Identifier>,
): MempoolRejection | undefined {
  if (rivals.size === 0) return undefined
  if (node.chain.verifyScripts === undefined) {
    const spent = spends.find((outpoint) => node.spenders.has(outpoint))
    return violation('double-spend', `another transaction in the pool spends ${spent} already`)
  }
  if (!rivals.has(id)) return undefined
  return {
    kind: 'policy',
    core: 'txn-same-nonwitness-data-in-mempool',
    message: `transaction ${id} is in the pool with another witness`,
  }
}

/** Why a transaction may not take the place of its rivals; undefined if it may. */
export function refuseReplacement(
  node: Nakamoto,
  { transaction, fee, weight }: MempoolEntry,
  rivals: ReadonlySet<Identifier>,
): MempoolRejection | undefined {
  const refuse = (core: string, why: string) =>
    ({
      kind: 'policy',
      core,
      message: `transaction ${transaction.id} replaces none: ${why}`,
    }) as const
  for (const id of ancestry(node, transaction)) {
    if (rivals.has(id)) {
      return refuse(
        'bad-txns-spends-conflicting-tx',
        `it builds on ${id}, whose place it would take`,
      )
    }
  }
  const parents = new Set<Identifier>()
  for (const id of rivals) {
    const rival = node.pool.get(id) as MempoolEntry
    if (fee * rival.weight <= rival.fee * weight) {
      return refuse('insufficient fee', `it pays no more a byte than ${id}`)
    }
    for (const { previousId } of rival.transaction.inputs) parents.add(previousId)
  }
  const replaced = withDescendants(node, rivals)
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
  let least = Math.ceil((incrementalFee * Math.ceil(weight / 4)) / 1_000)
  for (const pooled of replaced) least += pooled.fee
  if (fee >= least) return undefined
  return refuse('insufficient fee', `it pays ${fee} satoshis, but must pay ${least} at least`)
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
