import type { Block } from './block.ts'
import { type RuleViolation, violation } from './rule-violation.ts'
import { scriptErrors } from './script/script-errors.ts'
import type { ScriptFlags } from './script/script-flags.ts'
import { maxSignatureCost, signatureCostOf } from './script/sigop-count.ts'
import type { VerifyScripts } from './script/verify-scripts.ts'
import type { Transaction } from './transaction.ts'
import type { TransactionOutput } from './transaction-fields.ts'

/** The transactions of a block after its coinbase, each with the coins that it spends. */
export function* paymentsOf<C extends TransactionOutput>(
  { transactions }: Block,
  inputCoins: readonly C[],
): Generator<readonly [Transaction, readonly C[]]> {
  let input = 0
  for (const [i, transaction] of transactions.entries()) {
    if (i === 0) continue
    const end = input + transaction.inputs.length
    yield [transaction, inputCoins.slice(input, end)]
    input = end
  }
}

/**
 * Checks a block's total sigop cost, including redeem scripts and witnesses, which depend on the spent
 * coins.
 * @param inputCoins the coins that the transactions after the coinbase spend, in input order
 */
export function checkSignatureCost(
  block: Block,
  inputCoins: readonly TransactionOutput[],
  flags: ScriptFlags,
): RuleViolation | undefined {
  let cost = signatureCostOf(block.transactions[0] as Transaction, [], flags)
  for (const [transaction, coins] of paymentsOf(block, inputCoins)) {
    cost += signatureCostOf(transaction, coins, flags)
  }
  if (cost <= maxSignatureCost) return undefined
  return violation(
    'signature-operations',
    `the signature operations of block ${block.id} cost ${cost}, but the limit is ${maxSignatureCost}`,
  )
}

/** Runs the scripts of every input of a transaction on a real chain. */
export function checkScripts(
  transaction: Transaction,
  spentOutputs: readonly TransactionOutput[],
  verify: VerifyScripts,
  flags: ScriptFlags,
): RuleViolation | undefined {
  const failure = verify(transaction, spentOutputs, flags)
  if (failure === undefined) return undefined
  const { inputIndex, reason } = failure
  const why = scriptErrors[reason]
  return violation(
    'script',
    `input ${inputIndex} of transaction ${transaction.id} may not spend ${transaction.spends[inputIndex]}: ${why}`,
    `block-script-verify-flag-failed (${why})`,
  )
}
