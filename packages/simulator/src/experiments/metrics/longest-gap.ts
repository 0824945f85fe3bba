/** Measures the longest time between two events, which are added in order. Times may have any unit. */
export class LongestGap {
  private longest = 0
  private last: number
  private readonly countsFrom: (last: number, now: number) => number

  /**
   * @param start counts as the first event
   * @param countsFrom when a gap begins to count, if its first part does not. It is called only for
   * a gap that may be the longest, so it need not be fast.
   */
  constructor(start: number, countsFrom = (last: number, _now: number) => last) {
    this.last = start
    this.countsFrom = countsFrom
  }

  add(at: number): void {
    this.longest = this.until(at)
    this.last = at
  }

  /** The longest gap, including the one that is still open. */
  until(now: number): number {
    const { last, longest } = this
    if (now - last <= longest) return longest
    return Math.max(longest, now - this.countsFrom(last, now))
  }
}
