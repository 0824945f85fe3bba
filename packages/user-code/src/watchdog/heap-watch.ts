import type { Sample } from './probe.ts'

/** A thread can use up this much of its heap between two samples. With less left, it needs an enabled debugger. */
export const heapReserveBytes = 2 ** 30

const maxShareOfRaisedLimit = 0.75

/**
 * Tells when a thread's heap is full. With an enabled debugger, V8 does not abort the process then, but raises the
 * limit fourfold. It also pauses the thread, but that pause is lost if a sample is being taken.
 */
export class HeapWatch {
  wasFull = false
  #firstLimitBytes: number | undefined

  isFull({ usedBytes, limitBytes }: Sample['heap']): boolean {
    // V8 raises the limit only once, so the watchdog must be the first to notice the next time.
    if (this.wasFull) return usedBytes > maxShareOfRaisedLimit * limitBytes
    this.#firstLimitBytes ??= limitBytes
    return limitBytes > this.#firstLimitBytes
  }

  acknowledge(): void {
    this.wasFull = true
  }
}
