export interface QueuedTimer {
  readonly dueMicros: number
  /** Breaks ties: timers with the same deadline run in the order in which they were set. */
  readonly order: number
  readonly run: () => void
  readonly isImmediate: boolean
  isCancelled: boolean
}

/** A binary heap of timers. A cancelled timer stays in it until it is first. */
export class TimerQueue {
  readonly #heap: QueuedTimer[] = []
  #added = 0

  add(dueMicros: number, run: () => void, isImmediate = false): QueuedTimer {
    const heap = this.#heap
    const timer = { dueMicros, order: this.#added++, run, isImmediate, isCancelled: false }
    let index = heap.length
    for (; index > 0 && isBefore(timer, heap[(index - 1) >> 1]!); index = (index - 1) >> 1) {
      heap[index] = heap[(index - 1) >> 1]!
    }
    heap[index] = timer
    return timer
  }

  first(): QueuedTimer | undefined {
    while (this.#heap[0]?.isCancelled) this.removeFirst()
    return this.#heap[0]
  }

  removeFirst(): void {
    const heap = this.#heap
    const last = heap.pop()!
    if (heap.length === 0) return
    let index = 0
    for (let child = 1; child < heap.length; child = 2 * index + 1) {
      if (child + 1 < heap.length && isBefore(heap[child + 1]!, heap[child]!)) child++
      if (!isBefore(heap[child]!, last)) break
      heap[index] = heap[child]!
      index = child
    }
    heap[index] = last
  }
}

function isBefore(one: QueuedTimer, other: QueuedTimer): boolean {
  return (one.dueMicros - other.dueMicros || one.order - other.order) < 0
}
