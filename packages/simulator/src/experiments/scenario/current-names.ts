import { variantNamed } from '@quorate/protocols/catalogue'
import { displayName } from '@quorate/protocols/define-protocol/display-name'
import { type Scenario, within } from './scenario.ts'

/**
 * A scenario with today's names of its planted bug, attacks and properties. Its protocol must be loaded.
 * @throws ScenarioError for an unknown protocol or planted bug
 */
export function withCurrentNames(scenario: Scenario): Scenario {
  const { name, protocol } = within('', () => variantNamed(scenario.protocol))
  const current = (given: string) => displayName(protocol, given)
  const { byzantine, properties, expect } = scenario
  return {
    ...scenario,
    protocol: name,
    ...(byzantine && { byzantine: byzantine.map((spec) => spec.replace(/(?<==)[^:@]+/, current)) }),
    ...(properties && { properties: properties.map(current) }),
    ...(expect?.property && { expect: { ...expect, property: current(expect.property) } }),
  }
}
