import { byzantineOf } from '../plan/derived-settings.ts'
import type { Plan } from '../plan/plan.ts'
import type { Scenario } from './scenario.ts'

/** The scenario to store for a run. It states the Byzantine nodes that chaos drew, since a release may draw others. */
export function statedScenario(plan: Plan): Scenario {
  const { scenario, chaos } = plan
  return chaos ? { ...scenario, byzantine: scenario.byzantine ?? byzantineOf(plan) } : scenario
}

export function withoutDefaultStart(scenario: Scenario): Scenario {
  const { nodeStart, ...others } = scenario
  return nodeStart === 'after-faults' ? others : scenario
}
