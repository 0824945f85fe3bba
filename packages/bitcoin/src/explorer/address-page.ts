import type { TransactionOutput } from '@quorate/bitcoin-rules'
import { type Html, html } from '@quorate/reports/diagram/html'
import { addressOf } from '../keys/address.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import { scriptHashOf } from '../node/script-hash.ts'
import { sumOf } from '../policy/fees.ts'
import { coinsText } from '../rpc/amount.ts'
import { scriptText } from '../rpc/script-text.ts'
import type { ChainView } from './chain-view.ts'
import { actionButton, type Page } from './page.ts'
import { detailList, listing, pluralize, transactionLink } from './page-parts.ts'

export function addressPage(
  view: ChainView,
  scriptPubKey: Uint8Array,
  query: URLSearchParams,
): Page {
  const { node } = view
  const scriptHash = scriptHashOf(scriptPubKey)
  const address = addressOf(scriptPubKey, 'regtest')
  const waiting = waitingOf(node, scriptHash)
  const coins = node.unspent(scriptHash).map(({ coin }) => coin)
  return {
    title: `Address ${address}`,
    headline: [
      `This address has ${coinsText(sumOf(coins))} BTC.`,
      waiting.length > 0 && `That counts ${pluralize(waiting.length, 'payment')} in the mempool.`,
    ],
    actions: actionButton(`pay?to=${address}`, 'Pay 1 BTC to this address'),
    body: [
      addressHistory(view, scriptHash, query),
      detailList('Details', {
        Address: html`<code>${address}</code>`,
        Script: html`<code>${scriptText(scriptPubKey)}</code>`,
        Unspent: pluralize(coins.length, 'output'),
      }),
    ],
  }
}

/** The transactions that pay to a script or spend from it, newest first. */
export function addressHistory(
  { node, unit, amountText }: ChainView,
  scriptHash: string,
  query: URLSearchParams,
): Html {
  const sum = (outputs: readonly TransactionOutput[]) => sumOf(outputs.filter(paysTo(scriptHash)))
  return listing(
    [...node.history.ofScript(scriptHash), ...waitingOf(node, scriptHash)].reverse(),
    query,
    {
      title: 'Transactions',
      empty: 'No payment to it is in the chain or the mempool.',
      columns: ['Transaction', `In or out, ${unit}`, 'Depth'],
      cells: ({ transaction }) => [
        transactionLink(transaction.id),
        amountText(sum(transaction.outputs) - sum(node.spentBy(transaction))),
        node.confirmations(transaction.id) || 'mempool',
      ],
    },
  )
}

function waitingOf(node: RegtestNode, scriptHash: string) {
  return [...node.machine.pool.values()].filter(({ transaction }) =>
    [...transaction.outputs, ...node.spentBy(transaction)].some(paysTo(scriptHash)),
  )
}

function paysTo(scriptHash: string): (output: TransactionOutput) => boolean {
  return ({ lockingScript }) => scriptHashOf(lockingScript) === scriptHash
}
