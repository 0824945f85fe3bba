/** Mempool acceptance of packages, in which a child can pay for its parents. */

import type { Transaction } from '@quorate/bitcoin-rules'
import { WriteRefused } from '../log-writer.ts'
import { admit, checkScripts, mempoolFull, singleRules, testTransaction } from './acceptance.ts'
import { type AcceptanceRules, type Candidate, candidateOf } from './candidate.ts'
import { checkPackageLimits } from './chain-limits.ts'
import { checkDustIsSpent } from './ephemeral-dust.ts'
import type { Entry, Mempool } from './mempool.ts'
import { checkPackageReplacement } from './package-replacement.ts'
import { checkPackageShape } from './package-shape.ts'
import { isMissingInputs, type Rejection, rejection } from './rejection.ts'
import { replacedBy } from './replacement.ts'
import { checkFeeRate, limitSize } from './size-limit.ts'
import { checkPackageTruc } from './truc.ts'

export interface Accepted {
  readonly kind: 'accepted'
  readonly entry: Entry
  /** The transactions whose fees and sizes make up the effective fee rate. */
  readonly paidWith: readonly Entry[]
  readonly replaced: readonly Entry[]
}

/** The mempool had the txid already, possibly with another witness. */
interface Known {
  readonly kind: 'known'
  readonly entry: Entry
}

export type TransactionResult = Accepted | Known | Rejection

export interface PackageResult {
  /** Has no result for a transaction whose checks did not finish. */
  readonly results: ReadonlyMap<Transaction, TransactionResult>
  readonly failure?: Rejection
  /** The package as a whole broke a rule, rather than one of its transactions. */
  readonly isPackageError?: boolean
}

/** A result with the candidates, if every transaction has passed. */
interface Evaluation extends PackageResult {
  readonly candidates?: readonly Candidate[]
}

const transactionFailed = rejection('transaction failed')

/** Tests transactions that may depend on each other. Each must pay for itself, and replace nothing. */
export function testPackage(mempool: Mempool, transactions: readonly Transaction[]): PackageResult {
  const rules =
    transactions.length === 1
      ? singleRules
      : {
          ...singleRules,
          allowReplacement: false,
          allowSiblingEviction: false,
          allowCarveOuts: false,
        }
  return evaluate(mempool, transactions, rules)
}

/**
 * Accepts what it can of a child and its parents. Each is tried alone first, so that a parent never pays
 * for its child. Those that lack fees or inputs are then tried together.
 * @param maxFeeRate in satoshis per 1,000 virtual bytes; 0 for no limit
 * @param revivesEvicted whether a transaction that a full mempool evicts at once returns later, and so is not rejected
 */
export function acceptPackage(
  mempool: Mempool,
  transactions: readonly Transaction[],
  maxFeeRate = 0,
  revivesEvicted = false,
): PackageResult {
  const malformed = checkPackageShape(transactions)
  if (malformed !== undefined) return packageError(malformed)
  const alone = { ...singleRules, allowCarveOuts: false, maxFeeRate }
  const results = new Map<Transaction, TransactionResult>()
  const submit = (some: readonly Transaction[], rules: AcceptanceRules) => {
    const result = admitted(mempool, evaluate(mempool, some, rules))
    for (const [transaction, one] of result.results) results.set(transaction, one)
    return result
  }
  const rejected: Transaction[] = []
  for (const transaction of transactions) {
    const entry = mempool.pool.get(transaction.id)
    if (entry !== undefined) results.set(transaction, { kind: 'known', entry })
    else if (submit([transaction], alone).failure) rejected.push(transaction)
  }
  let outcome: Omit<PackageResult, 'results'> =
    rejected.length > 0 ? { failure: transactionFailed } : {}
  if (
    rejected.length > 1 &&
    rejected.every((one) => mayPassInPackage(results.get(one) as Rejection))
  )
    outcome = submit(rejected, { ...alone, feeCheck: 'package', allowSiblingEviction: false })
  limitSize(mempool)
  if (revivesEvicted) return { ...outcome, results }
  for (const [transaction, result] of results) {
    if (!('entry' in result) || mempool.pool.has(transaction.id)) continue
    results.set(transaction, mempoolFull)
    outcome = { failure: transactionFailed }
  }
  return { ...outcome, results }
}

