const runLength = 1_024
const mergedPerStep = 8_192

/**
 * Selects the first `limit` items in an order. It is a stable merge sort that can pause, and for a small
 * limit it keeps few items.
 */
export class SortedSelection<T> {
  /** How many items were added. */
  offered = 0
  private readonly order: ((left: T, right: T) => number) | undefined
  private readonly limit: number
  private readonly runs: T[][] = []
  private latest: T[] = []

  /** @param order undefined to keep the order in which the items are added */
  constructor(order: ((left: T, right: T) => number) | undefined, limit: number) {
    this.order = order
    this.limit = limit
  }

  add(item: T): void {
    const { order, limit, latest } = this
    this.offered += 1
    if (order || latest.length < limit) latest.push(item)
    if (order === undefined || latest.length < runLength) return
    latest.sort(order)
    if (limit <= runLength / 2) latest.length = limit
    else {
      this.runs.push(latest)
      this.latest = []
    }
  }

  *finishing(): Generator<void, T[]> {
    const { order, limit, latest } = this
    if (order === undefined) return latest
    let runs = [...this.runs, latest.sort(order).slice(0, limit)]
    while (runs.length > 1) {
      const longer: T[][] = []
      for (let index = 0; index < runs.length; index += 2)
        longer.push(yield* merging(runs[index] as T[], runs[index + 1] ?? [], order, limit))
      runs = longer
    }
    return runs[0] as T[]
  }
}

function* merging<T>(
  left: T[],
  right: T[],
  order: (left: T, right: T) => number,
  limit: number,
): Generator<void, T[]> {
  const merged: T[] = []
  const length = Math.min(limit, left.length + right.length)
  for (let i = 0, j = 0; i + j < length; ) {
    if ((i + j) % mergedPerStep === 0) yield
    const takesLeft =
      j === right.length || (i < left.length && order(left[i] as T, right[j] as T) <= 0)
    merged.push((takesLeft ? left[i++] : right[j++]) as T)
  }
  return merged
}
