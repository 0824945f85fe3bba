import { formatCoins } from '../network/coin-amount.ts'
import type { NetworkControls } from '../network/network-controls.ts'
import type { NetworkStatus, Payment } from '../network/network-status.ts'
import type { ChainView } from './chain-view.ts'
import { partyLabel, partyLink } from './network-parts.ts'
import { partiesMatching } from './party-search.ts'

/** The state of a private network's node, read once for each request. */
export interface NetworkView extends ChainView {
  readonly controls: NetworkControls
  readonly status: NetworkStatus
  /** The owner's payments, newest first. */
  readonly payments: readonly Payment[]
  /** The undone payments between the owner and others, unless the owner has dismissed their alerts. */
  readonly undone: readonly Payment[]
}

export function networkView(controls: NetworkControls): NetworkView {
  const status = controls.status()
  const payments = controls.ownPayments()
  const dismissed = new Set(controls.dismissedAlerts.all)
  return {
    node: controls.node,
    unit: 'coins',
    amountText: (satoshis) => `${satoshis < 0 ? '−' : ''}${formatCoins(Math.abs(satoshis))}`,
    riskCaveat: 'An attacker with more than half of the hash power succeeds at any depth.',
    minerLabel: (entry) => {
      const miner = controls.minerOf(entry)
      return miner && partyLabel(status, miner)
    },
    addressLinks: (text) =>
      partiesMatching(controls, text).map((party) => partyLink(status, party)),
    controls,
    status,
    payments,
    undone: payments.filter(
      (payment) =>
        payment.state === 'undone' &&
        payment.from.address !== payment.to.address &&
        !dismissed.has(payment.id),
    ),
  }
}
