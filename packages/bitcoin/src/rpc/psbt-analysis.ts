import { maxMoney, type TransactionOutput } from '@quorate/bitcoin-rules'
import { hash160, isUnspendable } from '@quorate/bitcoin-rules/script'
import { toHex } from '@quorate/protocol-api'
import { maxSatisfactionByScript, satisfactionByScript } from '../keys/script-paths.ts'
import type { SpentOutputs } from '../keys/signing.ts'
import { maxSatisfaction } from '../keys/spending-conditions.ts'
import { sumOf, virtualSize } from '../policy/fees.ts'
import { type Fields, inputField } from '../psbt/fields.ts'
import type { Psbt } from '../psbt/psbt.ts'
import { finalSatisfaction, isFinal, progressOf, spentOutputsOf } from '../psbt/roles.ts'
import { secretsIn, signingDataIn } from '../psbt/script-fields.ts'
import { Amount } from './amount.ts'
import { feeOf } from './transaction-view.ts'

const roles = ['updater', 'signer', 'finalizer', 'extractor'] as const

/** The result of `analyzepsbt`: the next role, and the estimated size and fee. */
export function psbtAnalysis(psbt: Psbt): object {
  const { transaction } = psbt
  const spent = spentOutputsOf(psbt)
  const error = invalidityOf(transaction.outputs, spent)
  if (error !== undefined) return { next: 'creator', error: `PSBT is not valid. ${error}` }
  const inputs = transaction.inputs.map((input, i) => {
    const fields = psbt.inputs[i] as Fields
    if (isFinal(fields)) return { ...input, ...finalSatisfaction(fields), next: 'extractor' }
    const coin = spent[i]
    if (coin === undefined) return { ...input, next: 'updater' }
    const { conditions, used } = progressOf(fields, coin)
    const byKeys = conditions && maxSatisfaction(conditions)
    if (conditions && used.length >= conditions.needed)
      return { ...input, ...byKeys, next: 'finalizer' }
    const known = signingDataIn(fields, coin.lockingScript)
    const solved = satisfactionByScript(transaction, i, known, (path) => secretsIn(fields, path))
    if (solved) return { ...input, ...solved, next: 'finalizer' }
    const expected = byKeys ?? maxSatisfactionByScript(known)
    return { ...input, ...expected, next: expected ? 'signer' : 'updater' }
  })
  const next = roles.find((role) => inputs.some((input) => input.next === role)) ?? 'creator'
  const turns = {
    inputs: inputs.map((input, i) => ({
      has_utxo: spent[i] !== undefined,
      is_final: input.next === 'extractor',
      missing: input.next === 'signer' ? missingOf(psbt.inputs[i] as Fields, spent[i]) : undefined,
      next: input.next,
    })),
    next,
  }
  if (!spent.every((coin) => coin !== undefined)) return turns
  const fee = feeOf(transaction, spent)
  const size = virtualSize({ ...transaction, inputs })
  const estimate = {
    estimated_vsize: size,
    estimated_feerate: new Amount(Math.floor((fee * 1_000) / size)),
  }
  return { ...turns, fee: new Amount(fee), ...(next !== 'updater' && estimate) }
}

/** Why no signatures could make the transaction valid, if that is so. */
function invalidityOf(
  outputs: readonly TransactionOutput[],
  spent: SpentOutputs,
): string | undefined {
  let total = 0
  for (const [i, coin] of spent.entries()) {
    if (coin === undefined) continue
    total += coin.value
    if (coin.value < 0 || total > maxMoney) return `Input ${i} has invalid value`
    if (isUnspendable(coin.lockingScript)) return `Input ${i} spends unspendable output`
  }
  const isInRange = outputs.every(({ value }) => value >= 0) && sumOf(outputs) <= maxMoney
  return isInRange ? undefined : 'Output amount invalid'
}

/** The HASH160 of each key whose ECDSA signature an input lacks. */
function missingOf(fields: Fields, coin: TransactionOutput | undefined): object | undefined {
  const { conditions } = progressOf(fields, coin)
  if (conditions === undefined || conditions.version === 'taproot') return undefined
  const keys = conditions.publicKeys.filter(
    (key) => !fields.has(inputField.partialSig + toHex(key)),
  )
  return { signatures: keys.map((key) => toHex(hash160(key))) }
}
