import { didYouMean } from '../../base/nearest-name.ts'
import { displayName, isNameOf } from '../../model/display-name.ts'
import { ScenarioError } from '../scenario/scenario.ts'
import { propertiesKnown } from '../verdict/properties.ts'
import type { Plan } from './plan.ts'

/** @throws ScenarioError if the scenario expects or selects a property that its run does not have */
export function checkPropertyNames(plan: Plan): void {
  const { expect, properties = [] } = plan.scenario
  if (expect?.property !== undefined)
    checkName(plan, 'expect.property', expect.property, propertiesKnown(plan))
  const conditions = plan.protocol.sometimes?.map(({ property }) => property) ?? []
  for (const name of properties)
    checkName(plan, 'property', name, [...propertiesKnown(plan), ...conditions])
}

function checkName(
  { protocol }: Plan,
  setting: string,
  name: string,
  identifiers: readonly string[],
): void {
  if (identifiers.some((one) => isNameOf(protocol, one, name))) return
  const known = identifiers.map((one) => displayName(protocol, one))
  throw new ScenarioError(
    `${setting}: there is no '${name}': this run has ${known.join(', ')}${didYouMean(name, known)}`,
  )
}
