import { goalsOf } from '../../checkers/specification/goals.ts'
import { hasOwnCommands } from '../../checkers/specification/own-commands.ts'
import { variantNamed } from '../../protocols/catalogue.ts'
import { planOf } from '../plan/plan-of.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { propertiesKnown } from '../verdict/properties.ts'

/** Whether the runs of a protocol differ from those of version 0.5, which sent no own commands and waited for no goal. */
export function hasSpecification(name: string): boolean {
  const { protocol } = variantNamed(name)
  return hasOwnCommands(protocol) || goalsOf(protocol).length > 0
}

/** The scenario that repeats a recorded run. Its protocol must be loaded. */
export function scenarioAsRecorded({
  scenario,
  followsSpecification,
}: {
  readonly scenario: Scenario
  readonly followsSpecification?: boolean
}): Scenario {
  if (followsSpecification || !hasSpecification(scenario.protocol)) return scenario
  const earlier = {
    ...scenario,
    ...(planOf(scenario).workload === 'commands' && { workload: 'none' }),
  }
  const plan = planOf(earlier)
  const goals = goalsOf(plan.protocol).map(({ property }) => property)
  if (goals.length === 0 || scenario.properties?.length) return earlier
  return { ...earlier, properties: propertiesKnown(plan).filter((name) => !goals.includes(name)) }
}
