import { PackedVectors } from './packed-vectors.ts'
import type { StateStore } from './state-store.ts'
import { withRoom } from './with-room.ts'

const initialSlots = 1 << 10
/** Below 64 MB, a table grows fourfold, which saves two thirds of the rehashing. */
const manySlots = 1 << 24
/** `bytesSoon` predicts the table's size after this many more vectors. */
const vectorsAhead = 100_000
const vectorsPerRehash = 256

/**
 * Interns packed vectors: the exact visited set. Ids count up in order of insertion.
 *
 * A look-up in a large table mostly waits for memory. A search can therefore append many candidates, call `prefetch`,
 * and then enter them in order with `enterCandidate`.
 */
export class StateTable implements StateStore {
  readonly vectors: PackedVectors
  count = 0
  added = false
  /** Only keeps the compiler from removing the reads of `#touch`. */
  touched = 0
  /**
   * A hash table, at most three quarters full. The low bits of a hash choose the slot, so the slot has a vector's id
   * plus one in those bits, and the rest of its hash above them. 0 is free.
   */
  #slots = new Int32Array(initialSlots)
  /** The packing with which the hashes in the slots were computed. */
  #packing = 0
  /** The hashes of the candidates. */
  #hashes: Int32Array = new Int32Array(vectorsPerRehash)
  #firstCandidate = 0

  constructor(elements: number) {
    this.vectors = new PackedVectors(elements)
  }

  /** The peak size in bytes while the table grows by `vectorsAhead`. A part that is being copied counts twice. */
  get bytesSoon(): number {
    const larger = 4 * this.#slotsFor(this.count + vectorsAhead)
    const slots = this.#slots.byteLength
    return this.vectors.bytesWith(vectorsAhead) + slots + (larger > slots ? larger : 0)
  }

  enter(): number {
    this.#makeRoom()
    const id = this.#enter(this.count, this.vectors.hash(this.count))
    this.vectors.length = this.count
    return id
  }

  /** Prepares the look-up of all candidates. */
  prefetch(): void {
    this.#makeRoom()
    this.#firstCandidate = this.count
    this.#touch(this.count, this.vectors.length)
  }

  /**
   * Like `enter`, for the candidates since `prefetch`, counted from 0. It drops nothing: at the end, the caller
   * shortens `vectors` to `count`.
   */
  enterCandidate(candidate: number): number {
    return this.#enter(this.#firstCandidate + candidate, this.#hashes[candidate] as number)
  }

  #enter(index: number, hash: number): number {
    const slots = this.#slots
    const mask = slots.length - 1
    let slot = hash & mask
    for (let content = slots[slot] as number; content !== 0; content = slots[slot] as number) {
      const id = (content & mask) - 1
      if (((content ^ hash) & ~mask) === 0 && this.vectors.areEqual(id, index)) {
        this.added = false
        return id
      }
      slot = (slot + 1) & mask
    }
    const id = this.count
    this.vectors.copy(index, id)
    this.count = id + 1
    slots[slot] = (hash & ~mask) | (id + 1)
    this.added = true
    return id
  }

  /** Hashes some vectors and reads their slots. No read depends on another, so their cache misses overlap. */
  #touch(first: number, stop: number): void {
    const { vectors } = this
    const hashes = withRoom(this.#hashes, stop - first)
    for (let index = first; index < stop; index += 1) hashes[index - first] = vectors.hash(index)
    const slots = this.#slots
    const mask = slots.length - 1
    let touched = 0
    for (let i = 0; i < stop - first; i += 1)
      touched ^= slots[(hashes[i] as number) & mask] as number
    this.#hashes = hashes
    this.touched = touched & 1
  }

  #makeRoom(): void {
    const { length, packings } = this.vectors
    if (length > (this.#slots.length >> 2) * 3 || packings !== this.#packing) this.#rehash()
  }

  #slotsFor(vectors: number): number {
    let slots = this.#slots.length
    while (vectors > (slots / 4) * 3) slots *= slots < manySlots ? 4 : 2
    return slots
  }

  #rehash(): void {
    const length = this.#slotsFor(this.vectors.length)
    if (length > this.#slots.length) this.#slots = new Int32Array(length)
    // Also if it is new, because a new page that is read before it is written costs two page faults.
    this.#slots.fill(0)
    this.#packing = this.vectors.packings
    for (let first = 0; first < this.count; first += vectorsPerRehash) {
      this.#reinsert(first, Math.min(first + vectorsPerRehash, this.count))
    }
  }

  #reinsert(first: number, stop: number): void {
    this.#touch(first, stop)
    const hashes = this.#hashes
    const slots = this.#slots
    const mask = slots.length - 1
    for (let id = first; id < stop; id += 1) {
      const hash = hashes[id - first] as number
      let slot = hash & mask
      while (slots[slot] !== 0) slot = (slot + 1) & mask
      slots[slot] = (hash & ~mask) | (id + 1)
    }
  }
}
