import type { ProtocolDeclaration } from '@quorate/protocols/define-protocol/define-protocol'
import { userProtocolNamed } from '@quorate/protocols/define-protocol/registry'
import { defineProtocol } from '#define-protocol'
import { type Scenario, scenarioFrom, within } from '../scenario/scenario.ts'
import { upgradeScenario } from '../scenario/upgrade-scenario.ts'
import { completePlan } from './complete-plan.ts'
import type { Plan } from './plan.ts'

/** A scenario that has the declaration of a user's protocol instead of a name. */
export interface UserScenario extends Omit<Scenario, 'protocol'> {
  readonly protocol: ProtocolDeclaration
}

function named(scenario: Scenario | UserScenario): Scenario {
  const { protocol } = scenario
  if (typeof protocol !== 'object') return scenario as Scenario
  const isKnown = userProtocolNamed(protocol.name) === protocol
  return {
    ...scenario,
    protocol: (isKnown ? protocol : defineProtocol(protocol)).name,
  }
}

/**
 * Turns a `Scenario` into a `Plan`, which an `Experiment` can run: validates the scenario, and fills in its defaults.
 * @throws ScenarioError with a one-line message that says what is wrong, where, and how to fix it
 */
export function planOf(wanted: Scenario | UserScenario): Plan {
  const given = scenarioFrom(within('', () => named(wanted)))
  const scenario = upgradeScenario(given)
  const notesStart = scenario.version !== given.version && given.nodeStart === undefined
  return { ...completePlan(scenario), notesStart }
}
