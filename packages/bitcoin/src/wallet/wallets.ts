import type { RegtestNode } from '../node/regtest-node.ts'
import type { KeyBook } from './wallet-log.ts'
import { Wallet } from './wallet.ts'
import { type KeyRecord, WalletKeys, type WalletSort } from './wallet-keys.ts'

/** The wallets of a node, by name. Their keys follow from the node's seed and that name. */
export class Wallets {
  /** Those that clients can use now. A start loads all. */
  readonly loaded = new Set<Wallet>()
  readonly #node: RegtestNode
  readonly #book: KeyBook | undefined
  readonly #known = new Map<string, Wallet>()

  /** @param book where their records are kept, if the node has a data directory */
  constructor(node: RegtestNode, book?: KeyBook) {
    this.#node = node
    this.#book = book
    for (const [name, records] of book?.wallets ?? []) this.#open(name, records)
  }

  get all(): Wallet[] {
    return [...this.#known.values()]
  }

  /** Loaded or not. */
  named(name: string): Wallet | undefined {
    return this.#known.get(name)
  }

  create(name: string, sort: WalletSort): Wallet {
    const wallet = this.#open(name, [])
    wallet.keys.record({ kind: 'created', sort })
    return wallet
  }

  /** A wallet that no client sees. It needs no records: its few keys are the same at every start. */
  hidden(name: string): Wallet {
    const seed = this.#node.random.bytes(`hidden wallet ${name}`)
    return new Wallet(this.#node, name, new WalletKeys(seed, [], () => {}))
  }

  #open(name: string, records: readonly KeyRecord[]): Wallet {
    const seed = this.#node.random.bytes(`wallet ${name}`)
    const keys = new WalletKeys(seed, records, (record) => this.#book?.add(name, record))
    const wallet = new Wallet(this.#node, name, keys)
    this.#known.set(name, wallet)
    this.loaded.add(wallet)
    return wallet
  }
}
