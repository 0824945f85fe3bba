/** Package RBF: a parent and its child may replace transactions that have at most one relative each. */

import { hashOf } from '@quorate/bitcoin-rules'
import type { Candidate } from './candidate.ts'
import { compareFeeRates, type FeeAndSize } from './fees.ts'
import type { Entry, Mempool } from './mempool.ts'
import { ancestorsOf, descendantsOf } from './mempool-graph.ts'
import { detailedRejection, type Rejection, rejection } from './rejection.ts'
import { feeRateText, feeShortfall, replacedBy, tooManyReplacements } from './replacement.ts'

export function checkPackageReplacement(
  mempool: Mempool,
  candidates: readonly Candidate[],
): Rejection | undefined {
  const conflicts = [...new Set(candidates.flatMap((candidate) => candidate.conflicts))]
  if (conflicts.length === 0) return undefined
  const entries = candidates.map(({ entry }) => entry)
  if (entries.length !== 2) return failed('package must be 1-parent-1-child')
  if (entries.some((entry) => ancestorsOf(mempool, entry).length > 0))
    return failed('new transaction cannot have mempool ancestors')
  const [parent, child] = entries as [Entry, Entry]
  const tooMany = tooManyReplacements(mempool, child, conflicts)
  if (tooMany) return failed('too many potential replacements', tooMany)
  const replaced = replacedBy(mempool, conflicts)
  const paid = mempool.total(entries)
  const shortfall = feeShortfall(mempool, child, paid, replaced)
  if (shortfall) return failed('insufficient anti-DoS fees', shortfall)
  const paidByParent = mempool.total([parent])
  if (compareFeeRates(paid, paidByParent) <= 0) {
    return failed(
      'package feerate is less than or equal to parent feerate',
      `package feerate ${feeRateText(paid)} <= parent feerate is ${feeRateText(paidByParent)}`,
    )
  }
  // The order decides which transaction the error names, so it is Bitcoin Core's.
  for (const entry of replaced.toSorted(compareHashes)) {
    const tooLarge = describeLargeCluster(mempool, entry)
    if (tooLarge) return failed(`${entry.transaction.id} ${tooLarge}`)
  }
  if (improvesDiagram(mempool, paid, replaced)) return undefined
  return failed('insufficient feerate: does not improve feerate diagram')
}

function compareHashes(one: Entry, other: Entry): number {
  return Buffer.compare(hashOf(one.transaction.id), hashOf(other.transaction.id))
}

function failed(why: string, details?: string): Rejection {
  const reason = `package RBF failed: ${why}`
  return details === undefined ? rejection(reason) : detailedRejection(reason, details)
}

/** The details if the entry is connected to more than one other transaction. */
function describeLargeCluster(mempool: Mempool, entry: Entry): string | undefined {
  const ancestors = ancestorsOf(mempool, entry)
  const descendants = descendantsOf(mempool, entry)
  if (ancestors.length > 1) return `has ${ancestors.length} ancestors, max 1 allowed`
  if (descendants.length > 1) return `has ${descendants.length} descendants, max 1 allowed`
  const [[parent], [child]] = [ancestors, descendants]
  if (parent && child) return 'has both ancestor and descendant, exceeding cluster limit of 2'
  if (child && ancestorsOf(mempool, child).length > 1)
    return `is not the only parent of child ${child.transaction.id}`
  if (parent && descendantsOf(mempool, parent).length > 1)
    return `is not the only child of parent ${parent.transaction.id}`
  return undefined
}

/**
 * A fee rate diagram gives the fees that a miner collects from each amount of block space. The new one
 * must be higher somewhere, and lower nowhere.
 */
function improvesDiagram(mempool: Mempool, paid: FeeAndSize, replaced: readonly Entry[]): boolean {
  const before: FeeAndSize[] = []
  const after = [paid]
  for (const entry of replaced) {
    // A parent is counted with its child.
    if (descendantsOf(mempool, entry).length > 0) continue
    const [parent] = ancestorsOf(mempool, entry)
    const own = mempool.total([entry])
    if (parent === undefined) {
      before.push(own)
      continue
    }
    const ofParent = mempool.total([parent])
    if (compareFeeRates(own, ofParent) > 0) before.push(mempool.total([parent, entry]))
    else before.push(ofParent, own)
    if (!replaced.includes(parent)) after.push(ofParent)
  }
  for (const chunks of [before, after]) chunks.sort((one, other) => compareFeeRates(other, one))
  const gains = [...cornersOf(before), ...cornersOf(after)].map(
    (space) => feesWithin(space, after) - feesWithin(space, before),
  )
  return gains.some((gain) => gain > 0) && gains.every((gain) => gain >= 0)
}

/** The sizes at which a diagram changes its slope. It is enough to compare diagrams there. */
function cornersOf(chunks: readonly FeeAndSize[]): number[] {
  let space = 0
  return chunks.map(({ size }) => {
    space += size
    return space
  })
}

/** @param chunks groups of transactions that are mined together, the highest fee rate first */
function feesWithin(space: number, chunks: readonly FeeAndSize[]): number {
  let left = space
  let fees = 0
  for (const { fee, size } of chunks) {
    if (size > left) return fees + (fee * left) / size
    fees += fee
    left -= size
  }
  return fees
}
