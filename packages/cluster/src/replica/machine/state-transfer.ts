import { joinPieces } from '@quorate/state-machines/pieces'
import { decoding } from '../values/decode.ts'
import type { Steps } from '../values/steps.ts'
import type { SavedMachine, TransferEntry } from './formats.ts'

/** If its sender crashes and no leader cancels it, a transfer is dropped after this many entries. */
const maxEntries = 100_000

/** A part with this index cancels its transfer. */
export const cancelIndex = -1

/**
 * One replica's state on its way through the log. Commands go on meanwhile, and run again on that state. It holds back
 * snapshots until it ends.
 */
export class StateTransfer {
  readonly id: string
  readonly parts: Uint8Array[] = []
  readonly commandsSince: Uint8Array[] = []
  #entries = 0

  constructor(id: string) {
    this.id = id
  }

  /** Counts entries of the log. @returns false if the transfer is given up */
  outlasts(entries: number): boolean {
    this.#entries += entries
    return this.#entries <= maxEntries
  }

  /** Whether the entry is of this transfer. The last entry also needs all parts. */
  accepts(entry: TransferEntry): boolean {
    return entry.id === this.id && (entry.kind !== 'replace' || entry.parts === this.parts.length)
  }

  /** Takes an entry that it accepts. @returns whether the transfer goes on */
  take(entry: TransferEntry): boolean {
    if (entry.kind !== 'part') return entry.kind === 'begin'
    if (entry.index === cancelIndex) return false
    this.parts[entry.index] = entry.bytes
    return true
  }

  decoding(): Steps<SavedMachine> {
    return decoding(joinPieces(this.parts)) as Steps<SavedMachine>
  }
}
