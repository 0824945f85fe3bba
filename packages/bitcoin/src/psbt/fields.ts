/** The fields of a PSBT (BIP174, BIP371, BIP373): their types, and the formats of their values. */

import { type TransactionOutput, WireReader } from '@quorate/bitcoin-rules'
import { DecodeError } from '@quorate/protocol-api'

/** A PSBT map, by hex-encoded key. A key is a type, followed for some types by a public key. */
export type Fields = Map<string, Uint8Array>

export const globalField = {
  transaction: '00',
  xpub: '01',
  version: 'fb',
  proprietary: 'fc',
} as const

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
  ripemd160: '0a',
  sha256: '0b',
  hash160: '0c',
  hash256: '0d',
  tapKeySig: '13',
  tapScriptSig: '14',
  tapLeafScript: '15',
  tapBip32Derivation: '16',
  tapInternalKey: '17',
  tapMerkleRoot: '18',
  musig2Participants: '1a',
  musig2Nonce: '1b',
  musig2PartialSig: '1c',
  proprietary: 'fc',
} as const

export const outputField = {
  redeemScript: '00',
  witnessScript: '01',
  bip32Derivation: '02',
  tapInternalKey: '05',
  tapTree: '06',
  tapBip32Derivation: '07',
  musig2Participants: '08',
  proprietary: 'fc',
} as const

/** The values of one type, by what follows the type in their keys. */
export function fieldsOfType(fields: Fields, type: string): Fields {
  return new Map(
    [...fields].flatMap(([key, value]) =>
      key.startsWith(type) ? [[key.slice(type.length), value]] : [],
    ),
  )
}

export function decodeOutput(bytes: Uint8Array): TransactionOutput {
  return readAll(bytes, (reader) => ({ value: reader.int64(), lockingScript: reader.counted() }))
}

export function decodeWitness(bytes: Uint8Array): Uint8Array[] {
  return readAll(bytes, (reader) => Array.from({ length: reader.count(1) }, () => reader.counted()))
}

export function decodeUint32(bytes: Uint8Array): number {
  return readAll(bytes, (reader) => reader.uint32())
}

/** The fingerprint of a master key, and a path from it. */
export function decodeOrigin(bytes: Uint8Array) {
  if (bytes.length === 0 || bytes.length % 4 !== 0)
    throw new DecodeError('Invalid length for HD key path')
  const [fingerprint = bytes, ...steps] = chunksOf(bytes, 4)
  return { fingerprint, path: steps.map(decodeUint32) }
}

/** The hashes of the leaves that use a key, and the key's origin. */
export function decodeTaprootOrigin(bytes: Uint8Array) {
  const reader = new WireReader(bytes)
  const leafHashes = chunksOf(reader.raw(32 * reader.count(32)), 32)
  return { leafHashes, ...decodeOrigin(reader.raw(reader.left)) }
}

/** The leaves of a script tree, from left to right. */
export function decodeTaprootTree(bytes: Uint8Array) {
  const reader = new WireReader(bytes)
  const leaves: { depth: number; version: number; script: Uint8Array }[] = []
  while (reader.left > 0)
    leaves.push({ depth: reader.uint8(), version: reader.uint8(), script: reader.counted() })
  return leaves
}

/** @param keyData what follows the type in the key */
export function decodeProprietaryKey(keyData: Uint8Array) {
  const reader = new WireReader(keyData)
  return { identifier: reader.counted(), subtype: reader.compactSize() }
}

export function chunksOf(bytes: Uint8Array, size: number): Uint8Array[] {
  return Array.from({ length: bytes.length / size }, (_, i) =>
    bytes.subarray(i * size, (i + 1) * size),
  )
}

/** The error for a value that is longer or shorter than its format allows. */
export function wrongSize(): DecodeError {
  return new DecodeError('Size of value was not the stated size')
}

function readAll<Value>(bytes: Uint8Array, read: (reader: WireReader) => Value): Value {
  const reader = new WireReader(bytes)
  const value = read(reader)
  if (reader.left > 0) throw wrongSize()
  return value
}
