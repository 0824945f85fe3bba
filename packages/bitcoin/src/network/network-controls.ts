import type { BlockEntry } from '@quorate/protocols/nakamoto'
import type { RegtestNode } from '../node/regtest-node.ts'
import type { DismissedAlerts } from './dismissed-alerts.ts'
import type { Balance, NetworkStatus, Party, Payment } from './network-status.ts'

/** What the owner of a node can see and do on its page. */
export interface NetworkControls {
  readonly node: RegtestNode
  readonly dismissedAlerts: DismissedAlerts
  status(): NetworkStatus
  /** @throws RangeError if the address is malformed */
  balance(address: string): Balance
  /** The balances of all addresses that have coins in the active chain. */
  balances(): Balance[]
  /** The payments from and to this node's address, newest first. Block rewards are not payments. */
  ownPayments(): Payment[]
  /** Anybody's payment, if this node has seen it. */
  payment(id: string): Payment | undefined
  /** With the name in this block. Undefined for the genesis block, and for a header without its block. */
  minerOf(entry: BlockEntry): Party | undefined
  /**
   * Pays from this node's address. The payment is durable before any peer hears of it.
   * @param formKey an idempotency key. With the same key, address and amount, this returns the earlier payment, also
   * after a restart.
   * @throws RangeError if the address or the amount is malformed; PaymentRefused; StorageFailure if the outcome is unknown
   */
  pay(address: string, satoshis: number, formKey?: string): Promise<Payment>
  /** @throws RangeError unless the rate is a whole number from 0 to `maxHashesPerSecond` */
  setHashRate(hashesPerSecond: number): void
  /** A node that is offline has no peers, and keeps mining. */
  setOnline(isOnline: boolean): void
  /**
   * Mines from the block before one of this node's payments, with a conflicting payment. This replaces any earlier
   * attempt.
   * @throws NotReversible
   */
  takeBack(id: string): void
  /** Ends that attempt, and mines on the best chain again. */
  giveUp(): void
}
