import { doubleSha256 } from '../../model/sha256.ts'
import {
  encodeTransaction,
  type TransactionFields,
  type TransactionInput,
  type TransactionOutput,
} from '../transaction.ts'
import { coversOneInput, outputsCovered } from './hash-type.ts'
import { withoutInstruction } from './instructions.ts'
import { op } from './opcodes.ts'
import { joined, uint32 } from './wire-parts.ts'

/**
 * What is signed where the index of the input is larger than that of the last output, and `single` asks
 * for the output of that index: the number 1. Whoever has such a signature can spend all other coins of
 * the key too. It is a mistake of the first version that has become consensus.
 */
const one = Uint8Array.from({ length: 32 }, (_, i) => (i === 0 ? 1 : 0))

const noOutput: TransactionOutput = { value: -1, lockingScript: new Uint8Array(0) }
const noScript = new Uint8Array(0)

/**
 * The digest that signatures of before segregated witness sign: of a copy of the transaction in which
 * the input has the script being run as its unlocking script, and all that is not covered is blank.
 */
export function legacySighash(
  transaction: TransactionFields,
  index: number,
  scriptCode: Uint8Array,
  type: number,
): Uint8Array {
  const outputs = outputsCovered(type)
  if (outputs === 'single' && index >= transaction.outputs.length) return one
  const script = withoutInstruction(scriptCode, Uint8Array.of(op.CODESEPARATOR))
  const inputs = transaction.inputs.map(
    (input, i): TransactionInput => ({
      ...input,
      unlockingScript: i === index ? script : noScript,
      sequence: i === index || outputs === 'all' ? input.sequence : 0,
      witness: [],
    }),
  )
  const copy: TransactionFields = {
    ...transaction,
    inputs: coversOneInput(type) ? inputs.slice(index, index + 1) : inputs,
    outputs: coveredOutputs(transaction.outputs, index, outputs),
  }
  return doubleSha256(joined([encodeTransaction(copy), uint32(type)]))
}

function coveredOutputs(
  outputs: readonly TransactionOutput[],
  index: number,
  covered: 'all' | 'none' | 'single',
): readonly TransactionOutput[] {
  if (covered === 'all') return outputs
  if (covered === 'none') return []
  return outputs.slice(0, index + 1).map((output, i) => (i === index ? output : noOutput))
}
