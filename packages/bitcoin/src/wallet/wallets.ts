import type { Transaction } from '@quorate/bitcoin-rules'
import type { NodeEvent, RegtestNode } from '../node/regtest-node.ts'
import { scriptHashOf } from '../node/script-hash.ts'
import { Arrivals } from './arrivals.ts'
import { Wallet } from './wallet.ts'
import { WalletKeys, type WalletKind } from './wallet-keys.ts'
import type { WalletLog, WalletRecord } from './wallet-log.ts'
import { isNote, WalletNotes } from './wallet-notes.ts'
import { defaultWalletSettings, type WalletSettings } from './wallet-settings.ts'

/** What wallets need of a private network's `PaymentTracker`. */
interface Tracker extends Pick<Wallet, 'reserved'> {
  replacedBy(ids: ReadonlySet<string>): string[]
}

/** The wallets of a node, by name. Their keys follow from the node's seed and that name. */
export class Wallets {
  readonly loaded = new Set<Wallet>()
  /** On a private network, it resubmits the payments of all wallets, and reserves their coins. Regtest has none. */
  tracker: Tracker | undefined
  readonly #node: RegtestNode
  readonly #log: WalletLog | undefined
  readonly #settings: WalletSettings
  readonly #known = new Map<string, Wallet>()
  #hasStarted = false

  /** @param log where their records are kept, if the node has a data directory */
  constructor(node: RegtestNode, log?: WalletLog, settings?: Partial<WalletSettings>) {
    this.#settings = { ...defaultWalletSettings, ...settings }
    this.#node = node
    this.#log = log
    for (const [name, records] of log?.wallets ?? []) {
      const wallet = this.#open(name, records)
      wallet.discoverAddresses()
      if (this.#settings.loadsAtStartup(name, wallet.notes.loadsOnStartup)) this.loaded.add(wallet)
    }
    node.watch((event) => this.#follow(event))
    node.machine.mempool.watch(({ kind, transaction: { id }, cause }) => {
      if (kind !== 'removed' || cause === 'revert') return
      // The change is still under way, and a listener might see half of it.
      queueMicrotask(() => {
        for (const wallet of this.loaded) if (wallet.hasSeen(id)) this.#notify(wallet, id)
      })
    })
  }

  /** Call this once the node has restored its chain and mempool, so that restoring them sends no notifications. */
  start(): void {
    for (const wallet of this.loaded) wallet.resubmit()
    this.#hasStarted = true
  }

  get all(): Wallet[] {
    return [...this.#known.values()]
  }

  /** Loaded or not. */
  named(name: string): Wallet | undefined {
    return this.#known.get(name)
  }

  load(wallet: Wallet): void {
    this.loaded.add(wallet)
    if (!this.tracker) wallet.resubmit()
  }

  create(name: string, sort: WalletKind): Wallet {
    const record = { kind: 'created', sort } as const
    this.#log?.add(name, record)
    const wallet = this.#open(name, [record])
    this.loaded.add(wallet)
    return wallet
  }

  /**
   * A wallet that no client sees. It needs no records: its few keys are the same at every start. Nobody
   * else derives its addresses, so it has no gap.
   */
  hidden(name: string): Wallet {
    const seed = this.#node.random.bytes(`hidden wallet ${name}`)
    return new Wallet(this.#node, name, new WalletKeys(seed, [], () => {}, 0))
  }

  #follow(event: NodeEvent): void {
    if (this.#known.size === 0) return
    if (event.kind === 'reverted')
      for (const wallet of this.#known.values()) wallet.arrivals().prune()
    const transactions = this.#transactionsOf(event)
    const scriptHashes = transactions.flatMap(({ outputs }) =>
      outputs.map(({ lockingScript }) => scriptHashOf(lockingScript)),
    )
    for (const wallet of this.#known.values()) {
      if (scriptHashes.some((hash) => wallet.keys.isAhead(hash))) wallet.discoverAddresses()
      for (const transaction of transactions)
        if (wallet.follow(transaction)) this.#notify(wallet, transaction.id)
    }
  }

  #notify(wallet: Wallet, id: string): void {
    if (this.#hasStarted && this.loaded.has(wallet))
      this.#settings.transactionChanged?.(wallet.name, id, this.#node.history.get(id)?.block)
  }

  #transactionsOf(event: NodeEvent): readonly Transaction[] {
    if (event.kind === 'transaction') return [event.transaction]
    if (event.kind !== 'tip') return []
    return [...event.disconnected, ...event.connected].flatMap(
      (entry) => this.#node.machine.bodyOf(entry)?.transactions ?? [],
    )
  }

  #open(name: string, records: readonly WalletRecord[]): Wallet {
    const seed = this.#node.random.bytes(`wallet ${name}`)
    const keep = (record: WalletRecord) => this.#log?.add(name, record)
    const keyRecords = records.flatMap((record) =>
      isNote(record) || record.kind === 'arrived' ? [] : record,
    )
    const ids = records.flatMap((record) => (record.kind === 'arrived' ? record.id : []))
    const notes = new WalletNotes(records.filter(isNote), keep)
    const wallet = new Wallet(
      this.#node,
      name,
      new WalletKeys(seed, keyRecords, keep, this.#settings.keypoolSize),
      notes,
      this.#settings,
      new Arrivals(this.#node, ids, (id) => keep({ kind: 'arrived', id })),
    )
    wallet.reserved = () => this.tracker?.reserved() ?? new Set()
    this.#known.set(name, wallet)
    return wallet
  }
}
