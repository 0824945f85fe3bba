/** Checks the keys and values of a PSBT's known fields, with the messages of Bitcoin Core. */

import { secp256k1 } from '@noble/curves/secp256k1.js'
import { decodeTransaction, WireReader } from '@quorate/bitcoin-rules'
import { DecodeError, fromHex } from '@quorate/protocol-api'
import {
  decodeOrigin,
  decodeOutput,
  decodeProprietaryKey,
  decodeTaprootOrigin,
  decodeTaprootTree,
  decodeUint32,
  decodeWitness,
  type Fields,
  globalField,
  inputField,
  outputField,
  wrongSize,
} from './fields.ts'

/** Throws a `DecodeError` if the field is malformed. `keyData` follows the type in the key. */
type Check = (keyData: Uint8Array, value: Uint8Array) => unknown
type Checks = { readonly [type: string]: Check }

const maxTreeDepth = 128
const xpubBytes = 78

export const globalChecks: Checks = {
  [globalField.transaction]: single('Global unsigned tx'),
  [globalField.xpub]: (key, value) => {
    demandKeySize(key.length === xpubBytes, 'global xpub')
    checkPublicKey(key.subarray(-33), 'global xpub')
    decodeOrigin(value)
  },
  [globalField.version]: single('Global version', (value) =>
    demand(decodeUint32(value) === 0, 'Unsupported version number'),
  ),
  [globalField.proprietary]: decodeProprietaryKey,
}

export const inputChecks: Checks = {
  ...sharedChecks('Input', inputField),
  [inputField.nonWitnessUtxo]: single('Non-witness utxo', decodeTransaction),
  [inputField.witnessUtxo]: single('Witness utxo', decodeOutput),
  [inputField.partialSig]: (key, value) => {
    checkPublicKey(key, 'partial signature pubkey')
    demand(isEcdsaSignature(value), 'Signature is not a valid encoding')
  },
  [inputField.sighashType]: single('Sighash type', decodeUint32),
  [inputField.finalScriptSig]: single('Final scriptSig'),
  [inputField.finalScriptWitness]: single('Final scriptWitness', decodeWitness),
  [inputField.ripemd160]: (key) => demandKeySize(key.length === 20, 'ripemd160 preimage'),
  [inputField.sha256]: (key) => demandKeySize(key.length === 32, 'sha256 preimage'),
  [inputField.hash160]: (key) => demandKeySize(key.length === 20, 'hash160 preimage'),
  [inputField.hash256]: (key) => demandKeySize(key.length === 32, 'hash256 preimage'),
  [inputField.tapKeySig]: single('Input Taproot key signature', (value) =>
    checkSchnorrSignature(value, 'key'),
  ),
  [inputField.tapScriptSig]: (key, value) => {
    demand(key.length === 64, 'Input Taproot script signature key is not 65 bytes')
    checkSchnorrSignature(value, 'script')
  },
  [inputField.tapLeafScript]: (key, value) => {
    demand(key.length >= 33, 'Taproot leaf script key is not at least 34 bytes')
    demand(key.length % 32 === 1, "Input Taproot leaf script key's control block size is not valid")
    demand(value.length > 0, 'Input Taproot leaf script must be at least 1 byte')
  },
  [inputField.tapMerkleRoot]: single('Input Taproot merkle root', check32Bytes),
  [inputField.musig2Nonce]: (key, value) => {
    checkMusig2Key(key, 'pubnonce')
    demand(value.length === 66, 'Input musig2 pubnonce value is not 66 bytes')
  },
  [inputField.musig2PartialSig]: (key, value) => {
    checkMusig2Key(key, 'partial sig')
    check32Bytes(value)
  },
}

export const outputChecks: Checks = {
  ...sharedChecks('Output', outputField),
  [outputField.tapTree]: single('Output Taproot tree', checkTree),
}

