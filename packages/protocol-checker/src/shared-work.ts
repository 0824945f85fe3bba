/** Offsets in the shared block `control`. They are followed by `perThread` numbers for each thread. */
const words = {
  lock: 0,
  stopped: 1,
  working: 2,
  offers: 3,
  offered: 4,
  growing: 5,
  parked: 6,
  moves: 7,
  slots: 8,
  claimed: 9,
  full: 10,
  joined: 11,
} as const
const headWords = 16
const perThread = 4
/** The size of `offers`, which holds the paths to states that are handed over. */
const offerWords = 1 << 18
/** A waiting thread checks again after this time, even if it was not woken. */
const waitMs = 50

/** Work that pauses after each wait, so that the main thread can attend to signals and errors. */
export type InSlices<Result> = Generator<void, Result, void>

/** The memory that the threads of a search share; each is sent all of it. */
export interface SharedMemory {
  readonly threads: number
  readonly control: SharedArrayBuffer
  readonly offers: SharedArrayBuffer
  /** The table of states seen, which grows. */
  readonly table: SharedArrayBuffer
}

/** The progress of one thread. */
export interface ThreadProgress {
  readonly uniqueStates: number
  readonly waiting: number
  readonly depth: number
}

/**
 * How threads share a search. A thread with states to spare hands some to an idle thread (work sharing). The
 * search ends when no thread has any left. When the table of states is full, one thread moves it to a
 * larger array while the others stand still. All of this goes through shared memory, since a thread
 * that searches does not receive messages.
 */
export class SharedWork {
  readonly #threads: number
  readonly #control: Int32Array
  readonly #offers: Int32Array

  constructor({ threads, control, offers }: SharedMemory) {
    this.#threads = threads
    this.#control = new Int32Array(control)
    this.#offers = new Int32Array(offers)
  }

  /** The first thread begins with the initial state; all others wait for states. */
  static create(
    threads: number,
    slots: number,
    tableBytes: number,
    maxBytes: number,
  ): SharedMemory {
    const control = new SharedArrayBuffer((headWords + threads * perThread) * 4)
    const numbers = new Int32Array(control)
    numbers[words.working] = 1
    numbers[words.slots] = slots
    return {
      threads,
      control,
      offers: new SharedArrayBuffer(offerWords * 4),
      table: new SharedArrayBuffer(tableBytes, { maxByteLength: maxBytes }),
    }
  }

