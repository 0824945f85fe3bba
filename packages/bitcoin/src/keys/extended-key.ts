import { createHmac } from 'node:crypto'
import { secp256k1 } from '@noble/curves/secp256k1.js'
import { hash160 } from '@quorate/core/bitcoin-rules/script'
import { decodeBase58Check, encodeBase58Check } from './base58.ts'
import { keyPairOf } from './private-key.ts'

const { Point } = secp256k1
const { Fn: scalars } = Point

/** From this index on a child cannot be derived from the public key. */
export const hardened = 0x8000_0000

const versions = { tprv: 0x0435_8394, tpub: 0x0435_87cf } as const
/** Where the parts of a written key begin. Its version comes first. */
const offset = { lineage: 4, chainCode: 13, key: 45, end: 78 } as const

/** A key from which others are derived: so one seed gives all keys of a wallet (BIP32). */
export class ExtendedKey {
  readonly privateKey: Uint8Array | undefined
  readonly publicKey: Uint8Array
  readonly chainCode: Uint8Array
  /** Its depth, its parent's fingerprint and its index, as they are written. */
  readonly #lineage: Buffer

  /** @param key a private one of 32 bytes, or a public one of 33 */
  private constructor(key: Uint8Array, chainCode: Uint8Array, lineage: Buffer) {
    this.privateKey = key.length === 32 ? key : undefined
    this.publicKey = key.length === 32 ? keyPairOf(key).publicKey : key
    this.chainCode = chainCode
    this.#lineage = lineage
  }

  static fromSeed(seed: Uint8Array): ExtendedKey {
    const [key, chainCode] = halvesOfHmac(Buffer.from('Bitcoin seed'), seed)
    return new ExtendedKey(key, chainCode, Buffer.alloc(offset.chainCode - offset.lineage))
  }

  /** @returns undefined unless the text is a `tprv` or a `tpub` */
  static fromText(text: string): ExtendedKey | undefined {
    const bytes = Buffer.from(decodeBase58Check(text) ?? [])
    if (bytes.length !== offset.end) return undefined
    const version = bytes.readUInt32BE()
    const key = bytes.subarray(offset.key)
    const isPrivate = version === versions.tprv && key[0] === 0
    const isPublic = version === versions.tpub && secp256k1.utils.isValidPublicKey(key)
    if (!isPrivate && !isPublic) return undefined
    return new ExtendedKey(
      isPrivate ? key.subarray(1) : key,
      bytes.subarray(offset.chainCode, offset.key),
      bytes.subarray(offset.lineage, offset.chainCode),
    )
  }

  get publicText(): string {
    return this.#text(versions.tpub, this.publicKey)
  }

  get privateText(): string {
    return this.#text(versions.tprv, this.#paddedPrivateKey)
  }

  /** The key at the end of a path, such as `[84 + hardened, hardened, hardened, 0, 7]`. */
  at(path: readonly number[]): ExtendedKey {
    return path.reduce<ExtendedKey>((key, index) => key.child(index), this)
  }

  child(index: number): ExtendedKey {
    const { privateKey, publicKey } = this
    const parent = index >= hardened ? this.#paddedPrivateKey : publicKey
    const [left, chainCode] = halvesOfHmac(
      this.chainCode,
      Buffer.concat([parent, bigEndian(index)]),
    )
    const tweak = scalars.fromBytes(left)
    const key = privateKey
      ? scalars.toBytes(scalars.add(tweak, scalars.fromBytes(privateKey)))
      : Point.BASE.multiplyUnsafe(tweak).add(Point.fromBytes(publicKey)).toBytes(true)
    const depth = Uint8Array.of(this.#lineage.readUInt8() + 1)
    return new ExtendedKey(
      key,
      chainCode,
      Buffer.concat([depth, fingerprintOf(publicKey), bigEndian(index)]),
    )
  }

  get #paddedPrivateKey(): Uint8Array {
    if (this.privateKey === undefined) throw new RangeError('this needs the private key')
    return Buffer.concat([Uint8Array.of(0), this.privateKey])
  }

  #text(version: number, key: Uint8Array): string {
    return encodeBase58Check(
      Buffer.concat([bigEndian(version), this.#lineage, this.chainCode, key]),
    )
  }
}

/** The four bytes by which a path names the key that it starts from. */
export function fingerprintOf(publicKey: Uint8Array): Uint8Array {
  return hash160(publicKey).subarray(0, 4)
}

/** Such as `/84h/1h/0h/0/7`. */
export function pathText(path: readonly number[]): string {
  return path.map((index) => (index >= hardened ? `/${index - hardened}h` : `/${index}`)).join('')
}

function bigEndian(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(value)
  return bytes
}

function halvesOfHmac(key: Uint8Array, data: Uint8Array): readonly [Uint8Array, Uint8Array] {
  const digest = createHmac('sha512', key).update(data).digest()
  return [digest.subarray(0, 32), digest.subarray(32)]
}
