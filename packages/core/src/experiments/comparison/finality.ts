import { exp } from '../../model/exact-math.ts'
import type { Protocol } from '../../model/index.ts'
import {
  confirmationsNeeded,
  rosenfeldProbability,
} from '../reproduction/nakamoto/double-spend-formulas.ts'

/** A protocol's finality: when a decision can no longer be reverted, or only with negligible probability. */
export interface Finality {
  readonly kind: 'immediate' | 'probabilistic'
  /** The number of confirmations that a decision needs, including its own block; 0 for immediate finality. */
  readonly depth: number
  /** The probability that an attacker with `attackerShare` of the hash power reverts a block at that depth. */
  readonly risk: number
  readonly attackerShare: number
  /** The time from the decision to finality: the median, and the 99th percentile. */
  readonly secondsP50: number
  readonly secondsP99: number
}

/** @param spacingSeconds the block interval of a chain */
export function finalityOf(
  protocol: Protocol,
  { risk, attackerShare }: { readonly risk: number; readonly attackerShare: number },
  spacingSeconds: number | undefined,
): Finality {
  if (protocol.finality === 'immediate' || spacingSeconds === undefined) {
    return { kind: 'immediate', depth: 0, risk: 0, attackerShare, secondsP50: 0, secondsP99: 0 }
  }
  const depth = confirmationsNeeded(rosenfeldProbability, attackerShare, risk)
  return {
    kind: 'probabilistic',
    depth,
    risk: rosenfeldProbability(attackerShare, depth),
    attackerShare,
    secondsP50: spacingSeconds * waitFor(depth, 0.5),
    secondsP99: spacingSeconds * waitFor(depth, 0.99),
  }
}

/** A quantile of the time for `blocks` blocks, in mean intervals. Blocks arrive as a Poisson process. */
function waitFor(blocks: number, probability: number): number {
  let low = 0
  let high = 1
  while (atLeast(blocks, high) < probability) high *= 2
  for (let halving = 0; halving < 50; halving++) {
    const middle = (low + high) / 2
    if (atLeast(blocks, middle) < probability) low = middle
    else high = middle
  }
  return high
}

/** The probability of at least `count` arrivals when `mean` are expected. */
function atLeast(count: number, mean: number): number {
  let term = exp(-mean)
  let fewer = 0
  for (let i = 0; i < count; i++) {
    fewer += term
    term *= mean / (i + 1)
  }
  return 1 - fewer
}
