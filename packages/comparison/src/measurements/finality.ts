import { exp, ln } from '@quorate/primitives/exact-math'
import type { Protocol } from '@quorate/protocol-api'
import type { Plan } from '@quorate/simulator/experiments/plan/plan'

/** A protocol's finality: when a decision can no longer be reverted, or only with negligible probability. */
export interface Finality {
  readonly kind: Protocol['finality']
  /** The number of confirmations that a decision needs, including its own block; 0 if finality does not depend on depth. */
  readonly depth: number
  /** The probability that an attacker with `attackerShare` of the work or stake reverts a block at that depth. */
  readonly risk: number
  readonly attackerShare: number
  /** The time until a decision is final, from the request for a chain and from the commit for a log: the median, and the 99th percentile. */
  readonly secondsP50: number
  readonly secondsP99: number
  /** What the computation of `depth` assumes, if the protocol says so. */
  readonly note?: string
}

/** The finality of a protocol whose nodes say when a decision is final. */
export function declaredFinality(
  kind: Finality['kind'],
  attackerShare: number,
  afterMs = { p50: 0, p99: 0 },
): Finality {
  const seconds = { secondsP50: afterMs.p50 / 1000, secondsP99: afterMs.p99 / 1000 }
  return { kind, depth: 0, risk: 0, attackerShare, ...seconds }
}

/** The finality of a chain whose blocks become safer with depth; undefined for any other. */
export function finalityByDepth(
  { protocol, parameters }: Plan,
  { risk: maxRisk, attackerShare }: { readonly risk: number; readonly attackerShare: number },
  spacingSeconds: number,
): Finality | undefined {
  const safe = protocol.safeDepth?.(attackerShare, maxRisk, parameters)
  if (safe === undefined) return undefined
  const { confirmations: depth, risk, note } = safe
  const { p50, p99 } = waitForBlocksMs(depth, spacingSeconds)
  const seconds = { secondsP50: p50 / 1000, secondsP99: p99 / 1000 }
  return { kind: 'probabilistic', depth, risk, attackerShare, ...seconds, ...(note && { note }) }
}

/** The median and the 99th percentile of the time for so many blocks. */
export function waitForBlocksMs(blocks: number, spacingSeconds: number) {
  const quantile = (probability: number) => spacingSeconds * waitFor(blocks, probability) * 1000
  return { p50: quantile(0.5), p99: quantile(0.99) }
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
  // In logarithms, since the first terms underflow for hundreds of blocks.
  let logTerm = -mean
  let fewer = 0
  for (let i = 0; i < count; i++) {
    fewer += exp(logTerm)
    logTerm += ln(mean / (i + 1))
  }
  return 1 - fewer
}
