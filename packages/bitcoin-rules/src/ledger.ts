import type { Block } from './block.ts'
import type { ChainParameters } from './chain-parameters.ts'
import {
  type Coins,
  type CoinView,
  createCoins,
  isMature,
  removeCoins,
  restoreCoins,
  spendCoins,
} from './coins.ts'
import { isFinal, isOldEnough } from './lock-time.ts'
import { checkOwners, type VerifySignature } from './ownership.ts'
import { type RuleViolation, violation } from './rule-violation.ts'
import { subsidyAt } from './subsidy.ts'
import { maxMoney, type Transaction, transactionWeight } from './transaction.ts'
import type { Coin, Outpoint } from './transaction-fields.ts'
import { checkTransactionAlone } from './transaction-rules.ts'

/**
 * The UTXO rules: connecting and disconnecting blocks. A block is connected entirely or not at all, and
 * disconnecting it restores the UTXO set exactly.
 */

/**
 * The position in a chain at which the rules are checked. Nodes on the same branch can share one
 * context.
 */
export interface LedgerContext {
  readonly parameters: ChainParameters
  /** The height of the block to connect, or of the next block. */
  readonly height: number
  /** The median time past of the block at a height of this branch, in seconds. Asked up to `height - 1`. */
  readonly medianTimeAt: (height: number) => number
  /**
   * How to verify signatures, or `skip` to leave that to the caller. Real blocks use `skip`, because
   * Script is run separately (`script-rules.ts`).
   */
  readonly signatures: VerifySignature | 'skip'
}

/** The undo data for disconnecting a block. */
export interface BlockUndo {
  /** The coins that were spent, in the order of the inputs. */
  readonly spent: readonly Coin[]
  /** Coins that the block overwrote, as two blocks of 2010 did. */
  readonly overwritten: readonly (readonly [Outpoint, Coin])[]
}

/** The result of connecting a valid block. */
export interface ConnectedBlock {
  readonly kind: 'connected'
  readonly undo: BlockUndo
  /** Satoshis. */
  readonly fees: number
  /** The change in total supply, in satoshis. It is negative if more is burnt than created. */
  readonly supplyChange: number
}

/** The fee and weight of a valid transaction. */
export interface AcceptedTransaction {
  readonly kind: 'accepted'
  /** Satoshis. */
  readonly fee: number
  readonly weight: number
}

/** The undo data of a block that spends nothing, which most blocks of a simulation share. */
const nothingSpent: BlockUndo = { spent: [], overwritten: [] }

/** The partial result while a block is being connected. */
interface Progress {
  readonly spent: Coin[]
  readonly overwritten: (readonly [Outpoint, Coin])[]
  fees: number
  supplyChange: number
}

/**
 * Applies a block to the UTXO set. If it violates a rule, the set is unchanged.
 * @param block a block that has passed `checkBlock` and `checkBlockInContext`
 */
export function connectBlock(
  coins: Coins,
  block: Block,
  context: LedgerContext,
): ConnectedBlock | RuleViolation {
  const { transactions } = block
  const progress: Progress = { spent: [], overwritten: [], fees: 0, supplyChange: 0 }
  for (let i = 0; i < transactions.length; i += 1) {
    const broken = connectTransaction(coins, block, i, context, progress)
    if (broken !== undefined) {
      revert(coins, transactions, i, progress)
      return broken
    }
  }
  const broken = checkCoinbaseValue(block, progress.fees, context)
  if (broken !== undefined) {
    revert(coins, transactions, transactions.length, progress)
    return broken
  }
  const { spent, overwritten, fees, supplyChange } = progress
  const undo = spent.length + overwritten.length === 0 ? nothingSpent : { spent, overwritten }
  return { kind: 'connected', undo, fees, supplyChange }
}

/**
 * Disconnects the block that was connected last, using the undo data from `connectBlock`.
 * @throws Error if the coins are not as that block left them
 */
export function disconnectBlock(coins: Coins, block: Block, undo: BlockUndo): void {
  revert(coins, block.transactions, block.transactions.length, undo)
}

/**
 * Checks whether a transaction is valid in the next block. A violation of the UTXO rules may be
 * temporary: a coin may still be created, mature, or become old enough.
 * @param context the context of the next block
 */
export function checkTransaction(
  coins: CoinView,
  transaction: Transaction,
  context: LedgerContext,
): AcceptedTransaction | RuleViolation {
  const broken = checkTransactionAlone(transaction)
  if (broken !== undefined) return broken
  const { id, isCoinbase, lockTime } = transaction
  if (isCoinbase)
    return violation('coinbase-only', `transaction ${id} is a coinbase without a block`)
  if (!isFinal(transaction, context.height, context.medianTimeAt(context.height - 1))) {
    return violation(
      'lock-time',
      `transaction ${id} is locked until ${lockTime}, past block ${context.height}`,
    )
  }
  if (overwrites(coins, transaction)) return overwriting(transaction)
  const fee = feeOf(coins, transaction, context)
  if (typeof fee !== 'number') return fee
  return { kind: 'accepted', fee, weight: transactionWeight(transaction) }
}

