/** No row has this place. */
export const noRow = 0

/** A row is so many numbers. The first two are the queue's own, and the others its user's. */
const rowLength = 8
const timeAt = 0
const nextAt = 1
/** A new row passes at most so many others of its slot. */
const maxPassed = 16
const latestTime = 2 ** 30

/**
 * A queue of rows of integers, by time and then by the order of adding. It makes no garbage.
 *
 * It is a ring of slots, each a short sorted list. It refuses a row that would take long to place.
 */
export class RowQueue {
  /** The rows, one after another. */
  declare readonly cells: Int32Array
  size = 0
  declare private readonly firstRows: Int32Array
  /** One bit for each slot that has a row. */
  declare private readonly filled: Int32Array
  declare private readonly widthBits: number
  declare private readonly mask: number
  /** The list of the rows that can be used again, and the end of those that were ever used. */
  #free = noRow
  #end = rowLength
  /** No row is earlier than this. */
  #time = 0

  /** It has 2^slotBits slots, at least 32, of 2^widthBits units of time each, and room for a quarter as many rows. */
  constructor(slotBits: number, widthBits: number) {
    // Memory that is never written costs nothing.
    this.cells = new Int32Array((rowLength << slotBits) / 4)
    this.firstRows = new Int32Array(1 << slotBits)
    this.filled = new Int32Array(1 << (slotBits - 5))
    this.widthBits = widthBits
    this.mask = (1 << slotBits) - 1
  }

  /** Lets time begin at 0 again. The queue must be empty. */
  rewind(): void {
    this.#time = 0
  }

  /** The first time that is too far ahead. */
  get horizon(): number {
    return Math.min(latestTime, this.#time + this.mask * (1 << this.widthBits))
  }

  /**
   * @param time not before that of the row removed last, and before `horizon`
   * @returns the place of the new row in `cells`, or `noRow` if its slot is crowded or the queue full
   */
  add(time: number): number {
    if (this.#free === noRow && !this.#makeRow()) return noRow
    const { cells } = this
    const slot = (time >> this.widthBits) & this.mask
    let before = noRow
    let after = this.firstRows[slot] as number
    for (let passed = 0; after !== noRow && (cells[after + timeAt] as number) <= time; passed++) {
      if (passed === maxPassed) return noRow
      before = after
      after = cells[after + nextAt] as number
    }
    const row = this.#free
    this.#free = cells[row + nextAt] as number
    cells[row + timeAt] = time
    cells[row + nextAt] = after
    if (before === noRow) this.firstRows[slot] = row
    else cells[before + nextAt] = row
    ;(this.filled[slot >> 5] as number) |= 1 << slot
    this.size++
    return row
  }

  /** The place of the earliest row. The queue must not be empty. */
  first(): number {
    const slot = (this.#time >> this.widthBits) & this.mask
    let word = slot >> 5
    let bits = (this.filled[word] as number) & (-1 << slot)
    while (bits === 0) {
      word = (word + 1) & (this.mask >> 5)
      bits = this.filled[word] as number
    }
    return this.firstRows[(word << 5) + 31 - Math.clz32(bits & -bits)] as number
  }

  timeOf(row: number): number {
    return this.cells[row + timeAt] as number
  }

  /** Takes the earliest row out. Its cells can be read until the next `add`. */
  remove(first: number): void {
    const { cells } = this
    const time = cells[first + timeAt] as number
    const next = cells[first + nextAt] as number
    const slot = (time >> this.widthBits) & this.mask
    this.firstRows[slot] = next
    // Clears the bit if `next` is 0. A branch here could not be predicted.
    ;(this.filled[slot >> 5] as number) ^= ((next - 1) >>> 31) << slot
    cells[first + nextAt] = this.#free
    this.#free = first
    this.#time = time
    this.size--
  }

  #makeRow(): boolean {
    if (this.#end === this.cells.length) return false
    this.#free = this.#end
    this.#end += rowLength
    return true
  }
}
