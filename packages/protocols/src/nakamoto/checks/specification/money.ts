import type { Block } from '@quorate/bitcoin-rules/block'
import type { ChainParameters } from '@quorate/bitcoin-rules/chain-parameters'
import type { Outpoint } from '@quorate/bitcoin-rules/transaction-fields'

/**
 * Bitcoin's UTXO rules. Like `headers.ts`, this is an independent implementation for the auditor: a
 * table of unspent outputs, from which a block removes coins and to which it adds others.
 */

/** An unspent output, with the fields that the rules need. */
export interface AuditedCoin {
  readonly value: number
  readonly height: number
  readonly coinbase: boolean
}

export type AuditedCoins = Map<Outpoint, AuditedCoin>

/** A block's change to the UTXO set, in a form that can be undone. */
export interface MoneyChange {
  readonly spent: ReadonlyMap<Outpoint, AuditedCoin>
  readonly created: ReadonlyMap<Outpoint, AuditedCoin>
}

/** The subsidy halves at a fixed interval, rounding down to whole satoshis. */
export function subsidyOf(height: number, chain: ChainParameters): number {
  let subsidy = chain.initialSubsidy
  for (let at = chain.halvingInterval; at <= height && subsidy > 0; at += chain.halvingInterval) {
    subsidy = Math.floor(subsidy / 2)
  }
  return subsidy
}

/**
 * Computes the block's change to the UTXO set, without applying it.
 * @param medianTimeAt the median time past at a height of this branch
 * @returns the change, or why the block is invalid
 */
export function moneyAfter(
  coins: ReadonlyMap<Outpoint, AuditedCoin>,
  { transactions }: Block,
  height: number,
  medianTimeAt: (height: number) => number,
  chain: ChainParameters,
): MoneyChange | string {
  const spent: AuditedCoins = new Map()
  const created: AuditedCoins = new Map()
  let fees = 0
  for (const [position, transaction] of transactions.entries()) {
    const { id, version, inputs, outputs } = transaction
    let balance = 0
    for (const { previousId, previousIndex, sequence } of position === 0 ? [] : inputs) {
      const name = `${previousId}:${previousIndex}`
      const own = created.get(name)
      const coin = own ?? (spent.has(name) ? undefined : coins.get(name))
      if (coin === undefined) return `transaction ${id} spends ${name}, no coin`
      if (coin.coinbase && height < coin.height + chain.coinbaseMaturity) {
        return `transaction ${id} spends the immature coinbase of block ${coin.height} at height ${height}`
      }
      if (
        version >= 2 &&
        height >= chain.activation.csv &&
        isTooYoung(coin, sequence, height, medianTimeAt)
      ) {
        return `transaction ${id} spends a coin of block ${coin.height} sooner than it says itself`
      }
      if (own === undefined) spent.set(name, coin)
      else created.delete(name)
      balance += coin.value
    }
    for (const [index, { value, lockingScript }] of outputs.entries()) {
      balance -= value
      const name = `${id}:${index}`
      if (created.has(name) || (coins.has(name) && !spent.has(name)))
        return `transaction ${id} is there already`
      const burnt = lockingScript[0] === 0x6a || lockingScript.length > 10_000
      if (!burnt) created.set(name, { value, height, coinbase: position === 0 })
    }
    if (position > 0 && balance < 0)
      return `transaction ${id} pays out ${-balance} satoshis more than it spends`
    fees += balance
  }
  // The coinbase spends nothing, so that what it pays out was taken from the fees.
  const excess = -fees - subsidyOf(height, chain)
  if (excess > 0) return `its coinbase pays out ${excess} satoshis more than it may`
  return { spent, created }
}

/** BIP68: an input may say how old its coin must be, in blocks or in units of 512 seconds. */
function isTooYoung(
  coin: AuditedCoin,
  sequence: number,
  height: number,
  medianTimeAt: (height: number) => number,
): boolean {
  if (sequence >= 2 ** 31) return false
  const age = sequence % 2 ** 16
  const inSeconds = Math.floor(sequence / 2 ** 22) % 2 === 1
  if (!inSeconds) return height < coin.height + age
  return medianTimeAt(height - 1) < medianTimeAt(coin.height - 1) + 512 * age
}

/** Applies a block's change to the UTXO set. */
export function addChange(coins: AuditedCoins, { spent, created }: MoneyChange): void {
  for (const name of spent.keys()) coins.delete(name)
  for (const [name, coin] of created) coins.set(name, coin)
}

/** Undoes a block's change to the UTXO set. */
export function takeBackChange(coins: AuditedCoins, { spent, created }: MoneyChange): void {
  for (const name of created.keys()) coins.delete(name)
  for (const [name, coin] of spent) coins.set(name, coin)
}

export function sumOf(coins: ReadonlyMap<Outpoint, AuditedCoin>): number {
  let sum = 0
  for (const { value } of coins.values()) sum += value
  return sum
}
