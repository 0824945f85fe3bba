import { didYouMean } from '@quorate/primitives/nearest-name'
import { ScenarioError } from '../scenario/scenario.ts'
import { propertiesKnown } from '../verdict/properties.ts'
import type { Plan } from './plan.ts'

/** @throws ScenarioError if the scenario expects or selects a property that its run does not have */
export function checkPropertyNames(plan: Plan): void {
  const { expect, properties = [] } = plan.scenario
  if (expect?.property !== undefined)
    checkName('expect.property', expect.property, propertiesKnown(plan))
  const conditions = plan.protocol.sometimes?.map(({ property }) => property) ?? []
  for (const name of properties)
    checkName('property', name, [...propertiesKnown(plan), ...conditions])
}

function checkName(setting: string, name: string, known: readonly string[]): void {
  if (known.includes(name)) return
  throw new ScenarioError(
    `${setting}: there is no '${name}': this run has ${known.join(', ')}${didYouMean(name, known)}`,
  )
}
