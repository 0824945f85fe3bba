import type { ClientContext } from '@quorate/protocol-api'
import type { ChainStateAccess, StateAtBlock } from '@quorate/protocol-api/contract/chain-state'
import { ProtocolError, thrownText } from '@quorate/protocol-api/contract/protocol-error'
import { isOnChain } from '@quorate/protocols/chains/active-chain'
import { transactionIdOf } from '@quorate/protocols/chains/mempool'
import type { ChainDeclaration } from '../declaration.ts'
import { idOf, type NodeBlock } from '../messages.ts'
import { type Rules, wrongResult } from '../rules.ts'
import { exampleTransaction } from './example-transaction.ts'
import { differences, entriesFrom, valueAt } from './persistent-map.ts'
import { type StateNode, statesOf } from './state-node.ts'
import { changesText } from './state-words.ts'
import { refusalOf } from './valid-mempool.ts'

export function stateAccessOf(
  chain: ChainDeclaration,
  defaultRules: Rules,
): ChainStateAccess<StateNode> {
  const draw = chain.transactions && ((context: ClientContext) => drawTransaction(chain, context))
  return {
    stateAfter: (node, id) => node.blockOf(id) && stateAt(node, node.linked(id)),
    stateAtHead: (node) => stateAt(node, node.head),
    changesText(node, before, after, maxKeys) {
      const stateAfter = (id: string) => node.stateAfter(node.linked(id))
      return changesText(differences(stateAfter(before), stateAfter(after)), maxKeys)
    },
    hasTransaction(node, transaction) {
      const id = transactionIdOf(node, transaction)
      return node.mempool.has(id) || node.includedAt.has(id)
    },
    refusalOf,
    undoneBlockOf(node, transaction) {
      const block = node.blockOf(node.undoneIn.get(transactionIdOf(node, transaction)) ?? '')
      return block && !isOnChain(node, block) ? { id: block.id, height: block.height } : undefined
    },
    drawTransaction: draw,
    appliedTransactions: ({ blocks }) =>
      [...blocks.values()].reduce((sum, { transactions }) => sum + transactions.length, 0),
    exampleTransaction: (index) => exampleTransaction(defaultRules, draw ?? (() => 'tx'), index),
  }
}

function stateAt(node: StateNode, block: NodeBlock): StateAtBlock {
  const state = node.stateAfter(block)
  return {
    block: { id: idOf(block), height: block.height },
    get: (key) => valueAt(state, key),
    entriesFrom: (first) => entriesFrom(state, first),
    hash: () => statesOf(node).hashAfter(block),
  }
}

function drawTransaction(
  { name, transactions = [] }: ChainDeclaration,
  context: ClientContext,
): string {
  try {
    const result: unknown =
      typeof transactions === 'function' ? transactions(context) : context.random.pick(transactions)
    if (typeof result === 'string') return result
    throw wrongResult(result, 'the text of a transaction')
  } catch (error) {
    throw new ProtocolError(`${name}: transactions failed: ${thrownText(error)}`)
  }
}
