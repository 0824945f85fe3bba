import { pow } from '@quorate/primitives/exact-math'

/** Terms of the decreasing series that are a smaller fraction of the sum than this are ignored. */
const negligible = 1e-18

/**
 * The exact probability that a double spend succeeds (Rosenfeld 2012, section 4). The number of blocks that
 * the attacker mines has a negative binomial distribution.
 * @param hashShare q, the attacker's share of the hash power
 * @param confirmations n
 */
export function rosenfeldProbability(hashShare: number, confirmations: number): number {
  const q = hashShare
  const p = 1 - q
  if (q >= p || confirmations === 0) return 1
  // The attacker has found `found` blocks by the time of the last confirmation. With up to n it has
  // to catch up, which it does with probability (q/p)^(n − found). With more it has won.
  let term = pow(q, confirmations)
  let sum = term
  for (let found = 1; found <= confirmations; found += 1) {
    term *= (p * (found + confirmations - 1)) / found
    sum += term
  }
  // For found = n both cases have the same probability. From there on it is p^n q^found.
  for (let found = confirmations + 1; term > sum * negligible; found += 1) {
    term *= (q * (found + confirmations - 1)) / found
    sum += term
  }
  return sum
}

/** Returns the number of confirmations after which a double spend succeeds with probability below `risk`. */
export function confirmationsNeeded(
  probability: (hashShare: number, confirmations: number) => number,
  hashShare: number,
  risk: number,
): number {
  let confirmations = 0
  while (probability(hashShare, confirmations) >= risk) confirmations += 1
  return confirmations
}
