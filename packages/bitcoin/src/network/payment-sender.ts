import type { Transaction } from '@quorate/bitcoin-rules'
import { WriteRefused } from '../log-writer.ts'
import { PaymentRefused } from './network-errors.ts'
import { canAccept } from './paying.ts'
import type { PaymentTracker } from './payment-tracker.ts'
import type { StoredNode } from './stored-node.ts'

/** Makes each payment durable before the mempool or any peer sees it. */
export class PaymentSender {
  readonly #stored: StoredNode
  readonly #tracker: PaymentTracker
  /** Resolves when the payment that is being stored has reached the mempool, or has failed. */
  #busy: Promise<void> | undefined

  constructor(stored: StoredNode, tracker: PaymentTracker) {
    this.#stored = stored
    this.#tracker = tracker
  }

  /** The coins of a payment that is being stored look unspent, so whatever selects coins must start through this. */
  async whenIdle<T>(act: () => T): Promise<Awaited<T>> {
    while (this.#busy) await this.#busy
    return await act()
  }

  /**
   * Stores a signed payment, adds it to the mempool, and announces it. Call this within `whenIdle`.
   * @param formKey is stored in the same record
   * @returns false if one of its coins has been spent or undone since it was drafted
   * @throws PaymentRefused if nothing was paid, StorageFailure if the outcome is unknown
   */
  async send(payment: Transaction, formKey?: string): Promise<boolean> {
    if (!canAccept(this.#stored.node, payment, this.#tracker.reserved())) return false
    const sent = this.#storeAndSubmit(payment, formKey)
    const release = () => {
      this.#busy = undefined
    }
    this.#busy = sent.then(release, release)
    await sent
    return true
  }

  async #storeAndSubmit(payment: Transaction, formKey: string | undefined): Promise<void> {
    const { node, transactions, wallets } = this.#stored
    try {
      await transactions.storePayment(payment, formKey)
    } catch (error) {
      throw error instanceof WriteRefused ? new PaymentRefused(error.message) : error
    }
    node.resubmit([payment])
    if (node.transaction(payment.id)) return
    // The chain or the mempool has changed during the sync. The payment is made all the same, since a restart would
    // find it, and it is now like any payment that has left the mempool.
    node.recordSighting(payment)
    for (const wallet of wallets.all) wallet.follow(payment)
    this.#tracker.noteDropped(payment)
  }
}
