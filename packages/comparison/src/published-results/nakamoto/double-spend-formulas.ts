import { exp, pow } from '@quorate/primitives/exact-math'

/**
 * Nakamoto's probability that a double spend succeeds (2008, section 11). While the honest chain grows
 * by z blocks, the attacker finds a Poisson-distributed number of blocks with mean λ = z q/p, and then
 * has to catch up. This assumes that z blocks take a fixed time, so it is an approximation and too low.
 * @param hashShare q, the attacker's share of the hash power
 * @param confirmations z
 */
export function nakamotoProbability(hashShare: number, confirmations: number): number {
  const ratio = hashShare / (1 - hashShare)
  if (ratio >= 1) return 1
  const lambda = confirmations * ratio
  let poisson = exp(-lambda)
  let sum = 1
  for (let found = 0; found <= confirmations; found += 1) {
    if (found > 0) poisson *= lambda / found
    sum -= poisson * (1 - pow(ratio, confirmations - found))
  }
  return sum
}
