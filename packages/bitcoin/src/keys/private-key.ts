import { secp256k1 } from '@noble/curves/secp256k1.js'
import { decodeBase58Check, encodeBase58Check } from './base58.ts'
import { mainnetPrefixes, prefixes } from './test-network.ts'

export interface KeyPair {
  /** 32 bytes. */
  readonly privateKey: Uint8Array
  /** 33 bytes, or 65 if uncompressed. */
  readonly publicKey: Uint8Array
}

/** The text is not a private key of a test network. The message says why, and never includes the text. */
export class PrivateKeyError extends Error {
  override readonly name = 'PrivateKeyError'
}

/** @throws PrivateKeyError if these bytes are not a private key */
export function keyPairOf(privateKey: Uint8Array, compressed = true): KeyPair {
  if (!secp256k1.utils.isValidSecretKey(privateKey)) {
    throw new PrivateKeyError('this number is not a private key: it is zero or too large')
  }
  return { privateKey, publicKey: secp256k1.getPublicKey(privateKey, compressed) }
}

/** Encodes a private key in Wallet Import Format (WIF). */
export function encodePrivateKey({ privateKey, publicKey }: KeyPair): string {
  const compressed = publicKey.length === 33 ? [1] : []
  return encodeBase58Check(Uint8Array.of(prefixes.privateKey, ...privateKey, ...compressed))
}

/** @throws PrivateKeyError if the text is not a private key of a test network */
export function decodePrivateKey(text: string): KeyPair {
  const payload = decodeBase58Check(text)
  if (payload === undefined) {
    throw new PrivateKeyError('the private key is mistyped: its checksum is wrong')
  }
  const compressed = payload.length === 34 && payload[33] === 1
  if (payload.length !== 33 && !compressed) {
    throw new PrivateKeyError('this is not a private key: its length is wrong')
  }
  if (payload[0] === mainnetPrefixes.privateKey) {
    throw new PrivateKeyError(
      "this is a private key of Bitcoin's main network, where coins are worth money: only test networks are served here, and whoever reads this key can spend its coins",
    )
  }
  if (payload[0] !== prefixes.privateKey) {
    throw new PrivateKeyError('this is not a private key of a Bitcoin test network')
  }
  return keyPairOf(Uint8Array.from(payload.subarray(1, 33)), compressed)
}
