import { toHex } from '../../model/hex.ts'
import { doubleSha256 } from '../../model/sha256.ts'

/**
 * An ideal proof of work. A header is valid if the model checker let a miner find it, so no node can forge a
 * block. A header that was found in one interleaving is valid in all of them. This is sound because its id
 * covers all of its inputs: another interleaving has that header only if it was found there too.
 */
export class WorkOracle {
  readonly #difficulties = new Map<string, number>()

  /** Marks the header as found. Its nonce stays as in the template. */
  mint(template: Uint8Array, nBits: number): Uint8Array {
    const header = template.slice()
    this.#difficulties.set(toHex(doubleSha256(header).reverse()), nBits)
    return header
  }

  verify(id: string, nBits: number): boolean {
    return this.#difficulties.get(id) === nBits
  }
}
