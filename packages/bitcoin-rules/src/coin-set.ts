import type { Coins } from './coins.ts'
import type { Coin, Outpoint } from './transaction-fields.ts'

/**
 * A block's change to the UTXO set. If it creates a coin at an existing outpoint, the old coin counts as
 * spent first.
 */
export interface CoinChange {
  /** The coins of earlier blocks that the block spends. */
  readonly spent: readonly Outpoint[]
  readonly spentCoins: readonly Coin[]
  /** The coins of the block that it does not spend itself. */
  readonly created: readonly Outpoint[]
  readonly createdCoins: readonly Coin[]
}

const noChange: CoinChange = { spent: [], spentCoins: [], created: [], createdCoins: [] }

/** The table that related sets share, and the set whose contents it currently holds. */
interface Table {
  readonly coins: Coins
  at: CoinSet
}

/**
 * The UTXO set at some block. It is immutable, so any number of nodes can share one.
 *
 * Applying a change to a set derives a new one, and the same change always returns the same set. Related
 * sets share one table. Reading a set changes the table step by step until it holds that set's contents
 * (Baker, "Shallow binding makes functional arrays fast", 1991). Nodes on one chain read its newest
 * sets, so the table rarely changes, and a thousand nodes need no more memory than one.
 */
export class CoinSet {
  readonly size: number
  readonly #table: Table
  /** The set that this one was derived from, the change, and the distance from the root set. */
  readonly #before: CoinSet | undefined
  readonly #change: CoinChange
  readonly #depth: number
  /** The sets that were made from this one. */
  readonly #after: CoinSet[] = []

  private constructor(before: CoinSet | undefined, change: CoinChange, coins: Coins) {
    this.#before = before
    this.#change = change
    this.#depth = before === undefined ? 0 : before.#depth + 1
    this.#table = before === undefined ? { coins, at: this } : before.#table
    const grown = change.created.length - change.spent.length
    this.size = before === undefined ? coins.size : before.size + grown
  }

  /** Creates a root set, which takes ownership of `coins`. */
  static of(coins: Coins): CoinSet {
    return new CoinSet(undefined, noChange, coins)
  }

  get(outpoint: Outpoint): Coin | undefined {
    return this.table.get(outpoint)
  }

  has(outpoint: Outpoint): boolean {
    return this.table.has(outpoint)
  }

  /**
   * All coins by outpoint, valid until a related set is read. A caller that changes the table must
   * restore it.
   */
  get table(): Coins {
    if (this.#table.at !== this) CoinSet.#bring(this.#table, this)
    return this.#table.coins
  }

  /** The set after a change, or the first spent outpoint that does not exist. */
  after(change: CoinChange): CoinSet | Outpoint {
    for (const known of this.#after) if (known.#change === change) return known
    const { table } = this
    const missing = change.spent.find((outpoint) => !table.has(outpoint))
    return missing ?? this.#make(change)
  }

  /**
   * The set before a change. If the change is undone in full, this is the original object.
   * @param restored the spent coins to restore
   * @throws Error if a coin that the change created is missing
   */
  undo(change: CoinChange, restored: readonly (readonly [Outpoint, Coin])[]): CoinSet {
    const before = this.#before
    if (before !== undefined && this.#change === change && isWhole(change, restored)) return before
    const { created } = change
    const { table } = this
    const spentCoins = created.map((outpoint) => {
      const coin = table.get(outpoint)
      if (coin === undefined) throw new Error(`cannot undo: ${outpoint} is not unspent`)
      return coin
    })
    return this.#make({
      spent: created,
      spentCoins,
      created: restored.map(([outpoint]) => outpoint),
      createdCoins: restored.map(([, coin]) => coin),
    })
  }

  #make(change: CoinChange): CoinSet {
    const made = new CoinSet(this, change, this.#table.coins)
    this.#after.push(made)
    return made
  }

  /** Moves the table to a related set, by way of their common ancestor. */
  static #bring(table: Table, target: CoinSet): void {
    const ahead: CoinSet[] = []
    let goal = target
    while (goal !== table.at) {
      if (goal.#depth > table.at.#depth) {
        ahead.push(goal)
        goal = goal.#before as CoinSet
      } else {
        const { spent, spentCoins, created } = table.at.#change
        replace(table.coins, created, spent, spentCoins)
        table.at = table.at.#before as CoinSet
      }
    }
    for (const next of ahead.reverse()) {
      const { spent, created, createdCoins } = next.#change
      replace(table.coins, spent, created, createdCoins)
    }
    table.at = target
  }
}

function replace(
  coins: Coins,
  removed: readonly Outpoint[],
  added: readonly Outpoint[],
  addedCoins: readonly Coin[],
): void {
  for (const outpoint of removed) coins.delete(outpoint)
  for (let i = 0; i < added.length; i += 1) coins.set(added[i] as Outpoint, addedCoins[i] as Coin)
}

function isWhole(
  { spent, spentCoins }: CoinChange,
  restored: readonly (readonly [Outpoint, Coin])[],
): boolean {
  return (
    restored.length === spent.length &&
    restored.every(([outpoint, coin], i) => outpoint === spent[i] && coin === spentCoins[i])
  )
}
