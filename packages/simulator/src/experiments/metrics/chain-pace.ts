import { microsPerSecond } from '@quorate/protocol-api'
import { blockIntervalOf } from '@quorate/protocol-api/system-model/block-interval'
import { steadyFlawText } from '@quorate/user-chains/pace/pace-text'
import { difficultyRangeOf } from '@quorate/user-chains/pace/steady-pace'
import type { RulesNode } from '@quorate/user-chains/rules-node'
import type { Simulator } from '../../simulation/simulator.ts'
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
