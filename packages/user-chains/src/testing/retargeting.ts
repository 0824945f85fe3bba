import type { ChainRules } from '../declaration.ts'

/** The starter's rules, with the factor that its retarget derives from the speed of the last 100 blocks. */
export function retargeting(factorOf = (speed: number) => speed, first = 1): ChainRules<never> {
  return {
    difficulty(parent, { parameters }) {
      if (parent.height === 0) return first
      if (parent.height % 100 !== 0) return parent.difficulty
      const speed = (100 * parameters.intervalMs) / (parent.timeMs - parent.ancestor(100).timeMs)
      return parent.difficulty * Math.min(4, Math.max(1 / 4, factorOf(speed)))
    },
    valid: ({ timeMs, parent }) => timeMs > parent.timeMs,
  }
}
