import type { Transaction, TransactionOutput } from '@quorate/bitcoin-rules'
import { shortened } from '@quorate/primitives/shortened-text'
import { capitalize } from '@quorate/protocol-api/text/caption-text'
import { type Content, html } from '@quorate/reports/diagram/html'
import { addressOf } from '../keys/address.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import { sumOf, virtualSize } from '../policy/fees.ts'
import { scriptText } from '../rpc/script-text.ts'
import { blockTree } from './block-tree.ts'
import type { ChainView } from './chain-view.ts'
import type { Page } from './page.ts'
import {
  blockLink,
  detailList,
  feeOfPayment,
  listing,
  pluralize,
  transactionLink,
} from './page-parts.ts'
import {
  depthVerdict,
  type RiskSettings,
  riskLadder,
  riskSettingsForm,
  riskSettingsOf,
  riskText,
} from './reversal-risk.ts'

const maxScriptText = 120

/** The page of one transaction, from the mempool to its final depth. */
export function paymentPage(
  view: ChainView,
  transaction: Transaction,
  query: URLSearchParams,
): Page {
  const { node, unit } = view
  const { id, spends, creates, outputs, isCoinbase } = transaction
  const settings = riskSettingsOf(query)
  const depth = node.confirmations(id)
  const fee = feeOfPayment(node, transaction)
  return {
    title: `Transaction ${id.slice(0, 12)}`,
    headline:
      depth === undefined
        ? outcomeOf(node, transaction)
        : progressOf(node, transaction, depth, settings),
    tree: blockTree(view, { chosen: node.history.get(id)?.block, withDepths: true }),
    settings: riskSettingsForm(settings),
    body: [
      depth !== undefined && riskLadder(settings, depth, view.riskCaveat),
      detailList('Transaction', {
        Id: html`<code>${id}</code>`,
        Moves: `${view.amountText(sumOf(outputs))} ${unit}`,
        Fee: fee && `${pluralize(fee.satoshis, 'satoshi')}, ${fee.rate}`,
        Size: pluralize(virtualSize(transaction), 'virtual byte'),
        'Lock time': transaction.lockTime,
      }),
      listing(isCoinbase ? [] : spends, query, {
        title: 'Inputs',
        empty: 'None: the reward of a block is new money.',
        columns: ['From', capitalize(unit), 'Made by'],
        cells: (outpoint) => [
          ...outputCells(view, node.output(outpoint)),
          transactionLink(outpoint.slice(0, id.length)),
        ],
      }),
      listing([...creates.entries()], query, {
        title: 'Outputs',
        columns: ['To', capitalize(unit), 'Spent by'],
        cells: ([index, outpoint]) => {
          const spender = node.spenderOf(outpoint)
          return [
            ...outputCells(view, outputs[index]),
            spender === undefined ? 'nobody' : transactionLink(spender),
          ]
        },
      }),
    ],
  }
}

function progressOf(
  node: RegtestNode,
  { id, isCoinbase }: Transaction,
  depth: number,
  settings: RiskSettings,
): Page['headline'] {
  const block = node.history.get(id)?.block
  if (block === undefined)
    return [
      'The payment waits in the mempool.',
      'Its payer can still replace it by paying a higher fee.',
    ]
  return [
    `The ${isCoinbase ? 'reward' : 'payment'} is ${pluralize(depth, 'block')} deep${depthVerdict(settings, depth)}.`,
    html`It is in ${blockLink(block)}. An attacker with ${settings.attackerPercent}% of the hash power
      reverses it with a probability of ${riskText(settings, depth)}.`,
  ]
}

/** The fate of a transaction that is in neither the chain nor the mempool. */
function outcomeOf(node: RegtestNode, transaction: Transaction): Page['headline'] {
  if (transaction === node.chain.genesis.transactions[0])
    return ['This is the reward of the genesis block.', 'The rules let nobody spend it.']
  const [conflict] = node.conflictsOf(transaction)
  if (conflict !== undefined)
    return [
      'The payment was reversed.',
      html`Transaction ${transactionLink(conflict)} spends the same coin.`,
    ]
  return ['This transaction does not count.', 'It is neither in the chain nor in the mempool.']
}

function outputCells(view: ChainView, output: TransactionOutput | undefined): Content[] {
  if (output === undefined) return ['unknown', 'unknown']
  const address = addressOf(output.lockingScript, 'regtest')
  const value = view.amountText(output.value)
  if (address !== undefined)
    return [html`<a class="mono" href="/address/${address}">${address}</a>`, value]
  const text = scriptText(output.lockingScript)
  return [html`<code>${shortened(text, maxScriptText)}</code>`, value]
}
