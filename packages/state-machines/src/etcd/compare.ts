import type { Change } from './change.ts'
import type { Cost } from './cost.ts'
import { type Compare, comparisons, comparisonTargets } from './messages.ts'
import type { MvccHistory } from './mvcc-history.ts'
import { scanning } from './range-query.ts'

/**
 * Whether a comparison of a transaction is true of every key in its range.
 * @param revision 0 for the present, if the store does not change during the pauses
 */
export function* comparing(
  history: MvccHistory,
  comparison: Compare,
  revision: number,
  cost: Cost,
): Generator<void, boolean> {
  const { key, rangeEnd } = comparison
  let holds = true
  const count = yield* scanning(
    history,
    { key, rangeEnd, revision },
    Number.POSITIVE_INFINITY,
    cost,
    (change) => {
      if (!holds) return
      cost.compare(comparison.value)
      holds = compares(comparison, change)
    },
  )
  if (count > 0) return holds
  return comparison.target !== comparisonTargets.value && compares(comparison, absent)
}

type Compared = Pick<
  Change,
  'createRevision' | 'modRevision' | 'version' | 'lease' | 'compareValue'
>

/** The value that a comparison uses for a missing key. */
const absent: Compared = {
  createRevision: 0,
  modRevision: 0,
  version: 0,
  compareValue: (other) => -other.length,
  lease: 0n,
}

function compares(comparison: Compare, found: Compared): boolean {
  const [left, right] = comparedOf(comparison, found)
  switch (comparison.result) {
    case comparisons.equal:
      return left === right
    case comparisons.greater:
      return left > right
    case comparisons.less:
      return left < right
    case comparisons.notEqual:
      return left !== right
    default:
      return true
  }
}

type Comparable = number | bigint

function comparedOf(wanted: Compare, found: Compared): readonly [Comparable, Comparable] {
  switch (wanted.target) {
    case comparisonTargets.version:
      return [found.version, wanted.version]
    case comparisonTargets.create:
      return [found.createRevision, wanted.createRevision]
    case comparisonTargets.mod:
      return [found.modRevision, wanted.modRevision]
    case comparisonTargets.value:
      return [found.compareValue(wanted.value), 0]
    default:
      return [found.lease, wanted.lease]
  }
}
