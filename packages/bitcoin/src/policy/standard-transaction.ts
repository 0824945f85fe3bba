import {
  checkTransactionAlone,
  strippedSize,
  type Transaction,
  transactionWeight,
} from '@quorate/core/bitcoin-rules'
import { isPushOnly } from '@quorate/core/bitcoin-rules/script'
import { scriptKind } from '../keys/script-kind.ts'
import { isDust } from './fees.ts'
import { type PolicyRejection, rejection } from './rejection.ts'

const maxVersion = 3
const maxWeight = 400_000
/** One byte more than an inner merkle node, which could be mistaken for a transaction. */
const minSize = 65
const maxScriptSigBytes = 1_650
/** The limit on the total size of OP_RETURN outputs. */
const maxDataBytes = maxWeight / 4
/** The most keys in a bare multisig. */
const maxKeys = 3
/** One ephemeral dust output is allowed: see `mempool-policy.ts`. */
const maxDustOutputs = 1

/**
 * Transaction standardness (IsStandardTx in Bitcoin Core 30). Blocks may contain non-standard
 * transactions. Invalid ones are left to the consensus rules, which have their own reject reasons.
 */
export function checkStandardTransaction(transaction: Transaction): PolicyRejection | undefined {
  if (transaction.isCoinbase || checkTransactionAlone(transaction) !== undefined) return undefined
  const { version, inputs, outputs } = transaction
  if (version < 1 || version > maxVersion) {
    return rejection('version', `the version is ${version}, not 1 to ${maxVersion}`)
  }
  const weight = transactionWeight(transaction)
  if (weight > maxWeight) {
    return rejection('tx-size', `the transaction weighs ${weight}, more than ${maxWeight}`)
  }
  for (const [i, { unlockingScript }] of inputs.entries()) {
    if (unlockingScript.length > maxScriptSigBytes) {
      return rejection('scriptsig-size', `the scriptSig of input ${i} is too long`)
    }
    if (!isPushOnly(unlockingScript)) {
      return rejection('scriptsig-not-pushonly', `the scriptSig of input ${i} is not push-only`)
    }
  }
  const nonstandard = checkStandardOutputs(transaction)
  if (nonstandard !== undefined) return nonstandard
  if (outputs.filter(isDust).length > maxDustOutputs) {
    return rejection('dust', 'more than one output is worth less than it costs to spend it')
  }
  const size = strippedSize(transaction)
  if (size >= minSize) return undefined
  return rejection('tx-size-small', `the transaction takes ${size} bytes, fewer than ${minSize}`)
}

function checkStandardOutputs({ outputs }: Transaction): PolicyRejection | undefined {
  let data = 0
  for (const [i, { lockingScript }] of outputs.entries()) {
    const kind = scriptKind(lockingScript)
    if (kind === 'nonstandard' || (kind === 'multisig' && keysOf(lockingScript) > maxKeys)) {
      return rejection('scriptpubkey', `the scriptPubKey of output ${i} is non-standard`)
    }
    if (kind === 'nulldata') data += lockingScript.length
    if (data > maxDataBytes)
      return rejection('datacarrier', `the outputs have more than ${maxDataBytes} bytes of data`)
  }
  return undefined
}

/** The number before OP_CHECKMULTISIG. */
function keysOf(multisignature: Uint8Array): number {
  return (multisignature.at(-2) ?? 0) - 0x50
}
