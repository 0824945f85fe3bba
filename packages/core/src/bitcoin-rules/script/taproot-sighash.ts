import { sha256 } from '../../model/sha256.ts'
import type { TransactionFields, TransactionInput, TransactionOutput } from '../transaction.ts'
import { coversOneInput, hashType } from './hash-type.ts'
import type { SharedHashes } from './shared-hashes.ts'
import { taggedHash } from './tagged-hash.ts'
import { counted, outpoint, output, uint32 } from './wire-parts.ts'

/** What a signature for taproot covers beside the transaction. */
export interface TaprootSpending {
  /** The annex, if the witness has one. */
  readonly annex: Uint8Array | undefined
  /** Where a script is run: its leaf, and the place of the last OP_CODESEPARATOR that was executed. */
  readonly leaf: { readonly hash: Uint8Array; readonly codeSeparator: number } | undefined
}

const epoch = Uint8Array.of(0)
const keyVersion = Uint8Array.of(0)

/** The hash types of taproot, each of them alone and with `anyoneCanPay`; `default` only alone. */
const known: ReadonlySet<number> = new Set([0, 1, 2, 3, 0x81, 0x82, 0x83])

/**
 * The digest that signatures for taproot sign, by key and by script (BIP341, BIP342); `undefined` if the
 * hash type is unknown, or asks for an output that is not there.
 */
export function taprootSighash(
  transaction: TransactionFields,
  index: number,
  spentOutput: TransactionOutput,
  type: number,
  { annex, leaf }: TaprootSpending,
  shared: SharedHashes,
): Uint8Array | undefined {
  if (!known.has(type)) return undefined
  const outputs = type & 3
  const single = outputs === hashType.single ? transaction.outputs[index] : undefined
  if (outputs === hashType.single && single === undefined) return undefined

  const message = [
    epoch,
    Uint8Array.of(type),
    uint32(transaction.version),
    uint32(transaction.lockTime),
  ]
  if (!coversOneInput(type)) {
    message.push(shared.outpoints, shared.spentAmounts, shared.spentScripts, shared.sequences)
  }
  if (outputs === hashType.default || outputs === hashType.all) message.push(shared.outputs)

  message.push(Uint8Array.of((leaf === undefined ? 0 : 2) + (annex === undefined ? 0 : 1)))
  if (coversOneInput(type)) {
    const input = transaction.inputs[index] as TransactionInput
    message.push(outpoint(input), output(spentOutput), uint32(input.sequence))
  } else {
    message.push(uint32(index))
  }
  if (annex !== undefined) message.push(sha256(counted(annex)))
  if (single !== undefined) message.push(sha256(output(single)))

  if (leaf !== undefined) message.push(leaf.hash, keyVersion, uint32(leaf.codeSeparator))
  return taggedHash('TapSighash', message)
}
