/**
 * The undo log of a store. Each command has one record: the key that it wrote and the previous value, or
 * nothing if it wrote nothing. A command writes at most one key.
 */
export class UndoLog<Value> {
  /** Two parallel arrays with reused slots, so that a record needs no allocation. */
  private readonly keys: (string | undefined)[] = []
  private readonly values: (Value | undefined)[] = []
  /** The records kept are those from `start` up to, not including, `end`. */
  private start = 0
  private end = 0

  /** Begins the record of the next command. */
  begin(): void {
    this.keys[this.end] = undefined
    this.values[this.end] = undefined
    this.end++
  }

  /** Writes into the latest record: `key` had the value `previous`; `undefined`: it was absent. */
  wrote(key: string, previous: Value | undefined): void {
    this.keys[this.end - 1] = key
    this.values[this.end - 1] = previous
  }

  /** @throws Error if no record is left. */
  takeLatest(): { key: string | undefined; previous: Value | undefined } {
    if (this.end === this.start) throw new Error('no command left that can be undone')
    this.end--
    return { key: this.keys[this.end], previous: this.values[this.end] }
  }

  /** Forgets all but the latest `depth` records. */
  forget(depth: number): void {
    if (!(depth >= 0)) throw new RangeError(`undo depth is ${depth}; expected 0 or more`)
    this.start = Math.max(this.start, this.end - depth)
    // The rest is moved only when at least as many records are freed, so forgetting stays cheap however
    // often it happens.
    if (this.start * 2 < this.end) return
    if (this.start < this.end) {
      this.keys.copyWithin(0, this.start, this.end)
      this.values.copyWithin(0, this.start, this.end)
    }
    this.end -= this.start
    this.start = 0
  }
}
