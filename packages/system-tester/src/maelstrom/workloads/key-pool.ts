import type { Random } from '@quorate/primitives/random'
import type { WorkloadSettings } from '../../messages/workload.ts'

/**
 * The keys that transactions and logs currently use. Each is half as popular as the one before it. A key is
 * replaced after `maxWritesPerKey` writes, since reads of it would otherwise grow without bound.
 */
export class KeyPool {
  readonly #settings: WorkloadSettings
  readonly #random: Random
  /** By popularity. An entry is made when it is first drawn. */
  readonly #active = new Map<number, { key: number; writes: number }>()
  #nextKey = 0

  constructor(settings: WorkloadSettings, random: Random) {
    this.#settings = settings
    this.#random = random
  }

  keyToRead(): number {
    return this.#draw().key
  }

  /** A key, and a value that has not been written to it before. */
  nextWrite(): [key: number, value: number] {
    const entry = this.#draw()
    if (entry.writes >= this.#settings.maxWritesPerKey) {
      entry.key = this.#nextKey++
      entry.writes = 0
    }
    return [entry.key, ++entry.writes]
  }

  #draw(): { key: number; writes: number } {
    const rank = Math.clz32(this.#random.nextUint32()) % this.#settings.keyCount
    const entry = this.#active.get(rank) ?? { key: this.#nextKey++, writes: 0 }
    this.#active.set(rank, entry)
    return entry
  }
}
