import { formatInteger } from '@quorate/primitives/quantity'
import { type Content, html } from '@quorate/reports/diagram/html'
import { isUndoneLocally, type NetworkStatus, type Payment } from '../network/network-status.ts'
import {
  coins,
  controlButton,
  nameLabel,
  partyLabel,
  payeesLabel,
  undoneLabel,
  undoneReason,
  withoutBidiControls,
} from './network-parts.ts'
import type { NetworkView } from './network-view.ts'
import { identityOf, nodeField } from './node-field.ts'
import { documentOf, followBox, type Page } from './page.ts'
import { pluralize } from './page-parts.ts'

const maxAlerts = 3
/** `activity` already shows these states. */
const shownElsewhere = ['offline', 'take-back']

/** Adds what every page of a private network's node shows: its state, its notices and undone payments. */
export function networkDocument({ status, undone }: NetworkView, page: Page): string {
  const further = undone.length - maxAlerts
  // A notice may quote the name of a peer.
  const notices = status.notices
    .filter(({ kind }) => !shownElsewhere.includes(kind))
    .map(({ text }) => html`<p class="notice">${withoutBidiControls(text)}</p>`)
  return documentOf(page, {
    site: 'Quorate',
    tagline: 'A private Bitcoin network. Its coins have no value.',
    top: html`<form class="actions" id="controls" method="post" aria-label="This node">
      ${nodeField(identityOf(status))}
      <a class="home" id="home" href="/" data-live>Your node: ${nameLabel(status.name)}</a>
      <span id="actions" data-live>${activity(status)}${page.actions}</span>
      ${followBox}
    </form>
    <div id="undone" role="alert" data-live>${[
      undone.slice(0, maxAlerts).map((payment) => undoneAlert(status, payment)),
      further > 0 &&
        html`<p class="notice">Also undone: ${pluralize(further, 'earlier payment')}.</p>`,
    ]}</div>
    <div id="notices" data-live>${notices}</div>`,
    ifReplaced: html`Another node now answers at this port, or the node has a new token. Do not use an address that you have copied from this page.
      Run <code>quorate status</code>, and open the link that it prints.`,
  })
}

function activity({
  isOnline,
  peers,
  download,
  hashesPerSecond,
  tip,
  takeBack,
}: NetworkStatus): Content {
  const isMining = hashesPerSecond > 0 && download === undefined
  return html`<span class="${!isOnline && 'fault'}">${isOnline ? pluralize(peers.length, 'peer') : 'Offline'}</span>
    <span>Height ${tip.height}</span>
    <span>${isMining ? `Mining at ${formatInteger(hashesPerSecond)} hashes per second` : 'Not mining'}</span>
    ${takeBack && takeBack.state !== 'succeeded' && html`<a class="fault" href="/#race">Taking a payment back</a>`}`
}

function undoneAlert(status: NetworkStatus, payment: Payment): Content {
  const { id, from, amount } = payment
  const subject =
    from.address === status.address
      ? html`Your payment of ${coins(amount)} to ${payeesLabel(status, payment)}`
      : html`A payment of ${coins(amount)} to you from ${partyLabel(status, from)}`
  // The news that the attack has succeeded is dismissed together with this alert.
  const isRacing = status.takeBack?.payment === id && status.takeBack.state === 'ahead'
  return html`<div class="alert" id="undone-${id}">
    <p><strong>${subject} was ${undoneLabel(status, payment)}.</strong> ${undoneReason(status, payment)} ${consequence(status, payment)} <a href="/tx/${id}">See the payment</a></p>
    ${!isRacing && controlButton(`dismiss?id=${id}`, 'Dismiss')}</div>`
}

/** The node does not know which chain the payee follows, or whether a miner will still take the payment. */
function consequence(status: NetworkStatus, payment: Payment): Content {
  if (payment.paidInstead) return 'Only one of the two payments counts.'
  if (isUndoneLocally(status, payment)) return undefined
  return payment.from.address === status.address
    ? 'In your node’s chain, the payee has nothing from this payment.'
    : 'You have nothing from this payment.'
}
