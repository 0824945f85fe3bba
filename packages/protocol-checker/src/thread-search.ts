import type { ExploreOptions } from '@quorate/model-checker'
import { FingerprintTable } from '@quorate/model-checker/fingerprints/fingerprint-table'
import type { Tally } from '@quorate/model-checker/search/combined-result'
import { DepthFirst } from '@quorate/model-checker/search/depth-first'
import type { AnyNode } from '@quorate/protocol-api'
import { type InSlices, type SharedMemory, SharedWork } from './shared-work.ts'

/**
 * A thread expands at most this many states before it looks at the others again; fewer while the table is
 * small.
 */
const maxStatesPerSlice = 256
const slotsPerExpanded = 2_048

/** One thread's part of a search. */
export class ThreadSearch {
  readonly #thread: number
  readonly #work: SharedWork
  readonly #buffer: SharedArrayBuffer
  readonly #table: FingerprintTable
  readonly #search: DepthFirst<AnyNode>
  readonly #depthLimit: number
  readonly #stateLimit: number
  /** Paths that were too long to be offered. This thread continues from them itself. */
  readonly #kept: Int32Array[] = []
  #reported = 0

  constructor(thread: number, options: ExploreOptions, memory: SharedMemory) {
    const { depth, states } = options.bounds ?? {}
    this.#thread = thread
    this.#work = new SharedWork(memory)
    this.#work.join()
    this.#buffer = memory.table
    this.#depthLimit = depth ?? Number.POSITIVE_INFINITY
    this.#stateLimit = states ?? Number.POSITIVE_INFINITY
    this.#table = new FingerprintTable(this.#depthLimit, this.#wordsFor(this.#work.slots))
    this.#search = new DepthFirst<AnyNode>(options, { visited: this.#table, begins: thread === 0 })
  }

  *run(): InSlices<Tally> {
    let working = this.#thread === 0
    for (;;) {
      if (working) yield* this.#searchOn()
      const kept = this.#work.stopped ? undefined : this.#kept.pop()
      const path: Int32Array | undefined = kept ?? (yield* this.#work.take(working))
      if (!path) {
        const tally = this.#search.tally()
        return { ...tally, exhausted: tally.exhausted && this.#kept.length === 0 }
      }
      working = true
      this.#catchUp()
      this.#search.takeOver(path)
    }
  }

  /** Searches until this thread has no states left, or all threads are to stop. */
  *#searchOn(): InSlices<void> {
    while (!this.#work.stopped && this.#search.advance(this.#statesPerLook())) {
      yield* this.#look()
      this.#share()
      this.#stopAtLimit()
      yield
    }
    yield* this.#look()
    this.#stopAtLimit()
    if (this.#search.violated) this.#work.stop()
  }

  #stopAtLimit(): void {
    if (this.#work.claimed >= this.#stateLimit) this.#work.stop()
  }

  /** Few enough that the new states fit into the quarter of the table that is free. */
  #statesPerLook(): number {
    return Math.max(1, Math.min(maxStatesPerSlice, this.#table.slots / slotsPerExpanded))
  }

  *#look(): InSlices<void> {
    const { claimed } = this.#table
    this.#work.note(this.#thread, claimed - this.#reported, this.#search.progress())
    this.#reported = claimed
    if (this.#work.moving) yield* this.#work.standStill()
    this.#catchUp()
    if (this.#work.claimed > 0.75 * this.#work.slots) yield* this.#grow()
  }

  #share(): void {
    for (let idle = this.#work.idle; idle > 0 && this.#kept.length === 0; idle -= 1) {
      const path = this.#search.handOver()
      if (!path) return
      if (!this.#work.offer(path)) this.#kept.push(path)
    }
  }

  *#grow(): InSlices<void> {
    const { slots } = this.#table
    yield* this.#work.move(slots, () => {
      const bytes = FingerprintTable.bytesFor(2 * slots, this.#depthLimit)
      if (bytes > this.#buffer.maxByteLength) {
        this.#work.stopFull()
        return slots
      }
      this.#buffer.grow(bytes)
      this.#table.moveTo(this.#wordsFor(2 * slots))
      return 2 * slots
    })
    this.#catchUp()
  }

  /** Uses the larger table, if another thread has moved it. */
  #catchUp(): void {
    const { slots } = this.#work
    if (slots !== this.#table.slots) this.#table.use(this.#wordsFor(slots))
  }

  #wordsFor(slots: number): Int32Array {
    return new Int32Array(this.#buffer, 0, FingerprintTable.bytesFor(slots, this.#depthLimit) / 4)
  }
}
