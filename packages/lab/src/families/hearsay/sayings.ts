import type { Micros, NodeId } from '@quorate/core/model'
import type { RecordedHearsay } from '@quorate/core/recording'

/** The order received along one path, and the other generals' reports of it. */
export interface Saying extends Omit<RecordedHearsay, 'atMicros'> {
  readonly repeated: readonly Saying[]
}

/** The orders received by this time, as a tree in which each path is a child of its prefix. */
export function sayingsAt(hearsay: readonly RecordedHearsay[], micros: Micros): Saying[] {
  const latest = new Map<string, RecordedHearsay>()
  for (const item of hearsay) {
    if (item.atMicros > micros) break
    // With signed messages, different orders can arrive along the same path.
    latest.set(`${item.path.join()} ${item.path.length === 1 ? item.said : ''}`, item)
  }
  const items = [...latest.values()].sort(
    (left, right) => (left.path.at(-1) ?? 0) - (right.path.at(-1) ?? 0),
  )
  const hasFirst = items.some(({ path, said }) => path.length === 1 && said !== undefined)
  const under = (parent: readonly NodeId[]): Saying[] =>
    items
      .filter(
        ({ path, said }) =>
          path.length === parent.length + 1 &&
          parent.every((node, place) => path[place] === node) &&
          (path.length > 1 || said !== undefined || !hasFirst),
      )
      .map(({ path, said, taken }) => ({ path, said, taken, repeated: under(path) }))
  return under([])
}
