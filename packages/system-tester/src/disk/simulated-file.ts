import type { Random } from '@quorate/primitives/random'
import type { ByteRange } from '../messages/files.ts'

type Change = { readonly offset: number; readonly data: Uint8Array } | { readonly size: number }

/** A disk overwrites a sector whole or not at all. */
const sectorBytes = 512

/** The contents of a file: what is on the disk, and the changes since its last sync. */
export class SimulatedFile {
  length = 0
  /** It may be longer than the durable contents, and is zero after them. */
  #durable = new Uint8Array(0)
  #durableLength = 0
  #unsynced: Change[] = []

  write(offset: number, data: Uint8Array): void {
    if (data.length === 0) return
    this.#unsynced.push({ offset, data })
    this.length = Math.max(this.length, offset + data.length)
  }

  truncate(size: number): void {
    if (size !== this.length) this.#unsynced.push({ size })
    this.length = size
  }

  sync(): void {
    for (const change of this.#unsynced.splice(0)) this.#persist(change)
  }

  /** Makes the file's size durable, and the writes within the range. */
  syncRange({ start, end }: ByteRange): void {
    for (const change of this.#unsynced.splice(0)) {
      if ('size' in change) {
        this.#persist(change)
        this.#unsynced = this.#unsynced.flatMap((write) => partOf(write, 0, change.size))
      } else {
        for (const part of partOf(change, start, end)) this.#persist(part)
        const outside = [...partOf(change, 0, start), ...partOf(change, end, Infinity)]
        for (const part of outside) this.#unsynced.push(part)
      }
    }
  }

  /** What a read would return. */
  contents(): Uint8Array {
    const view = new SimulatedFile()
    view.#persist({ offset: 0, data: this.#durable.subarray(0, this.#durableLength) })
    for (const change of this.#unsynced) view.#persist(change)
    return view.#durable.subarray(0, view.#durableLength)
  }

  /**
   * Keeps none of the unsynced changes, the first few, or any of them, and may tear one.
   * @param random undefined to lose them all
   * @param ordersAppends whether the file grows only once the data is there, so that appends leave no holes
   * @returns what became of the changes that were not kept whole
   */
  losePower(random: Random | undefined, ordersAppends = false): string[] {
    const changes = this.#unsynced.splice(0)
    const grows = changes.some(
      (one) => 'size' in one || one.offset + one.data.length > this.#durableLength,
    )
    const isInOrder = (random?.bernoulli(0.6) ?? true) || (ordersAppends && grows)
    const cut = random?.below(changes.length + 1) ?? 0
    const lost: Change[] = []
    const sentences: string[] = []
    for (const [index, change] of changes.entries()) {
      const torn = index === cut && random?.bernoulli(0.6) ? this.#torn(change, random) : undefined
      if (torn && 'data' in change) {
        this.#persist({ offset: change.offset, data: change.data.subarray(0, torn) })
        sentences.push(`tore ${changeText(change)} after ${exactByteCount(torn)}`)
      } else if (isInOrder ? index < cut : random?.bernoulli(0.5)) this.#persist(change)
      else lost.push(change)
    }
    this.length = this.#durableLength
    const [first] = lost
    const more =
      lost.length > 1
        ? ` and ${lost.length - 1} later ${lost.length > 2 ? 'changes' : 'change'}`
        : ''
    return first ? [...sentences, `lost ${changeText(first)}${more}`] : sentences
  }

  /** How many bytes of a write are kept, if it can be torn. The size of a file may stop at any byte. */
  #torn(change: Change, random: Random): number | undefined {
    if ('size' in change) return undefined
    const end = change.offset + random.below(change.data.length)
    const kept = (end > this.#durableLength ? end : end - (end % sectorBytes)) - change.offset
    return kept > 0 ? kept : undefined
  }

  #persist(change: Change): void {
    const end = 'size' in change ? change.size : change.offset + change.data.length
    if (end > this.#durable.length) {
      const grown = new Uint8Array(Math.max(end, 2 * this.#durable.length))
      grown.set(this.#durable)
      this.#durable = grown
    }
    if ('size' in change) this.#durable.fill(0, end, this.#durableLength)
    else this.#durable.set(change.data, change.offset)
    this.#durableLength = 'size' in change ? end : Math.max(this.#durableLength, end)
  }
}

/** The part of a write between two offsets, if there is any. */
function partOf(change: Change, start: number, end: number): Change[] {
  if ('size' in change) return []
  const offset = Math.max(start, change.offset)
  const data = change.data.subarray(offset - change.offset, Math.max(end - change.offset, 0))
  return data.length > 0 ? [{ offset, data }] : []
}

function changeText(change: Change): string {
  return 'size' in change
    ? `the truncation to ${exactByteCount(change.size)}`
    : `the write of ${exactByteCount(change.data.length)} at offset ${change.offset}`
}

function exactByteCount(count: number): string {
  return count === 1 ? '1 byte' : `${count} bytes`
}
