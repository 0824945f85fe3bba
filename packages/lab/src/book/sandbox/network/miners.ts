import type { ChainParameters } from '@quorate/bitcoin-rules/chain-parameters'
import type { Transaction } from '@quorate/bitcoin-rules/transaction'
import type { AnyNodeClass } from '@quorate/protocol-api'
import { SecretBranch } from '@quorate/protocols/nakamoto/checks/attacks/secret-branch'
import { Nakamoto } from '@quorate/protocols/nakamoto/nakamoto'
import { offer } from '@quorate/protocols/nakamoto/transaction-relay'
import type { Value } from '../../kit/values.ts'

/** Bitcoin's difficulty stays the same for two weeks, so the sandbox leaves out its adjustment. */
const withFixedDifficulty = (chain: ChainParameters) => ({ ...chain, retargets: false })

export class HonestMiner extends Nakamoto {
  override get chosenChain(): ChainParameters {
    return withFixedDifficulty(super.chosenChain)
  }
}

export interface MinerAttack {
  /** Both spend the same coin. */
  readonly payments: Readonly<Record<Value, Transaction>>
  hasPublished: boolean
}

/**
 * Sam's node lets one payment go public, and mines a secret branch with the other. It publishes the branch once the
 * public payment is final and the branch is longer. Then it mines honestly.
 * @param firstPayee whom Sam pays in public, unless his node has the other payment already
 */
export function secretMiner(attack: MinerAttack, firstPayee: Value): AnyNodeClass {
  const { A: toAnn, B: toBen } = attack.payments
  return class extends SecretBranch {
    override get chosenChain(): ChainParameters {
      return withFixedDifficulty(super.chosenChain)
    }

    private get publicPayment(): Transaction {
      const isPublic = (payment: Transaction) =>
        this.pool.has(payment.id) || this.confirmedHeight(payment) > 0
      return [toAnn, toBen].find(isPublic) ?? attack.payments[firstPayee]
    }

    override start(): void {
      super.start()
      this.publicGrew()
      this.mineOn(this.tip)
    }

    override publicGrew(): void {
      if (attack.hasPublished) return
      const payment = this.publicPayment
      const height = this.confirmedHeight(payment)
      if (height === 0 && this.acceptTransaction(payment) === undefined)
        offer(this, [payment.id], undefined)
      // If the public chain has the secret payment after all, the branch would undo nothing.
      if (this.secret[0]?.transactions.some(({ id }) => id === payment.id)) this.abandon()
      if (this.secret.length === 0)
        this.secretRoot = (height > 0 ? this.tip.ancestor(height - 1) : this.tip).id
      this.secretGrew()
    }

    override secretTransactions(): readonly Transaction[] {
      if (attack.hasPublished)
        return this.chooseTransactions().map(({ transaction }) => transaction)
      return this.secret.length > 0 ? [] : [this.publicPayment === toAnn ? toBen : toAnn]
    }

    override secretGrew(): void {
      attack.hasPublished ||= this.isAhead && this.isFinal(this.confirmedHeight(this.publicPayment))
      if (attack.hasPublished) this.show(this.secret.length)
    }
  }
}