/**
 * Adds the candidates to the mempool, or rejects them if the disk refuses the write. An error for the whole package would
 * hide that its earlier transactions were stored.
 */
function admitted(mempool: Mempool, { candidates = [], ...result }: Evaluation): PackageResult {
  try {
    admit(mempool, candidates)
    return result
  } catch (error) {
    if (!(error instanceof WriteRefused)) throw error
    const refused = rejection(error.message)
    const results = new Map(candidates.map(({ entry }) => [entry.transaction, refused]))
    return { results, failure: transactionFailed }
  }
}

function mayPassInPackage(refused: Rejection): boolean {
  return refused.isFeeFailure === true || isMissingInputs(refused)
}

/** Runs every check, and changes nothing. */
function evaluate(
  mempool: Mempool,
  transactions: readonly Transaction[],
  rules: AcceptanceRules,
): Evaluation {
  const last = transactions.at(-1) as Transaction
  if (transactions.length === 1) {
    const tested = testTransaction(mempool, last, rules)
    if (tested.kind !== 'candidate') return transactionError(last, tested)
    const results = new Map([[last, accepted(mempool, tested, [tested.entry])]])
    return { results, candidates: [tested] }
  }
  const malformed = checkPackageShape(transactions)
  if (malformed !== undefined) return packageError(malformed)
  const candidates: Candidate[] = []
  for (const [i, transaction] of transactions.entries()) {
    const candidate = candidateOf(mempool, transaction, rules, transactions.slice(0, i))
    if (candidate.kind !== 'candidate') return transactionError(transaction, candidate)
    candidates.push(candidate)
  }
  const failed = checkTogether(mempool, candidates, rules)
  if (failed !== undefined) return failed
  const entries = candidates.map(({ entry }) => entry)
  const results = new Map<Transaction, TransactionResult>()
  for (const candidate of candidates) {
    const { entry } = candidate
    const invalid = checkScripts(mempool, candidate)
    const paidWith = rules.feeCheck === 'package' ? entries : [entry]
    results.set(entry.transaction, invalid ?? accepted(mempool, candidate, paidWith))
    if (invalid === undefined) continue
    // A test reports the transactions that passed. A submission has accepted none of them.
    if (rules.feeCheck === 'package') return transactionError(entry.transaction, invalid)
    return { results, failure: transactionFailed }
  }
  return { results, candidates }
}

function checkTogether(
  mempool: Mempool,
  candidates: readonly Candidate[],
  rules: AcceptanceRules,
): PackageResult | undefined {
  const entries = candidates.map(({ entry }) => entry)
  const transactions = entries.map(({ transaction }) => transaction)
  for (const entry of entries) {
    const broken = checkPackageTruc(mempool, entry, entries)
    if (broken !== undefined) return packageError(broken)
  }
  const underpaid = rules.feeCheck === 'package' && checkFeeRate(mempool, mempool.total(entries))
  if (underpaid) return transactionError(transactions.at(-1) as Transaction, underpaid)
  const refused =
    checkPackageLimits(mempool, entries) ?? checkPackageReplacement(mempool, candidates)
  if (refused !== undefined) return packageError(refused)
  for (const transaction of transactions) {
    const unspent = checkDustIsSpent(mempool, transaction, transactions)
    if (unspent) return transactionError(transaction, unspent, rejection('unspent-dust'))
  }
  return undefined
}

function accepted(mempool: Mempool, candidate: Candidate, paidWith: readonly Entry[]): Accepted {
  const replaced = replacedBy(mempool, candidate.conflicts)
  return { kind: 'accepted', entry: candidate.entry, paidWith, replaced }
}

function packageError(failure: Rejection): PackageResult {
  return { results: new Map(), failure, isPackageError: true }
}

function transactionError(
  transaction: Transaction,
  refused: Rejection,
  failure = transactionFailed,
): PackageResult {
  return { results: new Map([[transaction, refused]]), failure }
}
