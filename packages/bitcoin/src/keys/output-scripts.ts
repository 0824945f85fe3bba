import { hash } from 'node:crypto'
import {
  hash160,
  payToPublicKeyHash,
  payToScriptHash,
  payToWitnessProgram,
  type TweakedKey,
  taprootTweak,
} from '@quorate/bitcoin-rules/script'
import { curve } from './curve.ts'

/** The kinds of addresses of a key, by Bitcoin Core's names. */
export const addressTypes = ['legacy', 'p2sh-segwit', 'bech32', 'bech32m'] as const
export type AddressType = (typeof addressTypes)[number]

/** The script that locks a coin to a key, in the form that an address of this type has. */
export function outputScript(type: AddressType, publicKey: Uint8Array): Uint8Array {
  if (type === 'bech32m')
    return payToWitnessProgram({ version: 1, program: taprootKey(xOnly(publicKey)).publicKey })
  const keyHash = hash160(publicKey)
  if (type === 'legacy') return payToPublicKeyHash(keyHash)
  const witness = payToWitnessProgram({ version: 0, program: keyHash })
  return type === 'bech32' ? witness : inScriptHash(witness)
}

/** P2SH. */
export function inScriptHash(redeemScript: Uint8Array): Uint8Array {
  return payToScriptHash(hash160(redeemScript))
}

/** P2WSH. */
export function inWitnessScriptHash(witnessScript: Uint8Array): Uint8Array {
  return payToWitnessProgram({ version: 0, program: hash('sha256', witnessScript, 'buffer') })
}

/**
 * The key of a taproot output, and whether its y is odd (BIP341).
 * @param internalKey x-only
 * @param merkleRoot the root of its script tree, if it has one
 */
export function taprootKey(internalKey: Uint8Array, merkleRoot?: Uint8Array): TweakedKey {
  const tweaked = curve.tweakPublicKey(internalKey, taprootTweak(internalKey, merkleRoot))
  if (tweaked === undefined) throw new RangeError('this is not a public key')
  return tweaked
}

/** The x coordinate, by which taproot names a key. */
export function xOnly(publicKey: Uint8Array): Uint8Array {
  return publicKey.subarray(1, 33)
}
