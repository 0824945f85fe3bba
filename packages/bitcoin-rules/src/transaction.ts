import { doubleSha256 } from '@quorate/primitives/sha256'
import { DecodeError } from '@quorate/protocol-api/contract/schema/decode-error'
import { type Identifier, identifierAt, nullIdentifier } from './identifier.ts'
import { ImmutableValue } from './immutable-value.ts'
import { isUnspendable } from './script/script-pubkey.ts'
import { countSignatureOperations } from './script/sigop-count.ts'
import type {
  Coin,
  Outpoint,
  TransactionFields,
  TransactionInput,
  TransactionOutput,
} from './transaction-fields.ts'
import { WireReader } from './wire-reader.ts'
import { countedSize, countSize, WireWriter } from './wire-writer.ts'

/** Amounts are whole satoshis. The total supply fits in a safe integer. */
export const satoshisPerCoin = 100_000_000
/** The largest valid amount, in satoshis. */
export const maxMoney = 21_000_000 * satoshisPerCoin

/** The index of the output that a coinbase points to, which does not exist. */
export const nullIndex = 0xffff_ffff
/** The sequence number that disables lock times. */
export const finalSequence = 0xffff_ffff

/** A transaction. It is immutable, so derived values are computed at most once. */
export class Transaction extends ImmutableValue implements TransactionFields {
  readonly version: number
  readonly inputs: readonly TransactionInput[]
  readonly outputs: readonly TransactionOutput[]
  readonly lockTime: number
  #id: Identifier | undefined
  #fingerprint: number | undefined
  #witnessId: Identifier | undefined
  #signatureDigest: Uint8Array | undefined
  #spends: readonly Outpoint[] | undefined
  #creates: readonly Outpoint[] | undefined
  #signatureOperations: number | undefined
  #coins: readonly (Coin | undefined)[] | undefined
  #coinHeight = -1

  constructor(fields: TransactionFields) {
    super()
    this.version = fields.version
    this.inputs = fields.inputs
    this.outputs = fields.outputs
    this.lockTime = fields.lockTime
  }

  /** The txid: the double SHA-256 of the transaction without its witnesses. */
  get id(): Identifier {
    this.#id ??= identifierAt(doubleSha256(encodeWithoutWitness(this)), 0)
    return this.#id
  }

  /** The last 32 bits of the identifier: enough to tell transactions apart in traces and tables. */
  get fingerprint(): number {
    this.#fingerprint ??= Number.parseInt(this.id.slice(-8), 16)
    return this.#fingerprint
  }

  /** The wtxid: the double SHA-256 of the transaction with its witnesses (BIP141). */
  get witnessId(): Identifier {
    if (!this.hasWitness) return this.id
    this.#witnessId ??= identifierAt(doubleSha256(encodeTransaction(this)), 0)
    return this.#witnessId
  }

  /** The digest that owners sign on Quorate's own chains: see `ownership.ts`. */
  get signatureDigest(): Uint8Array {
    this.#signatureDigest ??= doubleSha256(encodeWithoutWitness(withoutScriptSigs(this)))
    return this.#signatureDigest
  }

  get hasWitness(): boolean {
    return this.inputs.some((input) => input.witness.length > 0)
  }

  /** Whether this is a coinbase: its only input spends the null outpoint. */
  get isCoinbase(): boolean {
    const input = this.inputs[0]
    return this.inputs.length === 1 && input !== undefined && isNullInput(input)
  }

  /** The outpoints that the inputs spend, in order. */
  get spends(): readonly Outpoint[] {
    this.#spends ??= this.inputs.map((input) => outpointOf(input.previousId, input.previousIndex))
    return this.#spends
  }

  /** The outpoints of the outputs, in order. */
  get creates(): readonly Outpoint[] {
    this.#creates ??= this.outputs.map((_, index) => outpointOf(this.id, index))
    return this.#creates
  }

  /**
   * The outputs as coins created at this height, with undefined for unspendable ones. The objects are
   * cached, so that all nodes on a branch share them.
   */
  coinsAt(height: number): readonly (Coin | undefined)[] {
    if (this.#coins === undefined || this.#coinHeight !== height) {
      this.#coins = coinsOf(this.outputs, height, this.isCoinbase)
      this.#coinHeight = height
    }
    return this.#coins
  }

  /** The legacy sigop count of the transaction's own scripts. */
  get signatureOperations(): number {
    if (this.#signatureOperations === undefined) {
      let count = 0
      for (const input of this.inputs) count += countSignatureOperations(input.unlockingScript)
      for (const output of this.outputs) count += countSignatureOperations(output.lockingScript)
      this.#signatureOperations = count
    }
    return this.#signatureOperations
  }
}

/** The outpoint of a txid and an output index. */
export function outpointOf(id: Identifier, index: number): Outpoint {
  return `${id}:${index}`
}

/** Does this input spend nothing, as a coinbase's only input does? */
export function isNullInput(input: TransactionInput): boolean {
  return input.previousIndex === nullIndex && input.previousId === nullIdentifier
}

/** The bytes of the transaction, with its witnesses if it has any (BIP144). */
export function encodeTransaction(transaction: TransactionFields): Uint8Array {
  const writer = new WireWriter(transactionSize(transaction))
  writeTransaction(writer, transaction)
  return writer.finish()
}

function encodeWithoutWitness(transaction: TransactionFields): Uint8Array {
  const writer = new WireWriter(strippedSize(transaction))
  writer.int32(transaction.version)
  writeInputsAndOutputs(writer, transaction)
  writer.int32(transaction.lockTime)
  return writer.finish()
}

