import { visibleText } from '@quorate/primitives/visible-text'
import type { Scenario } from '@quorate/simulator/experiments'
import { withCurrentNames } from '@quorate/simulator/experiments/scenario/current-names'
import { sourceOf } from '@quorate/simulator/experiments/scenario/network-source'

/**
 * The call of the library's `run` that repeats a run.
 * @param given the scenario without the settings that the seed drew
 */
export function libraryCall(given: Scenario, drawsSettings: boolean): string {
  const { version, randomFaults, ...others } = withCurrentNames(given)
  const { network, faults = [] } = given
  const scenario = {
    // Only a scenario with an expected verdict can depend on its version.
    version: given.expect && version,
    ...others,
    ...(randomFaults && { faults: [...randomFaults.split(','), ...faults] }),
    network: sourceOf(network) ?? network,
  }
  const fields = Object.entries(scenario)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}: ${JSON.stringify(value)}`)
  const options = drawsSettings && given.chaos ? ', { drawSettings: true }' : ''
  return visibleText(`run({ ${fields.join(', ')} }${options})`)
}
