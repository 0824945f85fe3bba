import { randomUUID } from 'node:crypto'
import { type Content, type Html, html } from '@quorate/reports/diagram/html'
import { isUndoneLocally, type NetworkStatus, type Payment } from '../network/network-status.ts'
import {
  coins,
  isConfirmedLocally,
  partyLabel,
  payeesLabel,
  takeBackButton,
  takenBackLink,
} from './network-parts.ts'
import type { NetworkView } from './network-view.ts'
import { identityOf, nodeField } from './node-field.ts'
import type { Page } from './page.ts'
import { listing, pluralize } from './page-parts.ts'

/** Both lines are always there, so that the form below them does not move with every block. */
export function balanceHeadline({ node, status }: NetworkView): Page['headline'] {
  const { spendable, immature, incoming } = status.balance
  return [
    spendable > 0 ? `You can spend ${coins(spendable)}.` : 'You have no coins to spend yet.',
    html`<small><b>${coins(immature)} immature.</b> Each block that you mine earns a reward, which you can spend
      ${pluralize(node.chain.coinbaseMaturity, 'block')} later.</small>
      <small><b>${coins(incoming)} incoming.</b> You can spend a payment to you when it is in a block.</small>`,
  ]
}

/** The query may suggest a payee. The owner always enters the amount. */
export function walletForms(status: NetworkStatus, query: URLSearchParams): Html {
  const payee = query.get('to') ?? ''
  return html`<div id="wallet">
    <section><h2>Your address</h2>
      <p class="quiet if-answering">Give it to anybody who wants to pay you.</p>
      <p class="quiet if-silent">It is hidden until the node answers. If you have started a new network, open the link that <code>quorate status</code> prints.</p>
      <div class="fields if-answering"><code id="address">${status.address}</code><button id="copy" type="button" aria-live="polite" hidden>Copy</button></div>
    </section>
    <form id="pay" method="post" action="/explorer/pay" autocomplete="off" aria-labelledby="pay-title">
      <h2 id="pay-title">Make a payment</h2>
      ${nodeField(identityOf(status))}
      <input type="hidden" name="key" value="${randomUUID()}">
      <div class="fields">
        <label><span class="quiet">To address</span>
          <input name="to" value="${payee}" placeholder="bcrt1q…" required spellcheck="false" autocapitalize="none"></label>
        <label><span class="quiet">Coins</span>
          <input name="amount" inputmode="decimal" required ${payee !== '' && 'autofocus'}></label>
        <button>Pay</button>
      </div>
      <p id="receipt" aria-live="polite"></p>
    </form></div>`
}

export function paymentList(view: NetworkView, query: URLSearchParams): Html {
  const { status, payments } = view
  return listing(payments, query, {
    title: 'Your payments',
    queryKey: 'payments',
    rowsPerPage: 6,
    empty: 'You have not made or received a payment yet.',
    note: 'A payment has 1 confirmation when it is in a block, and gains another with each later block. The more it has, the harder it is to undo. The payer also pays a small fee to the miner.',
    columns: ['Payment', 'State'],
    cells: (payment) => [
      html`<div class="payment"><span><a href="/tx/${payment.id}">${coins(payment.amount)}</a> ${direction(view, payment)}</span>
        ${takeBackButton(status, payment)}</div>`,
      [
        stateLabel(payment),
        (isConfirmedLocally(status, payment) || isUndoneLocally(status, payment)) &&
          html`<br><span class="quiet">only on your node</span>`,
      ],
    ],
  })
}

function direction(view: NetworkView, payment: Payment): Content {
  const { status } = view
  const { from, to } = payment
  const takenBack = takenBackLink(view, payment)
  if (takenBack) return html`back to yourself: ${takenBack}, and its change`
  if (from.address !== status.address) return html`from ${partyLabel(status, from)}`
  return to.address === status.address
    ? 'back to yourself'
    : html`to ${payeesLabel(status, payment)}`
}

function stateLabel({ state, confirmations, undoneBlock }: Payment): Content {
  switch (state) {
    case 'confirmed':
      return pluralize(confirmations, 'confirmation')
    case 'pending':
      return [
        'waits for a block',
        undoneBlock &&
          html`<br><span class="fault">block ${undoneBlock.height} was replaced</span>`,
      ]
    case 'undone':
      return html`<span class="fault">undone</span>`
  }
}
