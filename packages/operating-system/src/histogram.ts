/** Counts durations in buckets, as a Prometheus histogram does. */
export class Histogram {
  /** The upper bounds of the buckets, in ascending order. One more bucket has no bound. */
  readonly boundsSeconds: readonly number[]
  readonly counts: number[]
  sumSeconds = 0

  /** A histogram in which each bound is twice the one before. */
  static doubling(firstSeconds: number, buckets: number): Histogram {
    return new Histogram(Array.from({ length: buckets }, (_, index) => firstSeconds * 2 ** index))
  }

  constructor(boundsSeconds: readonly number[]) {
    this.boundsSeconds = boundsSeconds
    this.counts = [...boundsSeconds, 0].map(() => 0)
  }

  observe(durationMs: number): void {
    const seconds = durationMs / 1000
    let index = 0
    while (seconds > (this.boundsSeconds[index] ?? seconds)) index += 1
    this.counts[index] = (this.counts[index] ?? 0) + 1
    this.sumSeconds += seconds
  }
}
