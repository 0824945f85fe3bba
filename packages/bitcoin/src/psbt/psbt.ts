import {
  decodeTransaction,
  decodeUnsignedTransaction,
  encodeTransaction,
  type Transaction,
  type TransactionInput,
  WireReader,
} from '@quorate/bitcoin-rules'
import { DecodeError, fromHex, toHex } from '@quorate/protocol-api'
import { hasSatisfaction } from '../keys/spending-conditions.ts'
import { countedBytes } from '../wire-bytes.ts'
import { checkFields, globalChecks, inputChecks, outputChecks } from './field-checks.ts'
import { type Fields, globalField, inputField } from './fields.ts'

/** A partially signed Bitcoin transaction (PSBT), version 0 (BIP174). Unknown fields are preserved. */
export interface Psbt {
  readonly transaction: Transaction
  readonly global: Fields
  readonly inputs: readonly Fields[]
  readonly outputs: readonly Fields[]
}

const magic = Buffer.from('psbt\xff', 'latin1')

/** @param transaction without signatures */
export function emptyPsbt(transaction: Transaction): Psbt {
  const fields = (): Fields => new Map()
  return {
    transaction,
    global: fields(),
    inputs: transaction.inputs.map(fields),
    outputs: transaction.outputs.map(fields),
  }
}

/** In Base64. */
export function encodePsbt({ transaction, global, inputs, outputs }: Psbt): string {
  const first = new Map(global).set(globalField.transaction, encodeTransaction(transaction))
  const maps = [first, ...inputs, ...outputs].flatMap((fields) => [
    ...[...fields]
      .sort(([one], [other]) => (one < other ? -1 : 1))
      .flatMap(([key, value]) => [fromHex(key), value]),
    new Uint8Array(0),
  ])
  return Buffer.concat([magic, ...maps.map(countedBytes)]).toString('base64')
}

/** @throws DecodeError */
export function decodePsbt(text: string): Psbt {
  const bytes = Buffer.from(text, 'base64')
  if (bytes.toString('base64') !== text) throw new DecodeError('invalid base64')
  const reader = new WireReader(Uint8Array.from(bytes))
  if (!magic.equals(reader.raw(magic.length))) throw new DecodeError('Invalid PSBT magic bytes')
  const global = readFields(reader)
  checkFields(global, globalChecks)
  const unsigned = global.get(globalField.transaction)
  if (unsigned === undefined) throw new DecodeError('No unsigned transaction was provided')
  global.delete(globalField.transaction)
  const transaction = decodeUnsignedTransaction(unsigned)
  if (transaction.inputs.some(hasSatisfaction))
    throw new DecodeError('Unsigned tx does not have empty scriptSigs and scriptWitnesses.')
  const inputs = transaction.inputs.map((input) => {
    const fields = readFields(reader)
    checkFields(fields, inputChecks)
    checkPrevious(input, fields.get(inputField.nonWitnessUtxo))
    return fields
  })
  const outputs = transaction.outputs.map(() => readFields(reader))
  for (const fields of outputs) checkFields(fields, outputChecks)
  reader.finish('PSBT')
  return { transaction, global, inputs, outputs }
}

function checkPrevious(input: TransactionInput, bytes: Uint8Array | undefined): void {
  if (bytes === undefined) return
  const { id, outputs } = decodeTransaction(bytes)
  if (id !== input.previousId)
    throw new DecodeError('Non-witness UTXO does not match outpoint hash')
  if (input.previousIndex >= outputs.length)
    throw new DecodeError('Input specifies output index that does not exist')
}

function readFields(reader: WireReader): Fields {
  const fields: Fields = new Map()
  for (let key = toHex(reader.counted()); key !== ''; key = toHex(reader.counted())) {
    if (fields.has(key)) throw new DecodeError('Duplicate Key')
    fields.set(key, reader.counted())
  }
  return fields
}
