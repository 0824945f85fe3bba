import type { HeaderHistory } from './header-history.ts'

/** How many blocks the median is taken over. */
export const medianTimeSpan = 11

/** The times in question, sorted: used by one call at a time. */
const sorted = new Float64Array(medianTimeSpan)

/**
 * The median time past: the median timestamp of the block at `height` and up to ten before it. No
 * minority of miners can turn it back (GetMedianTimePast in Bitcoin Core).
 *
 * Timestamps before the start of the history count as the earliest possible. The result is then at most
 * the true median, so it never rejects a valid block.
 */
export function medianTimePast(
  history: Pick<HeaderHistory, 'firstHeight' | 'timeAt'>,
  height: number,
): number {
  const { firstHeight } = history
  const lowest = Math.max(firstHeight, height - medianTimeSpan + 1)
  const unknown = firstHeight === 0 ? 0 : lowest - Math.max(0, height - medianTimeSpan + 1)
  let count = 0
  for (let at = height; at >= lowest; at -= 1) {
    const time = history.timeAt(at)
    let index = count
    for (; index > 0 && (sorted[index - 1] as number) > time; index -= 1) {
      sorted[index] = sorted[index - 1] as number
    }
    sorted[index] = time
    count += 1
  }
  if (count === 0) throw new RangeError(`no header at or below height ${height} is known`)
  return sorted[((unknown + count) >> 1) - unknown] ?? Number.NEGATIVE_INFINITY
}