/** @throws DecodeError */
export function checkFields(fields: Fields, checks: Checks): void {
  for (const [key, value] of fields) {
    const reader = new WireReader(fromHex(key))
    // A type is a CompactSize, but every known one takes a single byte.
    reader.compactSize()
    checks[key.slice(0, 2)]?.(reader.raw(reader.left), value)
  }
}

function sharedChecks(side: string, types: typeof inputField | typeof outputField): Checks {
  return {
    [types.redeemScript]: single(`${side} redeemScript`),
    [types.witnessScript]: single(`${side} witnessScript`),
    [types.bip32Derivation]: (key, value) => {
      checkPublicKey(key, 'BIP32 keypath')
      decodeOrigin(value)
    },
    [types.tapInternalKey]: single(`${side} Taproot internal key`, check32Bytes),
    [types.tapBip32Derivation]: (key, value) => {
      demand(key.length === 32, `${side} Taproot BIP32 keypath key is not at 33 bytes`)
      const reader = new WireReader(value)
      const fits = value.length > 0 && 32 * reader.compactSize() <= reader.left
      demand(fits, `${side} Taproot BIP32 keypath has an invalid length`)
      decodeTaprootOrigin(value)
    },
    [types.musig2Participants]: (key, value) => {
      const name = `${side} musig2 participants pubkeys`
      demand(key.length === 33, `${name} aggregate key is not 34 bytes`)
      demand(value.length % 33 === 0, `${name} value size is not a multiple of 33`)
    },
    [types.proprietary]: decodeProprietaryKey,
  }
}

/** A field whose key is just its type. */
function single(name: string, checkValue?: (value: Uint8Array) => unknown): Check {
  return (key, value) => {
    demand(key.length === 0, `${name} key is more than one byte type`)
    checkValue?.(value)
  }
}

function checkPublicKey(key: Uint8Array, name: string): void {
  demandKeySize(key.length === 33 || key.length === 65, name)
  demand(secp256k1.utils.isValidPublicKey(key), 'Invalid pubkey')
}

/** Strict DER, followed by a defined sighash type. */
function isEcdsaSignature(bytes: Uint8Array): boolean {
  try {
    secp256k1.Signature.fromBytes(bytes.subarray(0, -1), 'der')
  } catch {
    return false
  }
  return [1, 2, 3].includes((bytes.at(-1) as number) & 0x7f)
}

function checkSchnorrSignature({ length }: Uint8Array, path: 'key' | 'script'): void {
  demand(length >= 64, `Input Taproot ${path} path signature is shorter than 64 bytes`)
  demand(length <= 65, `Input Taproot ${path} path signature is longer than 65 bytes`)
}

/** Two public keys, and perhaps the hash of a leaf. */
function checkMusig2Key({ length }: Uint8Array, name: string): void {
  const message = `Input musig2 ${name} key is not expected size of 67 or 99 bytes`
  demand(length === 66 || length === 98, message)
}

function checkTree(value: Uint8Array): void {
  demand(value.length > 0, 'Output Taproot tree must not be empty')
  // The depths of the subtrees that still lack their right sibling.
  const open: number[] = []
  for (const leaf of decodeTaprootTree(value)) {
    let { depth } = leaf
    demand(
      depth <= maxTreeDepth,
      'Output Taproot tree has as leaf greater than Taproot maximum depth',
    )
    demand(leaf.version % 2 === 0, 'Output Taproot tree has a leaf with an invalid leaf version')
    demand(open[0] !== 0 && depth >= (open.at(-1) ?? 0), 'Output Taproot tree is malformed')
    for (; open.at(-1) === depth; depth -= 1) open.pop()
    open.push(depth)
  }
  demand(open[0] === 0, 'Output Taproot tree is malformed')
}

function check32Bytes({ length }: Uint8Array): void {
  if (length !== 32) throw wrongSize()
}

function demandKeySize(isRight: boolean, name: string): void {
  demand(isRight, `Size of key was not the expected size for the type ${name}`)
}

function demand(holds: boolean, message: string): void {
  if (!holds) throw new DecodeError(message)
}
