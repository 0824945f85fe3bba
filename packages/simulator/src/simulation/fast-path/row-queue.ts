/** An invalid row offset. */
export const noRow = 0

/** The number of cells in a row. The queue uses the first two, and its caller the rest. */
const rowLength = 8
const timeAt = 0
const nextAt = 1
/** An insertion skips at most this many rows of its slot. */
const maxSkippedRows = 16
const latestTime = 2 ** 30

/**
 * A priority queue of integer rows, ordered by time and then by insertion. It allocates nothing. It is a
 * calendar queue: a ring of slots, each a short sorted list. It rejects a row that would be slow to insert.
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
  /** The head of the free list, and the end of the rows that have ever been used. */
  #free = noRow
  #end = rowLength
  /** No row is earlier than this. */
  #time = 0

  /** It has 2^slotBits slots, at least 32, of 2^widthBits units of time each, and room for a quarter as many rows. */
  constructor(slotBits: number, widthBits: number) {
    // Untouched pages cost no memory.
    this.cells = new Int32Array((rowLength << slotBits) / 4)
    this.firstRows = new Int32Array(1 << slotBits)
    this.filled = new Int32Array(1 << (slotBits - 5))
    this.widthBits = widthBits
    this.mask = (1 << slotBits) - 1
  }

  /** Resets the time to 0. The queue must be empty. */
  rewind(): void {
    this.#time = 0
  }

  /** The first time that is too far ahead to be queued. */
  get horizon(): number {
    return Math.min(latestTime, this.#time + this.mask * (1 << this.widthBits))
  }

  /**
   * @param time not before the time of the last removed row, and before `horizon`
   * @returns the offset of the new row in `cells`, or `noRow` if its slot or the queue is full
   */
  add(time: number): number {
    if (this.#free === noRow && !this.#makeRow()) return noRow
    const { cells } = this
    const slot = (time >> this.widthBits) & this.mask
    let before = noRow
    let after = this.firstRows[slot] as number
    for (let passed = 0; after !== noRow && (cells[after + timeAt] as number) <= time; passed++) {
      if (passed === maxSkippedRows) return noRow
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

  /** The offset of the earliest row. The queue must not be empty. */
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

  /** Removes the earliest row. Its cells stay readable until the next `add`. */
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
