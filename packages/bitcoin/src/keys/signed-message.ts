/** Messages signed with the key of a P2PKH address (BIP137). */

import { secp256k1 } from '@noble/curves/secp256k1.js'
import { doubleSha256 } from '@quorate/protocol-api'
import { countedBytes } from '../wire-bytes.ts'
import type { KeyPair } from './private-key.ts'

/**
 * A signature's first byte: this base, plus the recovery id from 0 to 3, plus a flag for a compressed
 * key.
 */
const firstByte = { base: 27, recovery: 3, compressed: 4 } as const

/** @returns the signature in Base64 */
export function signMessage(message: string, { privateKey, publicKey }: KeyPair): string {
  const signature = Buffer.from(
    secp256k1.sign(digestOf(message), privateKey, { prehash: false, format: 'recovered' }),
  )
  signature[0] =
    signature.readUInt8() + firstByte.base + (publicKey.length === 33 ? firstByte.compressed : 0)
  return signature.toString('base64')
}

/** Recovers the signer's public key; undefined if the signature is malformed. */
export function signerOf(message: string, signature: string): Uint8Array | undefined {
  const bytes = Buffer.from(signature, 'base64')
  try {
    const flags = bytes.readUInt8() - firstByte.base
    return secp256k1.Signature.fromBytes(bytes.subarray(1))
      .addRecoveryBit(flags & firstByte.recovery)
      .recoverPublicKey(digestOf(message))
      .toBytes((flags & firstByte.compressed) !== 0)
  } catch {
    return undefined
  }
}

function digestOf(message: string): Uint8Array {
  const parts = ['Bitcoin Signed Message:\n', message].map((text) =>
    countedBytes(Buffer.from(text)),
  )
  return doubleSha256(Buffer.concat(parts))
}
