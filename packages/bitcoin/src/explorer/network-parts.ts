import { satoshisPerCoin } from '@quorate/core/bitcoin-rules'
import { capitalize } from '@quorate/core/captions/caption-text'
import { type Content, type Html, html } from '@quorate/core/diagram/html'
import { formatCoins } from '../network/coin-amount.ts'
import type { NetworkStatus, Party, Payment } from '../network/network-status.ts'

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

/** "5 coins from alice to you" */
export function paymentLabel(status: NetworkStatus, payment: Payment): Html {
  const { amount, from } = payment
  return html`${coins(amount)} from ${partyLabel(status, from)} to ${payeesLabel(status, payment)}`
}

/** "bob (and 10 coins to other addresses)" */
export function payeesLabel(status: NetworkStatus, { to, amountToOthers }: Payment): Html {
  return html`${partyLabel(status, to)}${amountToOthers > 0 && ` (and ${coins(amountToOthers)} to other addresses)`}`
}

/** Says why a payment is undone, in full sentences. */
export function undoneReason({ undoneBlock, reason }: Payment): Content {
  return [
    undoneBlock &&
      html`It was in <a href="/block/${undoneBlock.id}">block ${undoneBlock.height}</a>, but a branch with more work replaced that block. `,
    reason && `${capitalize(reason)}.`,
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