/** Checks one transaction of a block, then spends and creates its coins; or does nothing. */
function connectTransaction(
  coins: Coins,
  block: Block,
  index: number,
  context: LedgerContext,
  progress: Progress,
): RuleViolation | undefined {
  const transaction = block.transactions[index] as Transaction
  if (overwrites(coins, transaction)) {
    // BIP30 is about earlier blocks. A repetition within this one spends its inputs twice.
    if (block.transactions.findIndex(({ id }) => id === transaction.id) < index)
      return violation('double-spend', `block ${block.id} has transaction ${transaction.id} twice`)
    if (!context.parameters.overwriteExceptions.includes(block.id)) return overwriting(transaction)
    for (const outpoint of transaction.creates) {
      const coin = coins.get(outpoint)
      if (coin === undefined) continue
      progress.overwritten.push([outpoint, coin])
      progress.supplyChange -= coin.value
    }
  }
  if (index > 0) {
    const fee = feeOf(coins, transaction, context)
    if (typeof fee !== 'number') return explainMissingCoin(fee, coins, block, index)
    progress.fees += fee
    for (const coin of spendCoins(coins, transaction)) {
      progress.spent.push(coin)
      progress.supplyChange -= coin.value
    }
  }
  progress.supplyChange += createCoins(coins, transaction, context.height)
  return undefined
}

/** The transaction's fee, or the rule that its inputs violate. */
function feeOf(
  coins: CoinView,
  transaction: Transaction,
  context: LedgerContext,
): number | RuleViolation {
  const { inputs, spends } = transaction
  let value = 0
  for (let i = 0; i < inputs.length; i += 1) {
    const outpoint = spends[i] as Outpoint
    const coin = coins.get(outpoint)
    if (coin === undefined) {
      const message = `transaction ${transaction.id} spends ${outpoint}, no coin`
      return { ...violation('coin-exists', message), spender: transaction.id }
    }
    if (!isMature(coin, context.height, context.parameters)) {
      return violation(
        'coinbase-maturity',
        `transaction ${transaction.id} spends the coinbase of block ${coin.height} in block ${context.height}`,
      )
    }
    value += coin.value
  }
  if (value > maxMoney) throw new Error(`coins of ${value} satoshis: more than can ever exist`)
  const paid = sumOfOutputs(transaction)
  if (paid > value) {
    return violation(
      'value-conserved',
      `transaction ${transaction.id} pays out ${paid} satoshis of ${value} that it spends`,
    )
  }
  return (
    checkRelativeLockTimes(coins, transaction, context) ??
    checkSignatures(coins, transaction, context) ??
    value - paid
  )
}

function checkRelativeLockTimes(
  coins: CoinView,
  transaction: Transaction,
  context: LedgerContext,
): RuleViolation | undefined {
  const { height, medianTimeAt, parameters } = context
  if (transaction.version < 2 || height < parameters.activation.csv) return undefined
  for (const [index, input] of transaction.inputs.entries()) {
    const coin = coins.get(transaction.spends[index] as Outpoint) as Coin
    if (!isOldEnough(input, coin.height, height, medianTimeAt)) {
      return violation(
        'relative-lock-time',
        `input ${index} of transaction ${transaction.id} spends a coin of block ${coin.height} too early`,
      )
    }
  }
  return undefined
}

function checkSignatures(
  coins: CoinView,
  transaction: Transaction,
  context: LedgerContext,
): RuleViolation | undefined {
  if (context.signatures === 'skip') return undefined
  const spent = transaction.spends.map((outpoint) => coins.get(outpoint) as Coin)
  return checkOwners(transaction, spent, context.signatures)
}

function checkCoinbaseValue(
  block: Block,
  fees: number,
  context: LedgerContext,
): RuleViolation | undefined {
  const paid = sumOfOutputs(block.transactions[0] as Transaction)
  const allowed = subsidyAt(context.height, context.parameters) + fees
  if (paid <= allowed) return undefined
  return violation(
    'coinbase-value',
    `the coinbase of block ${block.id} pays out ${paid} satoshis, but the limit is ${allowed}`,
  )
}

function sumOfOutputs(transaction: Transaction): number {
  let sum = 0
  for (const { value } of transaction.outputs) sum += value
  return sum
}

function overwrites(coins: CoinView, transaction: Transaction): boolean {
  const { creates } = transaction
  for (let i = 0; i < creates.length; i += 1) {
    if (coins.get(creates[i] as Outpoint) !== undefined) return true
  }
  return false
}

function overwriting(transaction: Transaction): RuleViolation {
  return violation(
    'unspent-overwrite',
    `transaction ${transaction.id} is there already and has unspent outputs`,
  )
}

/** Reports a missing coin as a double spend if the same block has already spent it. */
function explainMissingCoin(
  broken: RuleViolation,
  coins: CoinView,
  block: Block,
  index: number,
): RuleViolation {
  if (broken.rule !== 'coin-exists') return broken
  const { id, spends } = block.transactions[index] as Transaction
  const missing = spends.find((outpoint) => coins.get(outpoint) === undefined) as Outpoint
  const first = block.transactions.slice(0, index).find((other) => other.spends.includes(missing))
  if (first === undefined) return broken
  return violation('double-spend', `transactions ${first.id} and ${id} both spend ${missing}`)
}

/** Reverts the first `count` transactions of a block, in reverse order. */
function revert(
  coins: Coins,
  transactions: readonly Transaction[],
  count: number,
  undo: BlockUndo,
): void {
  let restored = undo.spent.length // those from here on are back
  for (let i = count - 1; i >= 0; i -= 1) {
    const transaction = transactions[i] as Transaction
    removeCoins(coins, transaction)
    if (i > 0) restored = restoreCoins(coins, transaction, undo.spent, restored)
  }
  if (restored !== 0) throw new Error('this is not the undo data of this block')
  for (const [outpoint, coin] of undo.overwritten) coins.set(outpoint, coin)
}
