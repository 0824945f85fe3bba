import { mix } from '../values/murmur.ts'

const keptCommands = 1 << 16

/** The names, the seeds and the hashed outcomes of the latest commands, by their number from 1. */
export class History {
  readonly #sums = new Int32Array(keptCommands)
  readonly #seeds = new Float64Array(keptCommands)
  readonly #names: string[] = []
  #first = 0
  #last = 0

  /** Forgets everything, since a snapshot has replaced this many commands. */
  startAfter(count: number): void {
    this.#first = count
    this.#last = count
  }

  add(name: string, outcomeHash: number, seed = 0): void {
    const sum = (this.#sums[this.#last % keptCommands] as number) + mix(this.#last + 1, outcomeHash)
    this.#last += 1
    this.#sums[this.#last % keptCommands] = sum
    this.#names[this.#last % keptCommands] = name
    this.#seeds[this.#last % keptCommands] = seed
  }

  /** The number of the command whose entry has this seed; undefined if the history lacks it. */
  numberOf(seed: number): number | undefined {
    for (let number = this.#last; number > this.start; number -= 1)
      if (this.#seeds[number % keptCommands] === seed) return number
    return undefined
  }

  /** The history begins after this command. */
  get start(): number {
    return Math.max(this.#first, this.#last - keptCommands + 1)
  }

  /** A hash of the outcomes of the commands after `from`, up to `to`; undefined if it lacks some. */
  hashOf(from: number, to: number): number | undefined {
    if (from < this.start || from > to || to > this.#last) return undefined
    return (
      ((this.#sums[to % keptCommands] as number) - (this.#sums[from % keptCommands] as number)) >>>
      0
    )
  }

  /** Those commands in words: `commands 5 to 9 (add 3 times, take 2 times)`. */
  describe(from: number, to: number): string {
    const counts = new Map<string, number>()
    for (
      let number = Math.max(from, this.start) + 1;
      number <= Math.min(to, this.#last);
      number += 1
    ) {
      const name = this.#names[number % keptCommands] as string
      counts.set(name, (counts.get(name) ?? 0) + 1)
    }
    const names = [...counts].map(([name, count]) => (count > 1 ? `${name} ${count} times` : name))
    if (from < this.start || from >= to) names.unshift('those in its snapshot')
    return `${to - from === 1 ? `command ${to}` : `commands ${from < to ? from + 1 : 1} to ${to}`} (${names.join(', ')})`
  }
}