  get stopped(): boolean {
    return Atomics.load(this.#control, words.stopped) !== 0
  }

  /** Whether there are offered states that no thread has taken yet. */
  get anyOffered(): boolean {
    return Atomics.load(this.#control, words.offers) > 0
  }

  /** The number of slots of the table. */
  get slots(): number {
    return Atomics.load(this.#control, words.slots)
  }

  /** How many states all threads have claimed, by their latest reports. */
  get claimed(): number {
    return Atomics.load(this.#control, words.claimed)
  }

  /** Whether a thread is moving the table, or waits for the others to stand still. */
  get moving(): boolean {
    return Atomics.load(this.#control, words.growing) !== 0
  }

  /** How many threads have nothing to do, and no offered state to take. */
  get idle(): number {
    const working = Atomics.load(this.#control, words.working)
    return (
      Atomics.load(this.#control, words.joined) -
      working -
      Atomics.load(this.#control, words.offers)
    )
  }

  /** Whether the search ended because the table may not grow. */
  get isFull(): boolean {
    return Atomics.load(this.#control, words.full) !== 0
  }

  /** This thread has started, and may be offered states. */
  join(): void {
    Atomics.add(this.#control, words.joined, 1)
  }

  /** Ends the search in all threads, because the table may not grow. */
  stopFull(): void {
    Atomics.store(this.#control, words.full, 1)
    this.stop()
  }

  /** Ends the search in all threads. */
  stop(): void {
    Atomics.store(this.#control, words.stopped, 1)
    for (const word of [words.lock, words.offers, words.moves]) Atomics.notify(this.#control, word)
  }

  note(
    thread: number,
    newlyClaimed: number,
    { uniqueStates, waiting, depth }: ThreadProgress,
  ): void {
    Atomics.add(this.#control, words.claimed, newlyClaimed)
    const at = headWords + thread * perThread
    this.#control[at] = uniqueStates
    this.#control[at + 1] = waiting
    this.#control[at + 2] = depth
  }

  /** The progress of all threads together. */
  progress(): ThreadProgress {
    let [uniqueStates, waiting, depth] = [0, 0, 0]
    for (let thread = 0; thread < this.#threads; thread += 1) {
      const at = headWords + thread * perThread
      uniqueStates += Atomics.load(this.#control, at)
      waiting += Atomics.load(this.#control, at + 1)
      depth = Math.max(depth, Atomics.load(this.#control, at + 2))
    }
    return { uniqueStates, waiting, depth }
  }

  /**
   * Offers the path to a state to other threads. Returns false if there is no room for it: then no
   * thread gets it.
   */
  offer(path: Int32Array): boolean {
    this.#lock()
    const offered = this.#control[words.offered] as number
    const fits = offered + path.length + 1 <= this.#offers.length
    if (fits) {
      this.#offers.set(path, offered)
      this.#offers[offered + path.length] = path.length
      this.#control[words.offered] = offered + path.length + 1
      Atomics.add(this.#control, words.offers, 1)
    }
    this.#unlock()
    Atomics.notify(this.#control, words.offers, 1)
    return fits
  }

  /**
   * Waits for a state to expand.
   * @param working whether the thread had something to do until now
   * @returns the path to it; undefined once no thread has any states left, or the search was stopped
   */
  *take(working: boolean): InSlices<Int32Array | undefined> {
    let counted = working
    for (;;) {
      this.#lock()
      if (this.stopped) {
        this.#unlock()
        return undefined
      }
      if (this.anyOffered) {
        if (!counted) Atomics.add(this.#control, words.working, 1)
        const path = this.#pop()
        this.#unlock()
        return path
      }
      if (counted) Atomics.sub(this.#control, words.working, 1)
      counted = false
      const over = Atomics.load(this.#control, words.working) === 0
      this.#unlock()
      if (over) {
        this.stop()
        return undefined
      }
      Atomics.wait(this.#control, words.offers, 0, waitMs)
      yield
    }
  }

  /** Waits until another thread has moved the table. */
  *standStill(): InSlices<void> {
    let parked = false
    for (;;) {
      // Under the lock, so that no thread continues while the table is being moved.
      this.#lock()
      const moves = Atomics.load(this.#control, words.moves)
      if (!this.moving || this.stopped) {
        if (parked) Atomics.sub(this.#control, words.parked, 1)
        return this.#unlock()
      }
      if (!parked) Atomics.add(this.#control, words.parked, 1)
      parked = true
      this.#unlock()
      Atomics.wait(this.#control, words.moves, moves, waitMs)
      yield
    }
  }

  /**
   * Moves the table once all other threads stand still. Returns at once if another thread is moving it,
   * or has.
   * @param move returns the new number of slots
   */
  *move(slotsBefore: number, move: () => number): InSlices<void> {
    this.#lock()
    if (this.moving || this.slots !== slotsBefore) return this.#unlock()
    Atomics.store(this.#control, words.growing, 1)
    while (!this.stopped && this.#othersMove()) {
      this.#unlock()
      Atomics.wait(this.#control, words.parked, Atomics.load(this.#control, words.parked), 1)
      yield
      this.#lock()
    }
    try {
      if (!this.stopped) Atomics.store(this.#control, words.slots, move())
    } catch (error) {
      // The table may be half moved.
      this.stop()
      throw error
    } finally {
      Atomics.store(this.#control, words.growing, 0)
      Atomics.add(this.#control, words.moves, 1)
      this.#unlock()
      Atomics.notify(this.#control, words.moves)
    }
  }

  #othersMove(): boolean {
    const { parked, working } = words
    return Atomics.load(this.#control, parked) < Atomics.load(this.#control, working) - 1
  }

  #pop(): Int32Array {
    const end = (this.#control[words.offered] as number) - 1
    const length = this.#offers[end] as number
    this.#control[words.offered] = end - length
    Atomics.sub(this.#control, words.offers, 1)
    return this.#offers.slice(end - length, end)
  }

  #lock(): void {
    while (Atomics.compareExchange(this.#control, words.lock, 0, 1) !== 0) {
      Atomics.wait(this.#control, words.lock, 1, waitMs)
    }
  }

  #unlock(): void {
    Atomics.store(this.#control, words.lock, 0)
    Atomics.notify(this.#control, words.lock, 1)
  }
}
