import { type Transaction, transactionWeight } from '@quorate/bitcoin-rules'
import { isPushOnly } from '@quorate/bitcoin-rules/script'
import { multisigOf, scriptKind } from '../keys/script-kind.ts'
import { isDustAt } from './fees.ts'
import type { MempoolPolicy } from './mempool-policy.ts'
import { type Rejection, rejection } from './rejection.ts'

const maxVersion = 3
export const maxStandardWeight = 400_000
const maxScriptSigBytes = 1_650
/** The most keys in a bare multisig. */
const maxKeys = 3
/** One ephemeral dust output is allowed: see `ephemeral-dust.ts`. */
const maxDustOutputs = 1

/**
 * Transaction standardness (IsStandardTx in Bitcoin Core 30). Blocks may contain non-standard
 * transactions.
 */
export function checkStandardTransaction(
  transaction: Transaction,
  policy: MempoolPolicy,
): Rejection | undefined {
  const { version, inputs, outputs } = transaction
  if (version < 1 || version > maxVersion) {
    return rejection('version', `the version is ${version}, not 1 to ${maxVersion}`)
  }
  const weight = transactionWeight(transaction)
  if (weight > maxStandardWeight) {
    return rejection('tx-size', `the transaction weighs ${weight}, more than ${maxStandardWeight}`)
  }
  for (const [i, { unlockingScript }] of inputs.entries()) {
    if (unlockingScript.length > maxScriptSigBytes) {
      return rejection('scriptsig-size', `the scriptSig of input ${i} is too long`)
    }
    if (!isPushOnly(unlockingScript)) {
      return rejection('scriptsig-not-pushonly', `the scriptSig of input ${i} is not push-only`)
    }
  }
  const nonstandard = checkStandardOutputs(transaction, policy)
  if (nonstandard !== undefined) return nonstandard
  if (
    outputs.filter((output) => isDustAt(policy.dustRelayFeeRate, output)).length > maxDustOutputs
  ) {
    return rejection('dust', 'more than one output is worth less than it costs to spend it')
  }
  return undefined
}

function checkStandardOutputs(
  { outputs }: Transaction,
  { maxDataCarrierBytes, permitBareMultisig }: MempoolPolicy,
): Rejection | undefined {
  let data = 0
  for (const [i, { lockingScript }] of outputs.entries()) {
    const kind = scriptKind(lockingScript)
    const keys = kind === 'multisig' ? (multisigOf(lockingScript)?.publicKeys.length ?? 0) : 0
    if (kind === 'nonstandard' || keys > maxKeys) {
      return rejection('scriptpubkey', `the scriptPubKey of output ${i} is non-standard`)
    }
    if (kind === 'multisig' && !permitBareMultisig)
      return rejection('bare-multisig', `output ${i} is a bare multisig`)
    if (kind === 'nulldata') data += lockingScript.length
    if (data > maxDataCarrierBytes)
      return rejection(
        'datacarrier',
        `the outputs have more than ${maxDataCarrierBytes} bytes of data`,
      )
  }
  return undefined
}
