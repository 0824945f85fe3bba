/** What a private network adds to the explorer's pages of a transaction and of an address. */
import type { Transaction } from '@quorate/bitcoin-rules'
import { html } from '@quorate/reports/diagram/html'
import { addressOf } from '../keys/address.ts'
import type { Payment } from '../network/network-status.ts'
import { scriptHashOf } from '../node/script-hash.ts'
import { addressHistory } from './address-page.ts'
import {
  coins,
  isConfirmedLocally,
  onlyHere,
  partyLabel,
  paymentLabel,
  takeBackButton,
  takenBackLink,
  undoneLabel,
  undoneReason,
} from './network-parts.ts'
import { networkTree } from './network-tree.ts'
import type { NetworkView } from './network-view.ts'
import type { Page } from './page.ts'
import { detailList, pluralize, transactionLink } from './page-parts.ts'
import { paymentPage } from './payment-page.ts'

export function networkPaymentPage(
  view: NetworkView,
  transaction: Transaction,
  query: URLSearchParams,
): Page {
  const { status, controls } = view
  const page = paymentPage(view, transaction, query)
  const payment = transaction.isCoinbase ? undefined : controls.payment(transaction.id)
  if (payment === undefined) return page
  // Without the blocks that came before it, neither its state nor its payer is known.
  if (status.download && payment.state !== 'confirmed')
    return {
      title: page.title,
      headline: [
        'The node cannot tell yet what has become of this payment.',
        'It is still downloading the chain.',
      ],
      body: [],
    }
  const label = paymentLabel(status, payment)
  const takenBack = takenBackLink(view, payment)
  if (payment.waitsForMempool)
    return {
      ...page,
      headline: [
        'The payment waits for room in the mempool.',
        html`It pays ${label}. The node tries it again after every block.`,
      ],
    }
  if (payment.state !== 'undone')
    return {
      ...page,
      headline: [
        isConfirmedLocally(status, payment)
          ? `The payment has ${pluralize(payment.confirmations, 'confirmation')}${onlyHere}.`
          : page.headline[0],
        html`It pays ${label}${takenBack ? html`, to take back ${takenBack}` : changeClause(payment)}. ${page.headline[1]}`,
      ],
      actions: takeBackButton(status, payment),
    }
  const { conflict } = payment
  return {
    ...page,
    headline: [
      `The payment was ${undoneLabel(status, payment)}.`,
      html`It would have paid ${label}${takenBack && html`, to take back ${takenBack}`}. ${undoneReason(status, payment)}
        ${conflict && html`The conflicting payment is ${transactionLink(conflict)}.`}`,
    ],
    tree: networkTree(view, payment),
  }
}

function changeClause({ amountToOthers }: Payment): string {
  return amountToOthers > 0
    ? ', where the other addresses may include the payer’s change'
    : ', and any change goes back to the payer'
}

export function networkAddressPage(
  view: NetworkView,
  scriptPubKey: Uint8Array,
  query: URLSearchParams,
): Page {
  const address = addressOf(scriptPubKey, 'regtest') as string
  const balance = view.controls.balance(address)
  const isOwn = address === view.status.address
  return {
    title: `Address ${address}`,
    headline: [
      `${isOwn ? 'Your' : 'This'} address has ${coins(balance.confirmed)} in the chain.`,
      !isOwn && html`<a href="/?to=${address}">Pay this address</a>`,
    ],
    body: [
      addressHistory(view, scriptHashOf(scriptPubKey), query),
      detailList('Details', {
        Address: html`<code>${address}</code>`,
        'Shown as': partyLabel(view.status, balance),
        Spendable: coins(balance.spendable),
        'Immature rewards': coins(balance.immature),
        Incoming: coins(balance.incoming),
      }),
    ],
  }
}
