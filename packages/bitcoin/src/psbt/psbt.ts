import {
  decodeUnsignedTransaction,
  encodeTransaction,
  type Transaction,
  WireReader,
} from '@quorate/core/bitcoin-rules'
import { DecodeError, fromHex, toHex } from '@quorate/core/model'
import { hasSatisfaction } from '../keys/spending-conditions.ts'
import { countedBytes } from '../wire-bytes.ts'

/** A PSBT map, by hex-encoded key. A key is a type, followed for some types by a public key. */
export type Fields = Map<string, Uint8Array>

/** A partially signed Bitcoin transaction (PSBT), version 0 (BIP174). Unknown fields are preserved. */
export interface Psbt {
  readonly transaction: Transaction
  readonly global: Fields
  readonly inputs: readonly Fields[]
  readonly outputs: readonly Fields[]
}

export const inputField = {
  nonWitnessUtxo: '00',
  witnessUtxo: '01',
  partialSig: '02',
  sighashType: '03',
  redeemScript: '04',
  witnessScript: '05',
  bip32Derivation: '06',
  finalScriptSig: '07',
  finalScriptWitness: '08',
  tapKeySig: '13',
  tapBip32Derivation: '16',
  tapInternalKey: '17',
} as const

export const outputField = {
  redeemScript: '00',
  witnessScript: '01',
  bip32Derivation: '02',
  tapInternalKey: '05',
  tapBip32Derivation: '07',
} as const

const transactionField = '00'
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
  const first = new Map(global).set(transactionField, encodeTransaction(transaction))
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
  const unsigned = global.get(transactionField)
  if (unsigned === undefined) throw new DecodeError('No unsigned transaction was provided')
  global.delete(transactionField)
  const transaction = decodeUnsignedTransaction(unsigned)
  if (transaction.inputs.some(hasSatisfaction))
    throw new DecodeError('Unsigned tx does not have empty scriptSigs and scriptWitnesses.')
  const inputs = transaction.inputs.map(() => readFields(reader))
  const outputs = transaction.outputs.map(() => readFields(reader))
  reader.finish('PSBT')
  return { transaction, global, inputs, outputs }
}

/** The values of one type, by what follows the type in their keys. */
export function fieldsOfType(fields: Fields, type: string): Fields {
  return new Map(
    [...fields].flatMap(([key, value]) =>
      key.startsWith(type) ? [[key.slice(type.length), value]] : [],
    ),
  )
}

function readFields(reader: WireReader): Fields {
  const fields: Fields = new Map()
  for (let key = toHex(reader.counted()); key !== ''; key = toHex(reader.counted())) {
    if (fields.has(key)) throw new DecodeError('Duplicate Key')
    fields.set(key, reader.counted())
  }
  return fields
}
