import type { ChainParameters, Identifier } from '@quorate/bitcoin-rules'

/** The result of verifying a chain. */
export interface ChainReport {
  readonly chain: ChainParameters
  readonly kind: 'headers' | 'blocks'
  /** The height of the first header or block. */
  readonly from: number
  /** How many headers or blocks there are. */
  readonly total: number
  /** How many of them, counted from the first, are valid. */
  readonly verified: number
  /** The last of those. */
  readonly tip: Identifier | undefined
  /** Their total work, in expected hashes. */
  readonly work: bigint
  readonly transactions: number
  /** Blocks that are not on the chain: each was checked by itself. */
  readonly others: number
  /** The UTXO count and total supply after the last block, if the chain is known from genesis. */
  readonly money: { readonly coins: number; readonly satoshis: number } | undefined
  /** The transactions other than coinbases, including those of the blocks that are not on the chain. */
  readonly payments: number
  /** How many of the payments had their scripts run, and with them their signatures verified. */
  readonly scriptsChecked: number
  readonly broken: BrokenRule | undefined
}

/** The first rule that is broken. */
export interface BrokenRule {
  /** The height of the invalid block; undefined if it is not on the chain and does not state its height. */
  readonly height: number | undefined
  readonly rule: string
  /** The description of the rule. */
  readonly states: string
  /** A description of the violation. */
  readonly message: string
  /** Bitcoin Core's reject reason. */
  readonly core: string
}
