import { Random } from '../../model/index.ts'
import type { Rules } from '../rules.ts'
import { type Hopping, hoppingOf } from './hopping.ts'
import { settlingBlocksOf } from './settling.ts'
import { type SteadyPace, steadyPaceOf } from './steady-pace.ts'
import { type StepResponse, stepResponseOf } from './step-response.ts'

/** The hash power doubles, and it halves. */
const steps = [2, 0.5]
/** Two of Bitcoin's periods. A slower rule is followed only as far as one that settles in this many blocks. */
const maxSettlingBlocks = 4_032
const minSettlingBlocks = 100
const minHoppingBlocks = 40_000

/** How a difficulty rule keeps the pace with honest miners. */
export interface PaceStudy {
  readonly steady: SteadyPace
  /** Without a step after which the difficulty runs away, and empty if steady miners already lose the pace. */
  readonly steps: readonly StepResponse[]
  /** Null in the same two cases. */
  readonly hopping: Hopping | null
}

/**
 * The nodes have equal hash power, and hear each block at once.
 * @throws RuleError
 */
export function studyPace(rules: Rules, seed: number): PaceStudy {
  const random = new Random(seed)
  const hashShares = new Array<number>(rules.nodes).fill(1 / rules.nodes)
  const steady = steadyPaceOf(rules, hashShares, random.split('steady'))
  if (steady.lost) return { steady, steps: [], hopping: null }
  const settlingBlocks = Math.min(
    maxSettlingBlocks,
    Math.max(minSettlingBlocks, settlingBlocksOf(rules) ?? maxSettlingBlocks),
  )
  const stepSettings = {
    warmUpBlocks: settlingBlocks,
    blocks: 2 * settlingBlocks + minSettlingBlocks,
    steadyIntervalMs: steady.meanIntervalMs,
  }
  const hoppingSettings = {
    warmUpBlocks: 2 * settlingBlocks,
    blocks: Math.max(minHoppingBlocks, 30 * settlingBlocks),
    normalDifficulty: steady.difficulty.mean,
  }
  return {
    steady,
    steps: steps.flatMap(
      (hashPower) =>
        stepResponseOf(rules, hashPower, stepSettings, random.split(`step ${hashPower}`)) ?? [],
    ),
    hopping: hoppingOf(rules, hoppingSettings, random.split('hopping')) ?? null,
  }
}
