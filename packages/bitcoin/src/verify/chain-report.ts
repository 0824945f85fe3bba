import type { ChainParameters, Identifier } from '@quorate/core/bitcoin-rules'

/** What was found out about a chain. */
export interface ChainReport {
  readonly chain: ChainParameters
  readonly kind: 'headers' | 'blocks'
  /** The height of the first header or block. */
  readonly from: number
  /** How many headers or blocks there are. */
  readonly total: number
  /** How many of them, from the first on, keep every rule. */
  readonly verified: number
  /** The last of those. */
  readonly tip: Identifier | undefined
  /** The hashes that they took on average. */
  readonly work: bigint
  readonly transactions: number
  /** Blocks that are not on the chain: each was checked by itself. */
  readonly others: number
  /** The money after the last block, where the chain is known from its beginning. */
  readonly money: { readonly coins: number; readonly satoshis: number } | undefined
  /** Were the scripts of the coins run, and with them the signatures verified? */
  readonly scriptsRun: boolean
  readonly broken: BrokenRule | undefined
}

/** The first rule that is broken. */
export interface BrokenRule {
  /** Of the block that breaks it; undefined for one that is not on the chain, and does not say its height. */
  readonly height: number | undefined
  readonly rule: string
  /** What the rule says. */
  readonly states: string
  /** What is wrong. */
  readonly message: string
  /** The reason that Bitcoin Core gives for the same. */
  readonly core: string
}
