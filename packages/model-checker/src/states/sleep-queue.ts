import { withRoom } from '../tables/with-room.ts'
import { emptySleepSet, type SleepSet } from './sleep-set.ts'

const sleepSetWords = 5

/**
 * The sleep sets of a breadth-first search: a queue with one for each state that waits to be expanded, followed by one
 * for each successor that has not been looked up yet.
 */
export class SleepQueue {
  /** Counts all sleep sets so far. The next one belongs to the vector with this index. */
  length = 0
  #words: Int32Array = new Int32Array(1024 * sleepSetWords)
  /** The index of the sleep set at the beginning of `#words`. */
  #first = 0
  readonly #current: SleepSet = { ...emptySleepSet }

  get bytes(): number {
    return this.#words.byteLength
  }

  /** @param laterRanks more ranks that are awake */
  add(sleepSet: SleepSet, laterRanks = 0): void {
    const at = (this.length - this.#first) * sleepSetWords
    if (at === this.#words.length) this.#words = withRoom(this.#words, at + sleepSetWords)
    const words = this.#words
    words[at] = sleepSet.awakeRanks | laterRanks
    words[at + 1] = sleepSet.awakeSlots
    words[at + 2] = sleepSet.awakeFlags
    words[at + 3] = sleepSet.outcome
    words[at + 4] = sleepSet.history
    this.length += 1
  }

  /** The result is valid until the next call. */
  at(index: number): SleepSet {
    const at = (index - this.#first) * sleepSetWords
    const words = this.#words
    const current = this.#current
    current.awakeRanks = words[at] as number
    current.awakeSlots = words[at + 1] as number
    current.awakeFlags = words[at + 2] as number
    current.outcome = words[at + 3] as number
    current.history = words[at + 4] as number
    return current
  }

  /** Returns the awake slots of the sleep set. */
  copy(from: number, to: number): number {
    const source = (from - this.#first) * sleepSetWords
    const target = (to - this.#first) * sleepSetWords
    const words = this.#words
    for (let i = 0; i < sleepSetWords; i += 1) words[target + i] = words[source + i] as number
    return words[target + 1] as number
  }

  /** The sleep sets before this index are no longer needed. */
  release(index: number): void {
    const unused = (index - this.#first) * sleepSetWords
    if (2 * unused < this.#words.length) return
    this.#words.copyWithin(0, unused, (this.length - this.#first) * sleepSetWords)
    this.#first = index
  }
}
