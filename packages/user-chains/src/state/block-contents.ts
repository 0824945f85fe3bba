import { shortened } from '@quorate/primitives/shortened-text'
import type { BlockContents } from '@quorate/protocol-api/contract/presentation'
import { nonceLabel, splitNonce } from '@quorate/protocol-api/contract/transaction-nonce'
import { type NodeBlock, sealedOf } from '../messages.ts'
import { entriesFrom } from './persistent-map.ts'
import { type StateNode, stateIfAny } from './state-node.ts'
import { textOf } from './state-transition.ts'

// A recording has these for every block, so they are limited.
const maxShownTransactions = 16
const maxShownKeys = 24
const maxShownCharacters = 80

/** What the lab shows of a block's transactions, and of the state after it. */
export function contentsOf(node: StateNode, block: NodeBlock): BlockContents {
  const { transactions } = sealedOf(block)
  const entries: [string, string][] = []
  for (const [key, json] of entriesFrom(stateIfAny(node, block)?.value, '')) {
    entries.push([key, clipped(json)])
    if (entries.length > maxShownKeys) break
  }
  return {
    transactions: transactions
      .slice(0, maxShownTransactions)
      .map((one) => splitNonce(textOf(one) ?? ''))
      .map(({ text, nonce }) => clipped(text) + nonceLabel(nonce)),
    transactionCount: transactions.length,
    state: entries.slice(0, maxShownKeys),
    hasMoreKeys: entries.length > maxShownKeys,
  }
}

function clipped(text: string): string {
  return shortened(text, maxShownCharacters)
}
