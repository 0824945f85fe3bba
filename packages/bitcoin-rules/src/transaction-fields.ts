import type { Identifier } from './identifier.ts'

/** Identifies a transaction output: `<txid>:<index>`. */
export type Outpoint = string

/** A transaction input. `unlockingScript` is its scriptSig. */
export interface TransactionInput {
  /** The txid and output index of the spent output. */
  readonly previousId: Identifier
  readonly previousIndex: number
  readonly unlockingScript: Uint8Array
  readonly sequence: number
  readonly witness: readonly Uint8Array[]
}

/** A transaction output. `lockingScript` is its scriptPubKey. */
export interface TransactionOutput {
  /** Satoshis. */
  readonly value: number
  readonly lockingScript: Uint8Array
}

/** The fields of a transaction. */
export interface TransactionFields {
  /** A natural number of 32 bits. */
  readonly version: number
  readonly inputs: readonly TransactionInput[]
  readonly outputs: readonly TransactionOutput[]
  /** The transaction may be in a block only after this height or, from 500,000,000 on, this Unix time. */
  readonly lockTime: number
}

/** An unspent transaction output (UTXO). It is immutable, so any number of ledgers can share it. */
export interface Coin {
  /** Satoshis. */
  readonly value: number
  readonly lockingScript: Uint8Array
  /** The height of the block that created it. */
  readonly height: number
  /** Whether a coinbase created it, in which case it must mature before it can be spent. */
  readonly coinbase: boolean
}
