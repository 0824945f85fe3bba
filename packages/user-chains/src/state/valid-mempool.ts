import { transactionRefusal } from '@quorate/protocol-api/contract/chain-state'
import { addToMempool, transactionIdOf } from '@quorate/protocols/chains/mempool'
import type { NodeBlock } from '../messages.ts'
import type { RuleError } from '../rules.ts'
import type { RulesNode } from '../rules-node.ts'
import type { State } from './block-states.ts'
import { valueAt } from './persistent-map.ts'
import { StateTransition } from './state-transition.ts'

// The mempool, in order of arrival, is always a valid sequence of transactions for the node's next block. So the node
// can put any prefix of it in that block, and a transaction may depend on another one that is in no block yet.

interface MempoolNode extends RulesNode {
  readonly mempoolChanges: Map<string, string>
  stateAfter(block: NodeBlock): State
  onRuleFailure(error: RuleError): void
}

/** @returns why the rules refuse the transaction. A known transaction and a full mempool are no such reasons. */
export function admitIfValid(
  node: MempoolNode,
  transaction: Uint8Array,
  isFromClient = false,
): string | undefined {
  const { arrivals } = node
  const id = addToMempool(node, transaction)
  if (id === undefined || node.arrivals === arrivals) return undefined
  const transition = nextTransition(node)
  const impurity = isFromClient ? transition.impurityOf(transaction) : undefined
  const reason = impurity ?? transition.apply(transaction)
  if (reason === undefined) return undefined
  node.mempool.delete(id)
  node.arrivals = arrivals
  return reason
}

/** Tries a transaction that the node does not have, on a copy of its mempool's changes. */
export function refusalOf(node: MempoolNode, transaction: Uint8Array): string | undefined {
  const id = transactionIdOf(node, transaction)
  if (node.mempool.has(id) || node.includedAt.has(id)) return undefined
  return nextTransition(node, new Map(node.mempoolChanges), () => {}).apply(transaction)
}

/**
 * Drops the transactions that the new head's state refuses, and tells the clients that wait for them.
 * @param arrivalsBefore later arrivals come from undone blocks. They go first, since the others may depend on them.
 */
export function revalidateMempool(node: MempoolNode, arrivalsBefore: number): void {
  node.mempoolChanges.clear()
  const transition = nextTransition(node)
  const entries = [...node.mempool].sort(([, left], [, right]) => left.arrival - right.arrival)
  const undone = entries.filter(([, { arrival }]) => arrival > arrivalsBefore)
  const reasons = new Map<string, string>()
  node.arrivals = 0
  for (const [id, { transaction }] of undone.concat(
    entries.slice(0, entries.length - undone.length),
  )) {
    const reason = transition.apply(transaction)
    if (reason === undefined) {
      node.arrivals += 1
      node.mempool.set(id, { transaction, arrival: node.arrivals })
    } else {
      node.mempool.delete(id)
      reasons.set(id, reason)
    }
  }
  if (reasons.size > 0) refuseClients(node, reasons)
}

function refuseClients(node: MempoolNode, reasons: ReadonlyMap<string, string>): void {
  // A map has no order that a protocol may depend on.
  const clients = [...node.waitingClients].sort(([left], [right]) => left - right)
  for (const [client, { request, transaction }] of clients) {
    const reason = reasons.get(transaction)
    if (reason === undefined) continue
    node.waitingClients.delete(client)
    node.host.reply(request, transactionRefusal(reason))
  }
}

function nextTransition(
  node: MempoolNode,
  changes = node.mempoolChanges,
  onFailure = (error: RuleError) => node.onRuleFailure(error),
): StateTransition {
  const { head, host, rules } = node
  const state = node.stateAfter(head)
  return new StateTransition(
    rules,
    { height: head.height + 1, maker: host.self },
    { before: (key) => valueAt(state, key), changes },
    onFailure,
  )
}
