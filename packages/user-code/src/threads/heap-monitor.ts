import { PerformanceObserver } from 'node:perf_hooks'
import { getHeapStatistics } from 'node:v8'
import { byteCount } from '@quorate/primitives/quantity'

/**
 * The most that Node.js sets aside for short-lived objects. It is part of the heap limit, but a run's
 * history cannot use it.
 */
const youngBytes = 96 * 1024 * 1024
/** The rest is kept for deciding the properties at the end of the run. */
const usableShare = 0.65

/** Watches how much of the heap is in use, so that a run can end before Node.js runs out of memory. */
export class HeapMonitor {
  private usedBytes = 0
  private readonly limitBytes = getHeapStatistics().heap_size_limit - youngBytes
  /** The heap is measured after each garbage collection: before one, garbage counts as used. */
  private readonly observer = new PerformanceObserver(() => {
    this.usedBytes = getHeapStatistics().used_heap_size
  })

  constructor() {
    this.observer.observe({ entryTypes: ['gc'] })
  }

  /** A message that states the limit, once it is near; undefined before. */
  get nearLimit(): string | undefined {
    if (this.usedBytes < usableShare * this.limitBytes) return undefined
    const limit = `Node.js may use ${byteCount(this.limitBytes)} of memory`
    return `${limit}, and most of it is in use; NODE_OPTIONS=--max-old-space-size=MEGABYTES allows more`
  }

  stop(): void {
    this.observer.disconnect()
  }
}