/** How many bytes `encodeTransaction` gives. */
export function transactionSize(transaction: TransactionFields): number {
  const stripped = strippedSize(transaction)
  if (!transaction.inputs.some((input) => input.witness.length > 0)) return stripped
  let size = stripped + 2 // the marker and the flag
  for (const { witness } of transaction.inputs) {
    size += countSize(witness.length)
    for (const item of witness) size += countedSize(item)
  }
  return size
}

/** How many bytes the transaction takes without its witnesses. */
export function strippedSize(transaction: TransactionFields): number {
  const { inputs, outputs } = transaction
  let size = 4 + countSize(inputs.length) + countSize(outputs.length) + 4
  for (const input of inputs) size += 36 + countedSize(input.unlockingScript) + 4
  for (const output of outputs) size += 8 + countedSize(output.lockingScript)
  return size
}

/** The weight: three times the size without witnesses, plus the full size. */
export function transactionWeight(transaction: TransactionFields): number {
  return 3 * strippedSize(transaction) + transactionSize(transaction)
}

export function writeTransaction(writer: WireWriter, transaction: TransactionFields): void {
  const hasWitness = transaction.inputs.some((input) => input.witness.length > 0)
  writer.int32(transaction.version)
  if (hasWitness) writer.uint16(0x0100) // no inputs, which cannot be, and then the flag 1
  writeInputsAndOutputs(writer, transaction)
  if (hasWitness) {
    for (const { witness } of transaction.inputs) {
      writer.count(witness.length)
      for (const item of witness) writer.counted(item)
    }
  }
  writer.int32(transaction.lockTime)
}

function writeInputsAndOutputs(writer: WireWriter, transaction: TransactionFields): void {
  writer.count(transaction.inputs.length)
  for (const input of transaction.inputs) {
    writer.identifier(input.previousId)
    writer.int32(input.previousIndex)
    writer.counted(input.unlockingScript)
    writer.int32(input.sequence)
  }
  writer.count(transaction.outputs.length)
  for (const output of transaction.outputs) {
    writer.int64(output.value)
    writer.counted(output.lockingScript)
  }
}

/**
 * Decodes a transaction.
 * @throws DecodeError unless the bytes are exactly one transaction
 */
export function decodeTransaction(bytes: Uint8Array): Transaction {
  const reader = new WireReader(bytes)
  const transaction = readTransaction(reader)
  reader.finish('transaction')
  return transaction
}

/**
 * A transaction that is still being made. It has no witnesses, so it may have no inputs.
 * @throws DecodeError unless the bytes are exactly one such transaction
 */
export function decodeUnsignedTransaction(bytes: Uint8Array): Transaction {
  const reader = new WireReader(bytes)
  const transaction = new Transaction({
    version: reader.uint32(),
    inputs: readInputs(reader),
    outputs: readOutputs(reader),
    lockTime: reader.uint32(),
  })
  reader.finish('transaction')
  return transaction
}

/** No transaction is smaller, which bounds the number of transactions in a block. */
export const minTransactionBytes = 10
const minInputBytes = 41
const minOutputBytes = 9

const noWitness: readonly Uint8Array[] = []

export function readTransaction(reader: WireReader): Transaction {
  const version = reader.uint32()
  let inputs = readInputs(reader)
  let flag = 0
  // A list of no inputs is the marker of BIP144, and a flag follows; a flag of zero is instead a
  // list of no outputs.
  if (inputs.length === 0) {
    flag = reader.uint8()
    if (flag > 1) throw new DecodeError(`a transaction with the unknown flag ${flag}`)
    if (flag === 1) inputs = readInputs(reader)
  }
  const outputs = inputs.length === 0 && flag === 0 ? [] : readOutputs(reader)
  if (flag === 1) inputs = readWitnesses(reader, inputs)
  return new Transaction({ version, inputs, outputs, lockTime: reader.uint32() })
}

function readInputs(reader: WireReader): TransactionInput[] {
  const count = reader.count(minInputBytes)
  const inputs: TransactionInput[] = []
  for (let i = 0; i < count; i += 1) {
    inputs.push({
      previousId: reader.identifier(),
      previousIndex: reader.uint32(),
      unlockingScript: reader.counted(),
      sequence: reader.uint32(),
      witness: noWitness,
    })
  }
  return inputs
}

function readOutputs(reader: WireReader): TransactionOutput[] {
  const count = reader.count(minOutputBytes)
  const outputs: TransactionOutput[] = []
  for (let i = 0; i < count; i += 1) {
    outputs.push({ value: reader.int64(), lockingScript: reader.counted() })
  }
  return outputs
}

function readWitnesses(reader: WireReader, inputs: TransactionInput[]): TransactionInput[] {
  let items = 0
  const witnessed = inputs.map((input) => {
    const count = reader.count(1)
    items += count
    const witness: Uint8Array[] = []
    for (let i = 0; i < count; i += 1) witness.push(reader.counted())
    return { ...input, witness }
  })
  if (items === 0) throw new DecodeError('a transaction with the witness flag but no witnesses')
  return witnessed
}

function withoutScriptSigs(transaction: TransactionFields): TransactionFields {
  const scriptSig = new Uint8Array(0)
  return {
    ...transaction,
    inputs: transaction.inputs.map((input) => ({ ...input, unlockingScript: scriptSig })),
  }
}

/** The outputs of a transaction at `height` as coins, with undefined for unspendable outputs. */
function coinsOf(
  outputs: readonly TransactionOutput[],
  height: number,
  coinbase: boolean,
): readonly (Coin | undefined)[] {
  return outputs.map(({ value, lockingScript }) =>
    isUnspendable(lockingScript) ? undefined : { value, lockingScript, height, coinbase },
  )
}
