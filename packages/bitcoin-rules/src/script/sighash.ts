/** Signature hashes (sighashes), the digests that signatures sign: legacy, segwit v0 (BIP143) and taproot (BIP341). */
import { digestBytes, doubleSha256, sha256 } from '@quorate/primitives/sha256'
import { encodeTransaction } from '../transaction.ts'
import type {
  TransactionFields,
  TransactionInput,
  TransactionOutput,
} from '../transaction-fields.ts'
import { taggedHash } from './hashes.ts'
import { withoutInstruction } from './instructions.ts'
import { op } from './opcodes.ts'
import { counted, int64, joined, outpoint, output, uint32 } from './serialization.ts'

/**
 * The sighash type, a signature's last byte. `all`, `none` and `single` select the outputs that it
 * covers; adding `anyoneCanPay` excludes the other inputs.
 */
export const hashType = {
  /** Taproot only, where the byte is omitted. It means the same as `all`. */
  default: 0,
  all: 1,
  none: 2,
  single: 3,
  anyoneCanPay: 0x80,
} as const

/** The outputs that a pre-taproot signature covers. Any type other than `none` and `single` means `all`. */
function outputsCovered(type: number): 'all' | 'none' | 'single' {
  const outputs = type & 0x1f
  return outputs === hashType.none ? 'none' : outputs === hashType.single ? 'single' : 'all'
}

function coversOneInput(type: number): boolean {
  return (type & hashType.anyoneCanPay) !== 0
}

/**
 * The sighash when SIGHASH_SINGLE has no output at the input's index: the number 1. Such a signature can
 * spend all other coins of the key too. This bug in the first version has become a consensus rule.
 */
const sighashSingleBug = Uint8Array.from({ length: 32 }, (_, i) => (i === 0 ? 1 : 0))

const noOutput: TransactionOutput = { value: -1, lockingScript: new Uint8Array(0) }
const noScript = new Uint8Array(0)

/**
 * The legacy (pre-segwit) sighash. It hashes a copy of the transaction in which the input's scriptSig is
 * the scriptCode, and everything that the signature does not cover is blank.
 */
export function legacySighash(
  transaction: TransactionFields,
  index: number,
  scriptCode: Uint8Array,
  type: number,
): Uint8Array {
  const outputs = outputsCovered(type)
  if (outputs === 'single' && index >= transaction.outputs.length) return sighashSingleBug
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

/**
 * The hashes that the sighashes of all inputs share (BIP143, BIP341), each computed once on first use.
 * This keeps verification linear rather than quadratic in the size of the transaction. Segwit v0 hashes
 * them a second time.
 */
export class SharedHashes {
  readonly #transaction: TransactionFields
  readonly #spentOutputs: readonly TransactionOutput[]
  readonly #known = new Map<string, Uint8Array>()

  constructor(transaction: TransactionFields, spentOutputs: readonly TransactionOutput[]) {
    this.#transaction = transaction
    this.#spentOutputs = spentOutputs
  }

  get outpoints(): Uint8Array {
    return this.#hash('outpoints', () => this.#transaction.inputs.map(outpoint))
  }

  get sequences(): Uint8Array {
    return this.#hash('sequences', () =>
      this.#transaction.inputs.map(({ sequence }) => uint32(sequence)),
    )
  }

  get outputs(): Uint8Array {
    return this.#hash('outputs', () => this.#transaction.outputs.map(output))
  }

  get spentAmounts(): Uint8Array {
    return this.#hash('amounts', () => this.#spentOutputs.map(({ value }) => int64(value)))
  }

  get spentScripts(): Uint8Array {
    return this.#hash('scripts', () =>
      this.#spentOutputs.map(({ lockingScript }) => counted(lockingScript)),
    )
  }

  #hash(name: string, parts: () => readonly Uint8Array[]): Uint8Array {
    const known = this.#known.get(name)
    if (known !== undefined) return known
    const hash = sha256(joined(parts()))
    this.#known.set(name, hash)
    return hash
  }
}

const zeroHash = new Uint8Array(digestBytes)

/**
 * The segwit v0 sighash (BIP143).
 * @param value the value of the spent coin, in satoshis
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
      oneInput ? zeroHash : sha256(shared.outpoints),
      oneInput || outputs !== 'all' ? zeroHash : sha256(shared.sequences),
      outpoint(input),
      counted(scriptCode),
      int64(value),
      uint32(input.sequence),
      outputs === 'all' ? sha256(shared.outputs) : hashSingleOutput(transaction, index, outputs),
      uint32(transaction.lockTime),
      uint32(type),
    ]),
  )
}

function hashSingleOutput(
  { outputs }: TransactionFields,
  index: number,
  covered: 'none' | 'single',
): Uint8Array {
  const one = covered === 'single' ? outputs[index] : undefined
  return one === undefined ? zeroHash : doubleSha256(output(one))
}

/** The data that a taproot sighash covers besides the transaction. */
export interface TaprootSpending {
  /** The annex, if the witness has one. */
  readonly annex: Uint8Array | undefined
  /** For a script-path spend: the leaf hash, and the position of the last executed OP_CODESEPARATOR. */
  readonly leaf: { readonly hash: Uint8Array; readonly codeSeparator: number } | undefined
}

const epoch = Uint8Array.of(0)
const keyVersion = Uint8Array.of(0)

/** The sighash types of taproot, each of them alone and with `anyoneCanPay`; `default` only alone. */
const taprootHashTypes: ReadonlySet<number> = new Set([0, 1, 2, 3, 0x81, 0x82, 0x83])

/**
 * The taproot sighash, for key-path and script-path spends (BIP341, BIP342). Returns `undefined` if the
 * sighash type is unknown or needs a missing output.
 */
export function taprootSighash(
  transaction: TransactionFields,
  index: number,
  spentOutput: TransactionOutput,
  type: number,
  { annex, leaf }: TaprootSpending,
  shared: SharedHashes,
): Uint8Array | undefined {
  if (!taprootHashTypes.has(type)) return undefined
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
