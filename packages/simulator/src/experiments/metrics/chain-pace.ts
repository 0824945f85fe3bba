import { microsPerSecond } from '../../model/index.ts'
import type { Simulator } from '../../simulator/simulator.ts'
import { blockIntervalOf } from '../../system-model/block-interval.ts'
import { steadyFlawText } from '../../user-chains/pace/pace-text.ts'
import { difficultyRangeOf } from '../../user-chains/pace/steady-pace.ts'
import type { RulesNode } from '../../user-chains/rules-node.ts'
import type { Plan } from '../plan/plan.ts'
import type { ChainReport } from '../report.ts'
import type { PaceChecker } from '../verdict/pace.ts'

/**
 * The interval and the difficulty of a run's chain.
 * @param checker undefined unless `defineChain` made the protocol, and its blocks are mined
 */
export function chainPaceOf(
  plan: Plan,
  simulator: Simulator,
  height: number,
  checker: PaceChecker | undefined,
): Pick<ChainReport, 'intervalSeconds' | 'difficulty' | 'paceRemark'> {
  const targetMicros = blockIntervalOf(plan)
  if (targetMicros === undefined || height === 0) return {}
  const intervalSeconds = {
    mean: simulator.nowMicros / height / microsPerSecond,
    target: targetMicros / microsPerSecond,
  }
  if (!checker) return { intervalSeconds }
  const [head] = [...simulator.correct().values()]
    .map((node) => (node as unknown as RulesNode).head)
    .sort((left, right) => right.height - left.height)
  const { steadyPace } = checker
  const paceRemark = steadyPace?.outcome === 'off' && steadyFlawText(steadyPace)
  return {
    intervalSeconds,
    ...(head && head.height > 0 && { difficulty: difficultyRangeOf(head.latest(head.height)) }),
    ...(paceRemark && { paceRemark }),
  }
}
