import { addAll } from '@quorate/primitives/long-lists'
import type { TransactionTable } from '../storage/transaction-table.ts'

/**
 * The search gives each part its whole budget, so many parts would take many budgets. Small parts are therefore
 * merged, up to this share of all transactions. That leaves at most 16 parts.
 */
const maxMergedShare = 1 / 8

/** Splits non-empty transactions into parts that share no key, by union-find. Small parts come first. */
export function disjointParts(
  table: TransactionTable,
  transactions: readonly number[],
): number[][] {
  const parents = Int32Array.from({ length: table.keyCodes.length }, (_, key) => key)
  const rootOf = (operation: number) => {
    let key = table.key.get(operation)
    while (parents[key] !== key) {
      // Path halving.
      parents[key] = parents[parents[key] as number] as number
      key = parents[key] as number
    }
    return key
  }
  for (const transaction of transactions) {
    const first = table.firstOperation.get(transaction)
    for (let other = first + 1; other < table.endOperation(transaction); other++)
      parents[rootOf(other)] = rootOf(first)
  }
  const byRoot = Array.from(parents, (): number[] => [])
  for (const one of transactions) byRoot[rootOf(table.firstOperation.get(one))]?.push(one)
  const smallestFirst = byRoot
    .filter(({ length }) => length > 0)
    .sort((a, b) => a.length - b.length)
  const parts: number[][] = []
  for (const part of smallestFirst) {
    const last = parts.at(-1)
    if (last && last.length + part.length <= maxMergedShare * transactions.length)
      addAll(last, part)
    else parts.push(part)
  }
  return parts.map((part) => part.sort((a, b) => a - b))
}
