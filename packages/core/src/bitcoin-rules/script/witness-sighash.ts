import { digestBytes, doubleSha256, sha256 } from '../../model/sha256.ts'
import type { TransactionFields, TransactionInput } from '../transaction.ts'
import { coversOneInput, outputsCovered } from './hash-type.ts'
import type { SharedHashes } from './shared-hashes.ts'
import { counted, int64, joined, outpoint, output, uint32 } from './wire-parts.ts'

const nothing = new Uint8Array(digestBytes)

/**
 * The digest that signatures in a witness of version 0 sign (BIP143).
 * @param value what the coin being spent is worth, in satoshis
 */
export function witnessSighash(
  transaction: TransactionFields,
  index: number,
  scriptCode: Uint8Array,
  value: number,
  type: number,
  shared: SharedHashes,
): Uint8Array {
  const input = transaction.inputs[index] as TransactionInput
  const oneInput = coversOneInput(type)
  const outputs = outputsCovered(type)
  return doubleSha256(
    joined([
      uint32(transaction.version),
      oneInput ? nothing : sha256(shared.outpoints),
      oneInput || outputs !== 'all' ? nothing : sha256(shared.sequences),
      outpoint(input),
      counted(scriptCode),
      int64(value),
      uint32(input.sequence),
      outputs === 'all' ? sha256(shared.outputs) : hashOfOne(transaction, index, outputs),
      uint32(transaction.lockTime),
      uint32(type),
    ]),
  )
}

function hashOfOne(
  { outputs }: TransactionFields,
  index: number,
  covered: 'none' | 'single',
): Uint8Array {
  const one = covered === 'single' ? outputs[index] : undefined
  return one === undefined ? nothing : doubleSha256(output(one))
}
