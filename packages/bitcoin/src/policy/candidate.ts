/** The checks on each new transaction before replacement rules and scripts (PreChecks in Bitcoin Core). */

import {
  type Coin,
  checkTransaction,
  checkTransactionAlone,
  isMature,
  type Outpoint,
  type RuleViolation,
  strippedSize,
  type Transaction,
  violation,
} from '@quorate/bitcoin-rules'
import { mempoolScriptFlags, signatureCostOf } from '@quorate/bitcoin-rules/script'
import { ledgerContext } from '@quorate/protocols/nakamoto'
import { checkChainLimits } from './chain-limits.ts'
import { checkDustHasNoFee } from './ephemeral-dust.ts'
import { feeFor, sumOf } from './fees.ts'
import type { Entry, Mempool } from './mempool.ts'
import { ancestorsOf } from './mempool-graph.ts'
import { detailedRejection, moneyText, type Rejection, rejection } from './rejection.ts'
import { checkFeeRate } from './size-limit.ts'
import { checkStandardInputs } from './standard-inputs.ts'
import { checkStandardTransaction } from './standard-transaction.ts'
import { checkTruc, isTruc } from './truc.ts'

/** One byte more than an inner merkle node, which could be mistaken for a transaction. */
const minStrippedSize = 65
/** A fifth of what a block may have. */
const maxSignatureCost = 16_000

/** Which rules apply depends on how a transaction arrives. */
export interface AcceptanceRules {
  /** What must meet the minimum fee rates. */
  readonly feeCheck: 'transaction' | 'package' | 'none'
  readonly enforceTruc: boolean
  readonly allowReplacement: boolean
  readonly allowSiblingEviction: boolean
  readonly allowCarveOuts: boolean
  /** The client's limit, in satoshis per 1,000 virtual bytes; 0 for none. */
  readonly maxFeeRate: number
}

/** A transaction that has passed these checks. */
export interface Candidate {
  readonly kind: 'candidate'
  readonly entry: Entry
  /** In input order. */
  readonly coins: readonly Coin[]
  /** The mempool transactions that spend the same coins, and a TRUC sibling that must go. */
  readonly conflicts: readonly Entry[]
  readonly evictsSibling: boolean
}

/** @param earlier the transactions before this one in its package */
export function candidateOf(
  mempool: Mempool,
  transaction: Transaction,
  rules: AcceptanceRules,
  earlier: readonly Transaction[] = [],
): Candidate | Rejection {
  const { node, policy, pool, spenders } = mempool
  const unfit = checkWithoutCoins(mempool, transaction)
  if (unfit !== undefined) return unfit
  const conflictIds = new Set(transaction.spends.flatMap((spent) => spenders.get(spent) ?? []))
  const conflicts = [...conflictIds].flatMap((id) => pool.get(id) ?? [])
  if (conflicts.length > 0 && !rules.allowReplacement)
    return rejection('bip125-replacement-disallowed')
  const valid = checkForNextBlock(mempool, transaction, earlier)
  const coins = transaction.spends.flatMap((outpoint) => mempool.coin(outpoint, earlier) ?? [])
  if (valid.kind === 'violation') return explain(mempool, transaction, coins, valid)
  const nonstandard = policy.acceptNonstandard ? undefined : checkStandardInputs(transaction, coins)
  if (nonstandard !== undefined) return nonstandard
  const { fee, weight } = valid
  const signatureCost = signatureCostOf(transaction, coins, mempoolScriptFlags)
  const size = Math.ceil(Math.max(weight, signatureCost * policy.bytesPerSigop) / 4)
  const accepted = { timeSeconds: mempool.clock.seconds, height: node.tip.height }
  const entry = { transaction, fee, weight, size, signatureCost, ...accepted }
  const refused =
    checkDustHasNoFee(mempool, entry) ??
    checkSignatureCost(entry) ??
    checkFee(mempool, entry, rules) ??
    checkChainLimits(mempool, entry, conflicts, rules.allowCarveOuts)
  if (refused !== undefined) return refused
  const truc = rules.enforceTruc ? checkTruc(mempool, entry, conflicts) : undefined
  if (truc !== undefined) {
    if (truc.sibling === undefined || !rules.allowSiblingEviction) return truc.refused
    conflicts.push(truc.sibling)
  }
  return (
    checkSpendsNoConflict(mempool, entry, conflicts) ??
    checkMaxFeeRate(mempool, entry, rules) ?? {
      kind: 'candidate',
      entry,
      coins,
      conflicts,
      evictsSibling: truc !== undefined,
    }
  )
}

