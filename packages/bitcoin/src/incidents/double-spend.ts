import { Transaction, type TransactionOutput } from '@quorate/bitcoin-rules'
import { NotReversible } from '../control-errors.ts'
import { emptySatisfaction } from '../keys/spending-conditions.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import { isDustAt, sumOf, virtualSize } from '../policy/fees.ts'
import { descendantsOf, feesOf } from '../policy/mempool-graph.ts'
import type { Wallet } from '../wallet/wallet.ts'

/**
 * Reverses a payment by double-spending its inputs. In the mempool, it is replaced by a transaction with
 * a higher fee (RBF). If it is confirmed, a reorg replaces its block and all later ones.
 * @param wallets one of them must have made the payment
 * @returns the txid of the conflicting transaction
 * @throws NotReversible
 */
export function doubleSpend(node: RegtestNode, wallets: readonly Wallet[], id: string): string {
  const payment = node.transaction(id)
  if (payment === undefined) throw new NotReversible(`no transaction ${id} is known`)
  const spent = node.spentBy(payment)
  const payer = payerOf(wallets, payment)
  if (payer === undefined) {
    throw new NotReversible(`transaction ${id} was not paid by the faucet or a wallet of this node`)
  }
  const pooled = node.machine.pool.get(id)
  const ownFee = sumOf(spent) - sumOf(payment.outputs)
  // A replacement pays for everything that it evicts, and for its own size.
  const fee =
    2 * ownFee + feesOf(pooled ? descendantsOf(node.machine, pooled) : []) + virtualSize(payment)
  const { lockingScript: back } = spent[0] as TransactionOutput
  const output = { value: sumOf(spent) - fee, lockingScript: back }
  if (isDustAt(node.machine.mempool.policy.dustRelayFeeRate, output))
    throw new NotReversible(`the coins of transaction ${id} cannot pay a higher fee`)
  const inputs = payment.inputs.map((input) => ({ ...input, ...emptySatisfaction }))
  const signed = payer.sign(new Transaction({ ...payment, inputs, outputs: [output] }))
  const confirmed = node.history.get(id)
  if (confirmed !== undefined) {
    const { block, position } = confirmed
    // The payment may build on those before it in its block.
    const earlier = node.machine.bodyOf(block)?.transactions.slice(1, position) ?? []
    node.reorganise(node.tip.height - block.height + 1, back, [...earlier, signed])
  } else {
    const refused = node.submit(signed)
    if (refused !== undefined) throw new NotReversible(refused.message)
  }
  return signed.id
}

/** The wallet that can sign for the coins of a payment. */
export function payerOf(wallets: readonly Wallet[], payment: Transaction): Wallet | undefined {
  return wallets.find((wallet) => wallet.keys.kind !== 'watch-only' && wallet.hasPaid(payment))
}
