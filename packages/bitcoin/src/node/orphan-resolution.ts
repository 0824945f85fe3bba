/** What the node does with a peer's transaction that arrives before its parent, or needs its child. */

import type { Transaction } from '@quorate/bitcoin-rules'
import type { NodeId } from '@quorate/protocol-api'
import { type Nakamoto, offer } from '@quorate/protocols/nakamoto'
import type { Mempool } from '../policy/mempool.ts'
import type { Orphanage } from '../policy/orphanage.ts'
import { acceptPackage } from '../policy/package-acceptance.ts'
import { isMissingInputs, type Rejection } from '../policy/rejection.ts'

interface RelayingNode extends Nakamoto {
  readonly mempool: Mempool
  readonly orphanage: Orphanage
  acceptTransaction(transaction: Transaction): Rejection | undefined
}

/** Keeps an orphan and requests its parents, or tries a parent with a low fee together with its child. */
export function handleRejection(
  node: RelayingNode,
  from: NodeId,
  transaction: Transaction,
  refused: Rejection,
): void {
  if (isMissingInputs(refused)) return keepOrphan(node, from, transaction)
  node.orphanage.delete(transaction)
  if (!refused.isFeeFailure) return
  // Only the same peer's child counts, so that others cannot block the parent with bad children.
  const child = node.orphanage.childrenOf(transaction).findLast((orphan) => orphan.from === from)
  if (child === undefined) return
  const pair = [transaction, child.transaction]
  if (acceptPackage(node.mempool, pair).failure !== undefined) return
  offer(node, [transaction.id, child.transaction.id], from)
  retryOrphans(node, pair)
}

/** Tries the orphans of transactions that entered the mempool, and then the orphans of those. */
export function retryOrphans(node: RelayingNode, accepted: readonly Transaction[]): void {
  const parents = [...accepted]
  for (const parent of parents) node.orphanage.delete(parent)
  for (const parent of parents) {
    for (const { transaction, from } of node.orphanage.childrenOf(parent)) {
      if (node.pool.has(transaction.id)) continue
      const refused = node.acceptTransaction(transaction)
      if (refused !== undefined) {
        handleRejection(node, from, transaction, refused)
        continue
      }
      node.orphanage.delete(transaction)
      offer(node, [transaction.id], from)
      parents.push(transaction)
    }
  }
}

function keepOrphan(node: RelayingNode, from: NodeId, transaction: Transaction): void {
  if (!node.orphanage.add({ transaction, from })) return
  const parents = new Set(transaction.inputs.map(({ previousId }) => previousId))
  // A peer has the parents of what it relays, so the orphan counts as their announcement.
  node.receive(from, { kind: 'inventory', transactions: [...parents] })
}
