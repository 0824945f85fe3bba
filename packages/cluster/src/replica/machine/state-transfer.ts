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
}
