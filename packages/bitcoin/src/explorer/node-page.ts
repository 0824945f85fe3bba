import { formatInteger } from '@quorate/primitives/quantity'
import { html } from '@quorate/reports/diagram/html'
import { attackControls, raceState } from './attack-sections.ts'
import { coins } from './network-parts.ts'
import { minerList, networkDetails, peerList } from './network-sections.ts'
import { networkTree } from './network-tree.ts'
import type { NetworkView } from './network-view.ts'
import type { Page } from './page.ts'
import { balanceHeadline, paymentList, walletForms } from './wallet-sections.ts'

/** The home page of a private network's node. */
export function nodePage(view: NetworkView, query: URLSearchParams): Page {
  const { status } = view
  const { name, download, balance } = status
  const wallet = walletForms(status, query)
  if (download !== undefined)
    return {
      title: `${name}: downloading`,
      headline: [
        'Your node is downloading the chain.',
        'It verifies every block, and starts to mine when it has them all.',
      ],
      wallet,
      tree: html`<label>Verified ${formatInteger(download.height)} of ${formatInteger(download.targetHeight)} blocks
        <progress value="${download.height}" max="${Math.max(1, download.targetHeight)}"></progress></label>`,
      body: [peerList(status, query), networkDetails(status)],
    }
  return {
    title: `${name}: ${view.undone.length > 0 ? 'a payment was undone' : coins(balance.spendable)}`,
    headline: balanceHeadline(view),
    wallet,
    tree: html`${networkTree(view)}<div id="race" aria-live="polite">${raceState(view)}</div>`,
    body: [
      paymentList(view, query),
      attackControls(status),
      minerList(view, query),
      networkDetails(status),
      peerList(status, query),
    ],
  }
}
