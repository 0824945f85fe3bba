import type { Transaction } from '@quorate/bitcoin-rules/transaction'
import { transactionType } from '@quorate/bitcoin-rules/wire-types'
import { type NodeId, option, withFields } from '@quorate/protocol-api'
import { offer, relayOwn } from '../../transaction-relay.ts'
import { chooseCoins, signedPayment } from '../../wallet.ts'
import { SecretBranch } from './secret-branch.ts'

/** The payment to the merchant, in satoshis. */
const price = 1_000

/**
 * An attacker that spends one coin twice: `payment` sends it to a merchant, and `refund` back to the
 * attacker. A branch can contain only one of the two. The attacker mines honestly until it has a
 * spendable coin.
 */
export class ConflictingPayments extends withFields(SecretBranch, {
  payment: option(transactionType),
  refund: option(transactionType),
}) {
  get attacking(): boolean {
    return this.payment !== undefined
  }

  get merchant(): NodeId {
    return this.host.nodes.find((node) => node !== this.host.self) ?? this.host.self
  }

  /** Called when both transactions exist and nobody has seen them, so the attack can begin. */
  ready(): void {}

  /** Creates both transactions, if the attacker has a coin for them. */
  prepare(): void {
    const coins = chooseCoins(this, price)
    if (coins === undefined) return
    let totalValue = 0
    for (const [, { value }] of coins) totalValue += value
    this.payment = signedPayment(this, coins, this.merchant, price, 0)
    this.refund = signedPayment(this, coins, this.host.self, totalValue, 0)
    this.ready()
  }

  forgetPayments(): void {
    this.payment = undefined
    this.refund = undefined
  }

  /** Sends one of the two to all peers, as any wallet would. */
  sendOut(transaction: Transaction): void {
    relayOwn(this, transaction)
    offer(this, [transaction.id], undefined)
  }

  override start(): void {
    super.start()
    this.prepare()
  }

  override secretGrew(): void {
    if (this.attacking) return this.secretBlockFound()
    this.show(this.secret.length)
    this.prepare()
  }

  override publicGrew(): void {
    if (this.attacking) this.publicBlockFound()
    else this.prepare()
  }

  /** Called when the secret branch grows during an attack. */
  secretBlockFound(): void {}

  /** Called when the public chain has a new tip during an attack. */
  publicBlockFound(): void {}
}
