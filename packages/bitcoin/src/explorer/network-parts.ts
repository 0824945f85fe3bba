import { satoshisPerCoin } from '@quorate/bitcoin-rules'
import { capitalize } from '@quorate/protocol-api/text/caption-text'
import { type Content, type Html, html } from '@quorate/reports/diagram/html'
import { formatCoins } from '../network/coin-amount.ts'
import type { NetworkControls } from '../network/network-controls.ts'
import {
  isUndoneLocally,
  type NetworkStatus,
  type Party,
  type Payment,
} from '../network/network-status.ts'

export function coins(satoshis: number): string {
  return `${formatCoins(satoshis)} ${satoshis === satoshisPerCoin ? 'coin' : 'coins'}`
}

/** Strangers choose their names. The style sheet clips a name, and it cannot reorder the text around it. */
export function nameLabel(name: string): Html {
  return html`<bdi>${withoutBidiControls(name)}</bdi>`
}

export function withoutBidiControls(text: string): string {
  return text.replace(/\p{Bidi_Control}/gu, '')
}

/** Only the owner's address gets the badge "you". A name always comes with the end of its address. */
export function partyLabel(status: NetworkStatus, { address, name }: Party): Html {
  if (address === status.address) return html`<span class="you">you</span>`
  return html`<span class="party">${name && nameLabel(name)} <span class="mono">…${address.slice(-6)}</span></span>`
}

export function partyLink(status: NetworkStatus, party: Party): Html {
  return html`<a href="/address/${party.address}">${partyLabel(status, party)}</a>`
}

/** "5 coins from alice to you" */
export function paymentLabel(status: NetworkStatus, payment: Payment): Html {
  const { amount, from } = payment
  return html`${coins(amount)} from ${partyLabel(status, from)} to ${payeesLabel(status, payment)}`
}

/** "bob (and 10 coins to other addresses)" */
export function payeesLabel(status: NetworkStatus, { to, amountToOthers }: Payment): Html {
  return html`${partyLabel(status, to)}${amountToOthers > 0 && ` (and ${coins(amountToOthers)} to other addresses)`}`
}

/** "the payment of 5 coins to bob", if this payment was made to take that payment back. */
export function takenBackLink(
  { controls, status }: { readonly controls: NetworkControls; readonly status: NetworkStatus },
  { takesBack }: Payment,
): Html | undefined {
  const taken = takesBack === undefined ? undefined : controls.payment(takesBack)
  return (
    taken &&
    html`<a href="/tx/${taken.id}">the payment of ${coins(taken.amount)}</a> to ${payeesLabel(status, taken)}`
  )
}

/** Ends a sentence about a block that no other node is known to have followed. */
export const onlyHere = ', so far only on your node'

/** "undone", with a restriction if the other nodes may disagree. */
export function undoneLabel(status: NetworkStatus, payment: Payment): string {
  return `undone${isUndoneLocally(status, payment) ? onlyHere : ''}`
}

/**
 * Whether a payment is in a block that no other node is known to follow. Peers take a moment to report every new
 * block, which is not worth a warning unless the node is alone or in a race.
 */
export function isConfirmedLocally(
  { sharedHeight, peers, takeBack }: NetworkStatus,
  { block }: Payment,
): boolean {
  const isApart = peers.length === 0 || takeBack?.state === 'ahead'
  return isApart && block !== undefined && block.height > sharedHeight
}

/** Says why a payment is undone, and whether it may still count elsewhere, in full sentences. */
export function undoneReason(status: NetworkStatus, payment: Payment): Content {
  const { undoneBlock, reason } = payment
  return [
    undoneBlock &&
      html`It was in <a href="/block/${undoneBlock.id}">block ${undoneBlock.height}</a>, but a branch with more work replaced that block. `,
    reason && `${capitalize(reason)}.`,
    isUndoneLocally(status, payment) &&
      ' No other node is known to follow your branch, so the payment may still count for the others.',
  ]
}

/** A button that can stand anywhere on the page, because it names its form. */
export function controlButton(action: string, label: string, attributes?: Html): Html {
  return html`<button form="controls" formaction="/explorer/${action}" ${attributes}>${label}</button>`
}

/** Nothing, unless the owner has made this payment to somebody else and it is in the chain or the mempool. */
export function takeBackButton(
  { address, takeBack }: NetworkStatus,
  { id, from, to, state, waitsForMempool }: Payment,
): Content {
  if (from.address !== address || to.address === address || state === 'undone' || waitsForMempool)
    return undefined
  if (takeBack?.payment === id && takeBack.state !== 'succeeded') return undefined
  return controlButton(`take-back?id=${id}`, 'Take this payment back')
}
