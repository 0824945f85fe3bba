import { Random } from '@quorate/primitives/random'
import { utf8Bytes } from '@quorate/primitives/utf8'
import type { ClientContext } from '@quorate/protocol-api'
import {
  storedTransaction,
  type TextWithNonce,
} from '@quorate/protocol-api/contract/transaction-nonce'
import type { Rules } from '../rules.ts'
import { genesisStateOf } from './block-states.ts'
import { valueAt } from './persistent-map.ts'
import { StateTransition } from './state-transition.ts'

const maxDraws = 100

/**
 * A world has only a few transactions, so one that is refused at once would leave the receipts unchecked. The nonce
 * makes the transactions of different indexes differ.
 */
export function exampleTransaction(
  rules: Rules,
  draw: (context: ClientContext) => string,
  index: number,
): TextWithNonce | undefined {
  const nodes = Array.from({ length: rules.nodes }, (_, node) => node)
  const context = { client: index, sequence: 1, nodes, random: new Random(index + 1) }
  for (let draws = 0; draws < maxDraws; draws += 1) {
    const example = { text: draw(context), nonce: index + 1 }
    if (!isRefusedAtGenesis(rules, example)) return example
  }
  return undefined
}

/** A transaction that makes the rule fail is kept, so that the search reports the failure. */
function isRefusedAtGenesis(rules: Rules, example: TextWithNonce): boolean {
  const state = genesisStateOf(rules)
  const target = { before: (key: string) => valueAt(state, key), changes: new Map() }
  let hasFailed = false
  const transition = new StateTransition(rules, { height: 1, maker: 0 }, target, () => {
    hasFailed = true
  })
  const transaction = utf8Bytes(storedTransaction(example, true))
  if (transition.isImpureExample(transaction)) return false
  return transition.apply(transaction) !== undefined && !hasFailed
}
