import { maxOf } from '@quorate/protocol-api'
import { type Work, workOf } from './search-work.ts'

/** By depth: the work that a breadth-first search had done when it had found all states up to that depth. */
export type WorkByDepth = readonly Work[]

/** The first levels of a search say little about the later ones. */
const minStates = 10_000

/**
 * A low estimate of the work that a breadth-first search needs in all.
 * @param smaller the finished searches of worlds that this search's world contains
 */
export function expectedWork(levels: WorkByDepth, smaller: readonly WorkByDepth[]): Work {
  const isTooEarly = (levels.at(-1)?.states ?? 0) < minStates
  return workOf((unit) => {
    if (isTooEarly) return 0
    const amountsOf = (search: WorkByDepth) => search.map((work) => work[unit])
    const amounts = amountsOf(levels)
    return maxOf(
      smaller.map((one) => scaled(amounts, amountsOf(one))),
      extrapolated(amounts),
    )
  })
}

/** The levels of a search grow ever more slowly, and then shrink. This adds up the levels that are still to come. */
function extrapolated(amounts: readonly number[]): number {
  const [last = 0, second = 0, third = 0, fourth = 0] = amounts.toReversed()
  let [total, level] = [last, last - second]
  if (second === third || third === fourth) return total
  let growth = Math.log(level / (second - third))
  const lastDecline = Math.log((second - third) / (third - fourth)) - growth
  for (; level >= 1; total += level) {
    growth -= Math.max(lastDecline, minDeclineOf(growth))
    level *= Math.exp(growth)
  }
  return total
}

/**
 * The growth is the logarithm of the ratio of two levels, and this is the least that it is assumed to fall per level.
 * In searches of Paxos, Raft, QBFT and OneThirdRule it fell by about 0.08 until shortly before the largest level, and
 * faster afterwards. Higher figures make the estimate err on the low side.
 */
function minDeclineOf(growth: number): number {
  return growth > 0.3 ? Math.max(0.1, growth / 5) : 0.2
}

/**
 * A world exceeds a smaller one by much the same factor at every depth. A quarter is taken off, so that this estimate
 * errs on the low side too.
 */
function scaled(amounts: readonly number[], ofSmaller: readonly number[]): number {
  const whole = ofSmaller.at(-1) ?? 0
  const atSameDepth = ofSmaller[amounts.length - 1] ?? whole
  return (0.75 * whole * (amounts.at(-1) ?? 0)) / Math.max(1, atSameDepth)
}