/** The consensus rules, apart from scripts. The mempool enforces BIP68 even before it activates. */
export function checkForNextBlock(
  mempool: Mempool,
  transaction: Transaction,
  earlier: readonly Transaction[] = [],
): ReturnType<typeof checkTransaction> {
  const { tip, chain, coins } = mempool.node
  const view = {
    // If the transaction is in the mempool already, its outputs there are no duplicates.
    get: (outpoint: Outpoint) =>
      outpoint.startsWith(transaction.id) ? coins.get(outpoint) : mempool.coin(outpoint, earlier),
  }
  const activation = { ...chain.activation, csv: 0 }
  return checkTransaction(view, transaction, ledgerContext(tip, { ...chain, activation }))
}

function checkWithoutCoins(
  { policy, pool }: Mempool,
  transaction: Transaction,
): Rejection | undefined {
  const { id, witnessId, isCoinbase } = transaction
  const broken = checkTransactionAlone(transaction)
  if (broken !== undefined) return broken
  if (isCoinbase) return violation('coinbase-only', `transaction ${id} is a coinbase`)
  const nonstandard = policy.acceptNonstandard
    ? undefined
    : checkStandardTransaction(transaction, policy)
  if (nonstandard !== undefined) return nonstandard
  if (strippedSize(transaction) < minStrippedSize)
    return rejection('tx-size-small', `transaction ${id} has fewer than ${minStrippedSize} bytes`)
  const known = pool.get(id)?.transaction
  if (known === undefined) return undefined
  return rejection(
    known.witnessId === witnessId
      ? 'txn-already-in-mempool'
      : 'txn-same-nonwitness-data-in-mempool',
  )
}

/** Gives a consensus violation the reason and the details that it has in Bitcoin Core's mempool. */
function explain(
  { node }: Mempool,
  transaction: Transaction,
  coins: readonly Coin[],
  broken: RuleViolation,
): Rejection {
  if (broken.rule === 'unspent-overwrite') return rejection('txn-already-known', broken.message)
  if (broken.rule === 'value-conserved') {
    const [spent, paid] = [coins, transaction.outputs].map((some) => moneyText(sumOf(some)))
    return { ...broken, details: `value in (${spent}) < value out (${paid})` }
  }
  if (broken.rule !== 'coinbase-maturity') return broken
  const height = node.tip.height + 1
  const immature = coins.find((coin) => !isMature(coin, height, node.chain)) as Coin
  return { ...broken, details: `tried to spend coinbase at depth ${height - immature.height}` }
}

function checkSignatureCost({ signatureCost }: Entry): Rejection | undefined {
  if (signatureCost <= maxSignatureCost) return undefined
  return detailedRejection('bad-txns-too-many-sigops', String(signatureCost))
}

/** Only a TRUC transaction can rely on its child for the minimum relay fee. */
function checkFee(mempool: Mempool, entry: Entry, rules: AcceptanceRules): Rejection | undefined {
  if (rules.feeCheck === 'none') return undefined
  const paid = mempool.total([entry])
  const min = feeFor(paid.size, mempool.policy.minRelayFeeRate)
  if (paid.fee < min && !isTruc(entry))
    return detailedRejection('min relay fee not met', `${paid.fee} < ${min}`)
  return rules.feeCheck === 'transaction' ? checkFeeRate(mempool, paid) : undefined
}

function checkSpendsNoConflict(
  mempool: Mempool,
  entry: Entry,
  conflicts: readonly Entry[],
): Rejection | undefined {
  const spent = ancestorsOf(mempool, entry).find((ancestor) => conflicts.includes(ancestor))
  if (spent === undefined) return undefined
  return detailedRejection(
    'bad-txns-spends-conflicting-tx',
    `${entry.transaction.id} spends conflicting transaction ${spent.transaction.id}`,
  )
}

function checkMaxFeeRate(
  mempool: Mempool,
  entry: Entry,
  { maxFeeRate }: AcceptanceRules,
): Rejection | undefined {
  const { fee, size } = mempool.total([entry])
  const isTooHigh = maxFeeRate > 0 && fee * 1_000 > maxFeeRate * size
  return isTooHigh ? rejection('max feerate exceeded') : undefined
}
