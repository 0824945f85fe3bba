import { precedes } from './executions.ts'
import type { SmallHistory, SmallTransaction } from './small-histories.ts'

/** The kinds of edge from one committed transaction of a list-append history to another, by definition. */
export function edgesBetween(
  history: SmallHistory,
  a: SmallTransaction,
  b: SmallTransaction,
): string[] {
  const readsOf = ({ operations, outcome }: SmallTransaction) =>
    outcome === 'ok' ? operations.filter(({ written }) => written === undefined) : []
  const wrote = ({ operations }: SmallTransaction, value: number | undefined) =>
    value !== undefined && operations.some(({ written }) => written === value)
  const allReads = history.transactions.flatMap(readsOf)
  const orderOf = (key: number) =>
    allReads.reduce<number[]>(
      (list, read) => (read.key === key && read.seen.length > list.length ? read.seen : list),
      [],
    )
  /** Whether `b` appended the element at an index, or one that nobody read if the index is past the end. */
  const follows = (key: number, index: number) =>
    index < orderOf(key).length
      ? wrote(b, orderOf(key)[index])
      : b.operations.some(
          (one) =>
            one.key === key && one.written !== undefined && !orderOf(key).includes(one.written),
        )
  const kinds = {
    ww: a.operations.some(({ key, written = -1 }) => {
      const index = orderOf(key).indexOf(written)
      return index >= 0 && follows(key, index + 1)
    }),
    wr: readsOf(b).some(({ seen }) => wrote(a, seen.at(-1))),
    rw: readsOf(a).some(({ key, seen }) => follows(key, seen.length)),
    process: precedes(a, b, 'process'),
    realtime: precedes(a, b, 'realtime'),
  }
  return Object.entries(kinds).flatMap(([kind, isPresent]) => (isPresent ? kind : []))
}
