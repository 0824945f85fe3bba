import type { Outpoint } from '@quorate/bitcoin-rules'

/** What a wallet knows about a transaction besides its bytes, by the names of `gettransaction`. */
export interface TransactionNotes {
  readonly comment?: string
  readonly to?: string
  readonly replaces_txid?: string
  readonly replaced_by_txid?: string
}

/** A change to a wallet's notes. */
export type NoteRecord =
  | { readonly kind: 'noted'; readonly id: string; readonly notes: TransactionNotes }
  | { readonly kind: 'locked'; readonly outpoint: Outpoint; readonly isLocked: boolean }
  | { readonly kind: 'abandoned'; readonly id: string; readonly isAbandoned: boolean }
  | { readonly kind: 'startup'; readonly isLoaded: boolean }

/** What a wallet stores besides its keys. */
export class WalletNotes {
  /** By txid. */
  readonly transactions = new Map<string, TransactionNotes>()
  /** The coins that stay locked after a restart. */
  readonly locked = new Set<Outpoint>()
  /** The txids that `abandontransaction` has marked. */
  readonly abandoned = new Set<string>()
  /** The last `load_on_startup` that was given. */
  loadsOnStartup: boolean | undefined
  readonly #keep: (record: NoteRecord) => void

  /** @param keep is called with each further record */
  constructor(earlier: readonly NoteRecord[], keep: (record: NoteRecord) => void) {
    this.#keep = keep
    for (const record of earlier) this.#apply(record)
  }

  record(record: NoteRecord): void {
    this.#keep(record)
    this.#apply(record)
  }

  #apply(record: NoteRecord): void {
    switch (record.kind) {
      case 'noted':
        this.transactions.set(record.id, { ...this.transactions.get(record.id), ...record.notes })
        return
      case 'locked':
        if (record.isLocked) this.locked.add(record.outpoint)
        else this.locked.delete(record.outpoint)
        return
      case 'abandoned':
        if (record.isAbandoned) this.abandoned.add(record.id)
        else this.abandoned.delete(record.id)
        return
      case 'startup':
        this.loadsOnStartup = record.isLoaded
        return
    }
  }
}

export function isNote(record: { readonly kind: string }): record is NoteRecord {
  return ['noted', 'locked', 'abandoned', 'startup'].includes(record.kind)
}
