import type { ChainRules } from '../declaration.ts'

/** Bitcoin's testnet: a block that is dated two intervals after its parent has the minimum difficulty. */
export const testnetRules: ChainRules<never> = {
  difficulty: (parent, { timeMs, parameters }) =>
    timeMs - parent.timeMs > 2 * parameters.intervalMs ? 0.001 : 1,
  valid: ({ timeMs, parent }, { nowMs, parameters }) =>
    timeMs > parent.timeMs && timeMs <= nowMs + 12 * parameters.intervalMs,
}

/** In intervals: the expected minimum of an exponential wait and 2, and then the wait at the minimum difficulty. */
export const testnetMeanIntervals = 1 - 0.999 * Math.exp(-2)

/**
 * Ethereum's rule since Byzantium (EIP-100), without uncles and the difficulty bomb.
 * @param quotient a smaller one makes the difficulty settle sooner
 */
export function byzantiumRules(quotient = 2_048): ChainRules<never> {
  return {
    difficulty(parent, { timeMs }) {
      const steps = Math.max(1 - Math.floor((timeMs - parent.timeMs) / 9_000), -99)
      return parent.difficulty * (1 + steps / quotient)
    },
    valid: ({ timeMs, parent }, { nowMs }) => timeMs > parent.timeMs && timeMs <= nowMs + 15_000,
  }
}

/** The difficulty is steady if a wait has one whole span of 9 s on average. Half of the waits are then shorter. */
export const byzantiumMeanMs = 9_000 / Math.LN2
