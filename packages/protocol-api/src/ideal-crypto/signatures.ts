import type { Random } from '@quorate/primitives/random'
import type { NodeId, Signature } from '../contract/index.ts'
import { mix, mixBytes } from '../contract/schema/hash.ts'

/** The bytes that an ideal signature needs. A longer one is padded with zeros, to take the room of a real one. */
const neededBytes = 12

/**
 * Ideal signatures: a keyed hash under a secret that only the simulator has, so that no node can forge another's.
 * This holds against protocols and attacks, which see only the bytes. It is not real cryptography.
 */
export class IdealSignatures {
  readonly #first: number
  readonly #second: number
  readonly #signatureBytes: number

  constructor(random: Random, signatureBytes = neededBytes) {
    this.#signatureBytes = signatureBytes
    this.#first = random.nextUint32() | 0
    this.#second = random.nextUint32() | 0
  }

  sign(signer: NodeId, bytes: Uint8Array): Signature {
    const signature = new Uint8Array(this.#signatureBytes)
    setWord(signature, 0, signer)
    setWord(signature, 4, this.#lane(this.#first, signer, bytes))
    setWord(signature, 8, this.#lane(this.#second, signer, bytes))
    return signature
  }

  verify(signer: NodeId, bytes: Uint8Array, signature: Signature): boolean {
    if (signature.length !== this.#signatureBytes) return false
    return (
      wordAt(signature, 0) === signer &&
      wordAt(signature, 4) === this.#lane(this.#first, signer, bytes) &&
      wordAt(signature, 8) === this.#lane(this.#second, signer, bytes)
    )
  }

  /** Who may have made this signature: a node, or a client's `clientSigner`. Undefined for other bytes. */
  signerOf(bytes: Uint8Array): NodeId | undefined {
    return bytes.length === this.#signatureBytes ? wordAt(bytes, 0) : undefined
  }

  #lane(secret: number, signer: NodeId, bytes: Uint8Array): number {
    return mix(mixBytes(mix(secret, signer), bytes), secret)
  }
}

// Byte by byte, since making a view of so few bytes would cost more than all the rest.

function setWord(bytes: Uint8Array, at: number, word: number): void {
  bytes[at] = word
  bytes[at + 1] = word >> 8
  bytes[at + 2] = word >> 16
  bytes[at + 3] = word >> 24
}

function wordAt(bytes: Uint8Array, at: number): number {
  const low = (bytes[at] as number) | ((bytes[at + 1] as number) << 8)
  return low | ((bytes[at + 2] as number) << 16) | ((bytes[at + 3] as number) << 24)
}
