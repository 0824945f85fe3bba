/**
 * A payment takes three steps: a node drafts it from the coins that it takes to be unspent, the payer signs it, and
 * the node accepts it. The node need not be the payer's, and never sees the payer's private key.
 */

import { maxMoney, type Outpoint, Transaction } from '@quorate/bitcoin-rules'
import { toHex } from '@quorate/protocol-api'
import { AddressError, scriptOfAddress } from '../keys/address.ts'
import { outputScript } from '../keys/output-scripts.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import { testTransaction } from '../policy/acceptance.ts'
import { isDustAt } from '../policy/fees.ts'
import { maxStandardWeight } from '../policy/standard-transaction.ts'
import { RpcError } from '../rpc-error.ts'
import { fund, insufficientFunds, maxPayable, sequences } from '../wallet/funding.ts'
import { Wallet } from '../wallet/wallet.ts'
import { type KeyRecord, WalletKeys } from '../wallet/wallet-keys.ts'
import { balanceOf } from './balances.ts'
import { formatCoins } from './coin-amount.ts'
import { PaymentRefused } from './network-errors.ts'

/** The record that gives a wallet the one script of a descriptor, which also takes its change. */
export function importOf(text: string): KeyRecord {
  return { kind: 'imported', text, range: [0, 0], next: 0, isChange: true, isActive: false }
}

/** @throws RangeError */
export function scriptOfPayee(address: string): Uint8Array {
  try {
    return scriptOfAddress(address, 'regtest')
  } catch (error) {
    throw error instanceof AddressError ? new RangeError(error.message) : error
  }
}

/**
 * @param reserved coins that earlier payments need, although those are not in the mempool
 * @throws RangeError, PaymentRefused
 */
export function draftPayment(
  node: RegtestNode,
  payerPublicKey: Uint8Array,
  address: string,
  satoshis: number,
  reserved: ReadonlySet<Outpoint>,
): Transaction {
  if (!Number.isInteger(satoshis) || satoshis < 1 || satoshis > maxMoney)
    throw new RangeError(`an amount of ${satoshis} satoshis is not possible`)
  const output = { value: satoshis, lockingScript: scriptOfPayee(address) }
  if (isDustAt(node.machine.mempool.policy.dustRelayFeeRate, output))
    throw new PaymentRefused(
      'the amount is so small that nodes do not relay it: pay 0.00001 or more',
    )
  const changeTo = outputScript('bech32', payerPublicKey)
  const keys = new WalletKeys(
    new Uint8Array(),
    [importOf(`wpkh(${toHex(payerPublicKey)})`)],
    () => {},
  )
  const request = { outputs: [output], changeTo, maxWeight: maxStandardWeight }
  const wallet = new Wallet(node, '', keys)
  wallet.reserved = () => reserved
  try {
    return withNonce(fund(wallet, request).transaction, node.random.next())
  } catch (error) {
    if (!(error instanceof RpcError)) throw error
    if (error.message === insufficientFunds)
      throw new PaymentRefused(shortfallText(node, changeTo, reserved, satoshis))
    const maxAmount = maxPayable(wallet, request)
    throw new PaymentRefused(
      maxAmount < satoshis
        ? `one payment can carry at most ${formatCoins(maxAmount)} coins now, because a transaction has room for only so many rewards and other inputs: pay the rest after the next block`
        : error.message,
    )
  }
}

/**
 * Checks that the mempool would take a signed payment. It must not replace another payment, whose sender was told that
 * the node has it.
 * @returns false if one of its coins has been spent or undone since it was drafted
 * @throws PaymentRefused
 */
export function canAccept(
  node: RegtestNode,
  payment: Transaction,
  reserved: ReadonlySet<Outpoint>,
): boolean {
  const isGone = (outpoint: Outpoint) =>
    reserved.has(outpoint) || node.spenderOf(outpoint) || !node.coin(outpoint)
  if (payment.spends.some(isGone)) return false
  const tested = testTransaction(node.machine.mempool, payment)
  if (tested.kind === 'candidate') return true
  throw new PaymentRefused(
    tested.core === 'too-long-mempool-chain'
      ? 'too many earlier payments with these coins are still pending: wait for the next block'
      : tested.message,
  )
}

/**
 * Two nodes would draft the same transaction for two equal payments, and both would be reported as made. A sequence
 * number whose highest bit is set locks nothing (BIP68), so its other bits can tell the payments apart.
 */
function withNonce(draft: Transaction, random: number): Transaction {
  const sequence = sequences.replaceable - Math.floor(random * 2 ** 30)
  return new Transaction({
    ...draft,
    inputs: draft.inputs.map((input) => ({ ...input, sequence })),
  })
}

function shortfallText(
  node: RegtestNode,
  payer: Uint8Array,
  reserved: ReadonlySet<Outpoint>,
  satoshis: number,
): string {
  const { spendable, immature, incoming } = balanceOf(node, payer, reserved)
  const withheld = balanceOf(node, payer, new Set()).spendable - spendable
  const available = spendable > 0 ? `only ${formatCoins(spendable)}` : 'no'
  return [
    `${available} coins can be spent now${spendable >= satoshis ? ', which leaves too little for the fee' : ''}`,
    immature > 0 &&
      `${formatCoins(immature)} are rewards that need ${node.chain.coinbaseMaturity} blocks on top of them`,
    incoming > 0 && `${formatCoins(incoming)} are in payments that no block has yet`,
    withheld > 0 &&
      `${formatCoins(withheld)} are in payments that wait for room in the mempool, whose change comes back after a block`,
  ]
    .filter(Boolean)
    .join('; ')
}
