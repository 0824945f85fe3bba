/** The rules for packages that depend on neither the chain nor the mempool. */

import { type Transaction, transactionWeight } from '@quorate/bitcoin-rules'
import { type Rejection, rejection } from './rejection.ts'

export const maxPackageCount = 25
const maxPackageWeight = 404_000

export function checkPackageShape(transactions: readonly Transaction[]): Rejection | undefined {
  const weight = transactions.reduce((sum, one) => sum + transactionWeight(one), 0)
  if (transactions.length > 1 && weight > maxPackageWeight) return rejection('package-too-large')
  if (new Set(transactions.map(({ id }) => id)).size < transactions.length)
    return rejection('package-contains-duplicates')
  if (transactions.some((one, i) => spendsAnyOf(one, transactions.slice(i))))
    return rejection('package-not-sorted')
  // A transaction that spends a coin twice by itself has a reject reason of its own.
  const spent = transactions.flatMap(({ spends }) => [...new Set(spends)])
  return new Set(spent).size < spent.length ? rejection('conflict-in-package') : undefined
}

/** Whether all but the last transaction are its parents, and none of them depends on another. */
export function isChildWithParents(transactions: readonly Transaction[]): boolean {
  const parents = transactions.slice(0, -1)
  const child = transactions.at(-1) as Transaction
  return parents.every((parent) => spendsAnyOf(child, [parent]) && !spendsAnyOf(parent, parents))
}

function spendsAnyOf({ inputs }: Transaction, others: readonly Transaction[]): boolean {
  return inputs.some(({ previousId }) => others.some(({ id }) => id === previousId))
}
