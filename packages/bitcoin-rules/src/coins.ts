import type { ChainParameters } from './chain-parameters.ts'
import { isUnspendable } from './script/script-pubkey.ts'
import type { Transaction } from './transaction.ts'
import type { Coin, Outpoint } from './transaction-fields.ts'

/** The UTXO set, by outpoint. It is plain data, so that it can be part of a node's state. */
export type Coins = Map<Outpoint, Coin>

/** A read-only view of the UTXO set. */
export type CoinView = Pick<Coins, 'get'>

/** The total value of all coins, in satoshis. */
export function totalSupply(coins: ReadonlyMap<Outpoint, Coin>): number {
  let total = 0
  for (const { value } of coins.values()) total += value
  return total
}

/** Whether a block at `height` may spend this coin. */
export function isMature(coin: Coin, height: number, parameters: ChainParameters): boolean {
  return !coin.coinbase || height - coin.height >= parameters.coinbaseMaturity
}

/** Adds a transaction's spendable outputs, and returns their total value. */
export function createCoins(coins: Coins, transaction: Transaction, height: number): number {
  const { creates } = transaction
  const created = transaction.coinsAt(height)
  let sum = 0
  for (let i = 0; i < created.length; i += 1) {
    const coin = created[i]
    if (coin === undefined) continue
    coins.set(creates[i] as Outpoint, coin)
    sum += coin.value
  }
  return sum
}

/**
 * Removes a transaction's outputs again.
 * @throws Error if one is not there, since something on top of the transaction was not undone first
 */
export function removeCoins(coins: Coins, transaction: Transaction): void {
  const { outputs, creates } = transaction
  for (let i = 0; i < outputs.length; i += 1) {
    if (isUnspendable((outputs[i] as (typeof outputs)[number]).lockingScript)) continue
    const outpoint = creates[i] as Outpoint
    if (!coins.delete(outpoint)) throw new Error(`cannot undo: ${outpoint} is not unspent`)
  }
}

/** Removes and returns the coins that a transaction spends, which must all exist. */
export function spendCoins(coins: Coins, transaction: Transaction): Coin[] {
  return transaction.spends.map((outpoint) => {
    const coin = coins.get(outpoint)
    if (coin === undefined) throw new Error(`cannot spend: ${outpoint} is not unspent`)
    coins.delete(outpoint)
    return coin
  })
}

/**
 * Restores the coins that a transaction spent, which are the last of `spent` before index `end`. Returns
 * the index of the first of them.
 */
export function restoreCoins(
  coins: Coins,
  transaction: Transaction,
  spent: readonly Coin[],
  end: number,
): number {
  const { spends } = transaction
  const start = end - spends.length
  for (let i = 0; i < spends.length; i += 1) {
    const coin = spent[start + i]
    if (coin === undefined) throw new Error('this is not the undo data of this transaction')
    coins.set(spends[i] as Outpoint, coin)
  }
  return start
}
