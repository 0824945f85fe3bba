import type { History } from '@quorate/properties/history'
import type { HistoryPart, LinearizabilityVerdict } from '@quorate/properties/linearizability'

type Verdict = LinearizabilityVerdict<unknown, unknown>
type Found<Kind> = Extract<Verdict, { readonly verdict: Kind }>

/** A verdict that can be sent to another process: it gives operations by their indexes in the history. */
export type NumberedVerdict =
  | Found<'inconclusive'>
  | (Omit<Found<'linearizable'>, 'orders'> & {
      readonly orders: readonly { readonly name: string; readonly order: readonly number[] }[]
    })
  | (Omit<Found<'violated'>, 'unplaced' | 'longestOrder'> & {
      readonly unplaced: number
      readonly longestOrder: readonly number[]
    })

export interface NumberedPart {
  readonly name: string
  readonly operations: readonly number[]
}

type AnyHistory = History<unknown, unknown>

export function numbered(
  verdict: Verdict,
  parts: readonly HistoryPart<unknown, unknown>[],
  history: AnyHistory,
): { readonly verdict: NumberedVerdict; readonly parts: readonly NumberedPart[] } {
  const indexes = new Map(history.map((operation, index) => [operation, index]))
  const indexOf = (operation: AnyHistory[number]) => indexes.get(operation) as number
  const indexesOf = (operations: AnyHistory) => operations.map(indexOf)
  return {
    verdict: numberedVerdict(verdict, indexOf),
    parts: parts.map(({ name, operations }) => ({ name, operations: indexesOf(operations) })),
  }
}

function numberedVerdict(
  verdict: Verdict,
  indexOf: (operation: AnyHistory[number]) => number,
): NumberedVerdict {
  switch (verdict.verdict) {
    case 'inconclusive':
      return verdict
    case 'linearizable': {
      const orders = verdict.orders.map(({ name, order }) => ({ name, order: order.map(indexOf) }))
      return { ...verdict, orders }
    }
    case 'violated':
      return {
        ...verdict,
        unplaced: indexOf(verdict.unplaced),
        longestOrder: verdict.longestOrder.map(indexOf),
      }
  }
}

/** Turns the indexes in numbered parts back into operations. */
export function partsIn(
  history: AnyHistory,
  parts: readonly NumberedPart[],
): readonly HistoryPart<unknown, unknown>[] {
  return parts.map(({ name, operations }) => ({ name, operations: at(history, operations) }))
}

/** Turns the indexes in a numbered verdict back into operations. */
export function verdictIn(history: AnyHistory, verdict: NumberedVerdict): Verdict {
  switch (verdict.verdict) {
    case 'inconclusive':
      return verdict
    case 'linearizable': {
      const orders = verdict.orders.map(({ name, order }) => ({ name, order: at(history, order) }))
      return { ...verdict, orders }
    }
    case 'violated':
      return {
        ...verdict,
        unplaced: history[verdict.unplaced] as AnyHistory[number],
        longestOrder: at(history, verdict.longestOrder),
      }
  }
}

function at(history: AnyHistory, indexes: readonly number[]): AnyHistory {
  return indexes.map((index) => history[index] as AnyHistory[number])
}
