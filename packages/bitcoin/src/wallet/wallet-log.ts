import { readJsonLines } from '../json-lines.ts'
import type { LogWriter } from '../log-writer.ts'
import type { KeyRecord } from './wallet-keys.ts'
import type { NoteRecord } from './wallet-notes.ts'

export type WalletRecord =
  | KeyRecord
  | NoteRecord
  | { readonly kind: 'arrived'; readonly id: string }

type Line = WalletRecord & { readonly wallet: string }

/** An append-only file with the records of all wallets, one per line. */
export class WalletLog {
  readonly #path: string
  readonly #writer: LogWriter
  /** The records that the file held at startup, by wallet name. */
  readonly wallets = new Map<string, WalletRecord[]>()

  constructor(path: string, writer: LogWriter) {
    this.#writer = writer
    this.#path = path
    for (const { wallet, ...record } of readJsonLines(path, (line: Line) => line)) {
      const records = this.wallets.get(wallet) ?? []
      records.push(record)
      this.wallets.set(wallet, records)
    }
  }

  /** @throws WriteRefused or StorageFailure, if a client waits for this record and it is not durable */
  add(wallet: string, record: WalletRecord): void {
    const line = JSON.stringify({ wallet, ...record })
    if (followsPayment(record)) return this.#writer.appendWhenPossible(this.#path, line)
    this.#writer.append(this.#path, line)
    this.#writer.syncNow(this.#path)
  }
}

/** These records are written after a payment has been made or received, which an error could not undo. */
function followsPayment(record: WalletRecord): boolean {
  if (record.kind === 'abandoned') return !record.isAbandoned
  return ['arrived', 'used', 'noted'].includes(record.kind)
}
