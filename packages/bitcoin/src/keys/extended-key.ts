/** BIP32 extended keys, with the version bytes of the test networks (`tprv` and `tpub`). */
import { createHmac } from 'node:crypto'
import { secp256k1 } from '@noble/curves/secp256k1.js'
import { hash160 } from '@quorate/bitcoin-rules/script'
import { HARDENED_OFFSET, HDKey } from '@scure/bip32'
import { decodeBase58Check } from './base58.ts'
import { multiplyBase } from './curve.ts'

const { Point } = secp256k1
const { Fn } = Point

/** The first hardened child index. Deriving a hardened child needs the private key. */
export const hardened = HARDENED_OFFSET

const versions = { private: 0x0435_8394, public: 0x0435_87cf }

export function masterKeyOf(seed: Uint8Array): HDKey {
  return HDKey.fromMasterSeed(seed, versions)
}

/** @returns undefined unless the text is a valid `tprv` or `tpub` */
export function decodeExtendedKey(text: string): HDKey | undefined {
  // Rejects overlong input before `HDKey` spends quadratic time on it.
  if (decodeBase58Check(text) === undefined) return undefined
  try {
    return HDKey.fromExtendedKey(text, versions)
  } catch {
    return undefined
  }
}

/** Derives the key at a path such as `[84 + hardened, hardened, hardened, 0, 7]`. */
export function derive(key: HDKey, path: readonly number[]): HDKey {
  return path.reduce((parent, index) => parent.deriveChild(index), key)
}

export interface ChildKey {
  readonly publicKey: Uint8Array
  readonly privateKey: Uint8Array | undefined
}

/**
 * Returns a function that derives the children of a key (BIP32's CKDpriv and CKDpub). For a range
 * of keys it is several times faster than `derive`, which blinds each multiplication, decompresses
 * public keys twice and hashes every child. It throws for an invalid child, whose probability is
 * below 2^-127. A hardened index needs a private parent.
 */
export function childrenOf(parent: HDKey): (index: number) => ChildKey {
  const { privateKey, chainCode } = parent
  const publicKey = publicKeyOf(parent)
  const tweakAt = (index: number) => {
    const key = privateKey !== null && index >= hardened ? [0, ...privateKey] : publicKey
    const data = Buffer.alloc(key.length + 4)
    data.set(key)
    data.writeUInt32BE(index, key.length)
    const digest = createHmac('sha512', chainCode as Uint8Array)
      .update(data)
      .digest()
    return Fn.fromBytes(digest.subarray(0, 32))
  }
  if (privateKey === null) {
    const point = Point.fromBytes(publicKey)
    return (index) => ({
      publicKey: point.add(multiplyBase(tweakAt(index))).toBytes(),
      privateKey: undefined,
    })
  }
  const scalar = Fn.fromBytes(privateKey)
  return (index) => {
    const child = Fn.add(scalar, tweakAt(index))
    return { publicKey: multiplyBase(child).toBytes(), privateKey: Fn.toBytes(child) }
  }
}

/** Every key that is decoded or derived here has a public key, although `HDKey`'s type allows none. */
export function publicKeyOf(key: HDKey): Uint8Array {
  return key.publicKey as Uint8Array
}

/** The BIP32 fingerprint of a key: the first four bytes of its HASH160. */
export function fingerprintOf(publicKey: Uint8Array): Uint8Array {
  return hash160(publicKey).subarray(0, 4)
}

/** Formats a derivation path, such as `/84h/1h/0h/0/7`. */
export function pathText(path: readonly number[]): string {
  return path.map((index) => (index >= hardened ? `/${index - hardened}h` : `/${index}`)).join('')
}
