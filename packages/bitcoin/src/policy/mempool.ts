import {
  type Coin,
  type Identifier,
  type Outpoint,
  type Transaction,
  transactionSize,
} from '@quorate/bitcoin-rules'
import type { MempoolEntry, Nakamoto } from '@quorate/protocols/nakamoto'
import type { FeeAndSize } from './fees.ts'
import { ancestorsOf, descendantsOf } from './mempool-graph.ts'
import type { MempoolPolicy } from './mempool-policy.ts'

/** A mempool entry, with what the policy needs to know about it. */
export interface Entry extends MempoolEntry {
  /** The virtual size, or more if there are many sigops. */
  readonly size: number
  readonly signatureCost: number
  /** The time and the tip's height when the transaction was accepted. */
  readonly timeSeconds: number
  readonly height: number
}

/** A transaction entered the mempool, or left it for another reason than being mined. */
export interface MempoolChange {
  readonly kind: 'added' | 'removed'
  readonly transaction: Transaction
  /** The mempool sequence number of this change. */
  readonly sequence: number
  readonly cause: 'submission' | 'tip' | 'revert'
}

/** The rolling minimum fee rate: see `size-limit.ts`. */
interface RollingFee {
  readonly rate: number
  /** When the rate began to decay; undefined until a block has followed the last eviction. */
  readonly decaysFromSeconds: number | undefined
}

export interface MempoolSnapshot {
  readonly entries: readonly Entry[]
  readonly feeDeltas: ReadonlyMap<Identifier, number>
  readonly rollingFee: RollingFee
}

interface Clock {
  readonly seconds: number
}

/** The part of the consensus state that relay and mining read. */
type SharedState = Pick<Nakamoto, 'pool' | 'spenders' | 'poolBytes'>

/** The contents of the mempool. The other files of this directory decide what enters and leaves it. */
export class Mempool {
  readonly node: Nakamoto
  readonly policy: MempoolPolicy
  readonly clock: Clock
  /** The amounts that `prioritisetransaction` added to fees, also for transactions yet to arrive. */
  feeDeltas = new Map<Identifier, number>()
  rollingFee: RollingFee = { rate: 0, decaysFromSeconds: undefined }
  /** No entry is older than this, which saves most searches for expired ones. */
  oldestSeconds = Number.POSITIVE_INFINITY
  /** Gets the transactions that have passed every check. If it throws, the mempool stays as it is. */
  beforeAdmitting: ((transactions: readonly Transaction[]) => void) | undefined
  readonly #shared: SharedState
  readonly #watchers = new Set<(change: MempoolChange) => void>()
  #entries = new Map<Identifier, Entry>()
  #byWtxid = new Map<Identifier, Transaction>()
  #sequence = 1
  #cause: MempoolChange['cause'] = 'submission'

  constructor(node: Nakamoto, policy: MempoolPolicy, clock: Clock, shared: SharedState = node) {
    this.node = node
    this.policy = policy
    this.clock = clock
    this.#shared = shared
  }

  get pool(): ReadonlyMap<Identifier, Entry> {
    return this.#entries
  }

  get spenders(): ReadonlyMap<Outpoint, Identifier> {
    return this.#shared.spenders
  }

  /** The serialized size of all transactions. */
  get bytes(): number {
    return this.#shared.poolBytes
  }

  /** The sequence number of the next change. A revert does not set it back. */
  get sequence(): number {
    return this.#sequence
  }

  byWtxid(witnessId: Identifier): Transaction | undefined {
    return this.#byWtxid.get(witnessId)
  }

  /**
   * The coin at this outpoint, whether or not the mempool spends it.
   * @param earlier transactions of the same package, whose outputs count too
   */
  coin(outpoint: Outpoint, earlier: readonly Transaction[] = []): Coin | undefined {
    const confirmed = this.node.coins.get(outpoint)
    if (confirmed !== undefined) return confirmed
    const [id = '', index] = outpoint.split(':')
    const parent = this.#entries.get(id)?.transaction ?? earlier.find((one) => one.id === id)
    const output = parent?.outputs[Number(index)]
    return output && { ...output, height: this.node.tip.height + 1, coinbase: false }
  }

