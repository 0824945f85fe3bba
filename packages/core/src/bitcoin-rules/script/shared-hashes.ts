import { sha256 } from '../../model/sha256.ts'
import type { TransactionFields, TransactionOutput } from '../transaction.ts'
import { counted, int64, joined, outpoint, output, uint32 } from './wire-parts.ts'

/**
 * The hashes that the signatures of all inputs cover (BIP143, BIP341): each is computed once, when it is
 * first asked for. So a transaction takes time by its size, not by its size for each input. Segregated
 * witness hashes them once more.
 */
export class SharedHashes {
  readonly #transaction: TransactionFields
  readonly #spentOutputs: readonly TransactionOutput[]
  readonly #known = new Map<string, Uint8Array>()

  constructor(transaction: TransactionFields, spentOutputs: readonly TransactionOutput[]) {
    this.#transaction = transaction
    this.#spentOutputs = spentOutputs
  }

  get outpoints(): Uint8Array {
    return this.#hash('outpoints', () => this.#transaction.inputs.map(outpoint))
  }

  get sequences(): Uint8Array {
    return this.#hash('sequences', () =>
      this.#transaction.inputs.map(({ sequence }) => uint32(sequence)),
    )
  }

  get outputs(): Uint8Array {
    return this.#hash('outputs', () => this.#transaction.outputs.map(output))
  }

  get spentAmounts(): Uint8Array {
    return this.#hash('amounts', () => this.#spentOutputs.map(({ value }) => int64(value)))
  }

  get spentScripts(): Uint8Array {
    return this.#hash('scripts', () =>
      this.#spentOutputs.map(({ lockingScript }) => counted(lockingScript)),
    )
  }

  #hash(name: string, parts: () => readonly Uint8Array[]): Uint8Array {
    const known = this.#known.get(name)
    if (known !== undefined) return known
    const hash = sha256(joined(parts()))
    this.#known.set(name, hash)
    return hash
  }
}
