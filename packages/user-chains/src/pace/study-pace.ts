import { Random } from '@quorate/protocol-api'
import { Budget, budgets } from '../budget.ts'
import type { Rules } from '../rules.ts'
import { type Hopping, hoppingOf } from './hopping.ts'
import { type Settling, settlingOf } from './settling.ts'
import { type SteadyPace, steadyPaceOf } from './steady-pace.ts'
import { type StepResponse, stepResponseOf } from './step-response.ts'

/** The hash power doubles, and it halves. */
const steps = [2, 0.5]
/** Two of Bitcoin's periods. A slower rule is followed only as far as one that settles in this many blocks. */
const maxSettlingBlocks = 4_032
const minSettlingBlocks = 100
const minHoppingBlocks = 40_000
/** The hopping miner is followed for at least this many times the settling time. */
const hoppingSettlingTimes = 30

/** How a difficulty rule keeps the pace with honest miners. */
export interface PaceStudy {
  readonly steady: SteadyPace
  /** Without a step after which the difficulty runs away, and empty if steady miners already lose the pace. */
  readonly steps: readonly StepResponse[]
  /** Null in the same two cases. */
  readonly hopping: Hopping | null
  /** The measurements that are missing because the budget was too small for them. */
  readonly unfinished: readonly ('steps' | 'hopping')[]
}

/**
 * The nodes have equal hash power, and hear each block at once.
 * @returns no settling if steady miners lose the pace
 * @throws RuleError
 */
export function studyPace(
  rules: Rules,
  seed: number,
  budgetFactor = 1,
): { readonly pace: PaceStudy; readonly settling?: Settling } {
  const random = new Random(seed)
  const hashShares = new Array<number>(rules.nodes).fill(1 / rules.nodes)
  // A smaller budget could blame rules that `run` accepts, because their chain would still be starting up.
  const steadyBudget = new Budget(Math.max(1, budgetFactor) * budgets.steadyPace)
  const steady = steadyPaceOf(rules, hashShares, random.split('steady'), steadyBudget)
  if (steady.lost) return { pace: { steady, steps: [], hopping: null, unfinished: [] } }
  const operationsPerBlock = steadyBudget.used / steady.blocks
  const settling = settlingOf(rules, new Budget(Math.max(1, budgetFactor) * budgets.settling))
  const settlingBlocks = Math.min(
    maxSettlingBlocks,
    Math.max(minSettlingBlocks, settling.settlingBlocks ?? maxSettlingBlocks),
  )
  const warmUpBlocks = Math.min(maxSettlingBlocks, settling.startUpBlocks) + settlingBlocks
  const budget = new Budget(budgetFactor * budgets.changingHashPower)
  const hopping = hoppingOf(
    rules,
    {
      warmUpBlocks: warmUpBlocks + settlingBlocks,
      blocks: Math.max(minHoppingBlocks, hoppingSettlingTimes * settlingBlocks),
      normalDifficulty: steady.difficulty.mean,
    },
    random.split('hopping'),
    budget.part(0.4),
  )
  const stepSettings = {
    warmUpBlocks,
    // A step in the middle of a period takes two retargets to correct, however long the period is.
    blocks: 2 * Math.max(settlingBlocks, settling.settlingBlocks ?? 0) + minSettlingBlocks,
    steadyIntervalMs: steady.meanIntervalMs,
    operationsPerBlock,
  }
  const responses = steps.map((hashPower, i) => {
    const part = budget.part(1 / (steps.length - i))
    return stepResponseOf(rules, hashPower, stepSettings, random.split(`step ${hashPower}`), part)
  })
  const pace: PaceStudy = {
    steady,
    steps: responses.filter((one) => typeof one === 'object'),
    hopping: typeof hopping === 'object' ? hopping : null,
    unfinished: [
      ...(responses.includes('unfinished') ? (['steps'] as const) : []),
      ...(hopping === 'unfinished' ? (['hopping'] as const) : []),
    ],
  }
  return { pace, settling }
}