  /** The total size and the total modified fee, which includes the fee deltas. */
  total(entries: Iterable<Entry>): FeeAndSize {
    const total = { fee: 0, size: 0 }
    for (const { transaction, fee, size } of entries) {
      total.fee += fee + (this.feeDeltas.get(transaction.id) ?? 0)
      total.size += size
    }
    return total
  }

  withAncestors(entry: Entry): Entry[] {
    return [entry, ...ancestorsOf(this, entry)]
  }

  withDescendants(entry: Entry): Entry[] {
    return [entry, ...descendantsOf(this, entry)]
  }

  add(entry: Entry): void {
    const { transaction } = entry
    this.#entries.set(transaction.id, entry)
    this.#byWtxid.set(transaction.witnessId, transaction)
    this.#shared.pool.set(transaction.id, entry)
    this.#shared.poolBytes += transactionSize(transaction)
    for (const outpoint of transaction.spends) this.#shared.spenders.set(outpoint, transaction.id)
    this.oldestSeconds = Math.min(this.oldestSeconds, entry.timeSeconds)
    this.#notify('added', transaction)
  }

  /** Removes a transaction and its descendants. */
  evict(entry: Entry): void {
    for (const { transaction } of this.withDescendants(entry)) {
      if (this.#delete(transaction.id)) this.#notify('removed', transaction)
    }
  }

  /** Removes a mined transaction. That takes a sequence number, but the block is the only notification. */
  confirm(id: Identifier): void {
    if (this.#delete(id)) this.#sequence += 1
    this.feeDeltas.delete(id)
  }

  prioritise(id: Identifier, feeDelta: number): void {
    const sum = (this.feeDeltas.get(id) ?? 0) + feeDelta
    if (sum === 0) this.feeDeltas.delete(id)
    else this.feeDeltas.set(id, sum)
  }

  /** Runs `update`, whose changes follow from a change of the chain. */
  followChain(cause: 'tip' | 'revert', update: () => void): void {
    this.#cause = cause
    try {
      update()
    } finally {
      this.#cause = 'submission'
    }
  }

  /** A separate mempool on the same chain, with these entries. The node does not see its changes. */
  scratch(entries: Iterable<Entry>): Mempool {
    const shared = { pool: new Map(), spenders: new Map(), poolBytes: 0 }
    const copy = new Mempool(this.node, this.policy, this.clock, shared)
    copy.feeDeltas = new Map(this.feeDeltas)
    copy.rollingFee = this.rollingFee
    for (const entry of entries) copy.add(entry)
    return copy
  }

  snapshot(): MempoolSnapshot {
    const { feeDeltas, rollingFee } = this
    return { entries: [...this.#entries.values()], feeDeltas: new Map(feeDeltas), rollingFee }
  }

  /** Call this after the consensus state of the same snapshot has been restored. */
  restore({ entries, feeDeltas, rollingFee }: MempoolSnapshot): void {
    const before = this.#entries
    this.#entries = new Map(entries.map((entry) => [entry.transaction.id, entry]))
    this.#byWtxid = new Map(entries.map(({ transaction }) => [transaction.witnessId, transaction]))
    this.feeDeltas = new Map(feeDeltas)
    this.rollingFee = rollingFee
    this.oldestSeconds = 0
    this.followChain('revert', () => {
      for (const [id, { transaction }] of before)
        if (!this.#entries.has(id)) this.#notify('removed', transaction)
      for (const [id, { transaction }] of this.#entries)
        if (!before.has(id)) this.#notify('added', transaction)
    })
  }

  /**
   * Calls `watcher` in the middle of every change, so it must not call the node.
   * @returns a function that unsubscribes
   */
  watch(watcher: (change: MempoolChange) => void): () => void {
    this.#watchers.add(watcher)
    return () => this.#watchers.delete(watcher)
  }

  #delete(id: Identifier): boolean {
    const transaction = this.#entries.get(id)?.transaction
    if (transaction === undefined) return false
    this.#entries.delete(id)
    this.#byWtxid.delete(transaction.witnessId)
    this.#shared.pool.delete(id)
    this.#shared.poolBytes -= transactionSize(transaction)
    for (const outpoint of transaction.spends) this.#shared.spenders.delete(outpoint)
    return true
  }

  #notify(kind: MempoolChange['kind'], transaction: Transaction): void {
    const change = { kind, transaction, sequence: this.#sequence, cause: this.#cause }
    this.#sequence += 1
    for (const watcher of this.#watchers) watcher(change)
  }
}
