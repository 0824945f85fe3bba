import { goalsOf } from '@quorate/properties/specification/goals'
import { hasOwnCommands } from '@quorate/properties/specification/own-commands'
import { hasExactClocksByDefault } from '@quorate/protocol-api/system-model/default-clocks'
import { variantNamed } from '@quorate/protocols/catalogue'
import { planOf } from '../plan/plan-of.ts'
import { withCurrentNames } from '../scenario/current-names.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { asEarlierRun, dependsOnNonceInText } from '../scenario/upgrade-scenario.ts'
import { propertiesKnown } from '../verdict/properties.ts'

/** Version 2 of the format served several releases. Each of them wrote a marker where its runs differed. */
export interface TraceMarkers {
  /** Since 0.6, clients send a protocol's own commands, and a run waits for its goals. */
  readonly followsSpecification?: boolean
  /** Since 0.7, chaos duplicates no messages on reliable channels. */
  readonly followsChannels?: boolean
  /** Since 0.8, a synchronous protocol that declares no clocks has exact ones. */
  readonly followsClocks?: boolean
}

/** Up to 0.5, a rate did not change the number of clients. Later traces of version 2 state that number. */
const earlierClients = 5

/**
 * The scenario that repeats the run of a trace of version 1 or 2.
 * @throws RangeError or ScenarioError if its protocol is not loaded, or refuses the scenario
 */
export function upgradeTrace(stored: Scenario, markers: TraceMarkers): Scenario {
  const { protocol, mutant } = variantNamed(stored.protocol)
  const { rate, clients = mutant?.scenario?.clients, chaos } = stored
  const scenario = asEarlierRun({
    ...withCurrentNames(stored),
    ...(dependsOnNonceInText(stored) && { nonceInText: true }),
    ...(rate !== undefined && clients === undefined && { clients: earlierClients }),
    ...(chaos &&
      protocol.channels === 'reliable' &&
      !markers.followsChannels && { chaosDuplicates: true }),
    ...(hasExactClocksByDefault(protocol) && !markers.followsClocks && { inexactClocks: true }),
  })
  const goals = goalsOf(protocol).map(({ property }) => property)
  const hasSpecification = hasOwnCommands(protocol) || goals.length > 0
  if (markers.followsSpecification || !hasSpecification) return scenario
  const earlier = {
    ...scenario,
    ...(planOf(scenario).workload === 'commands' && { workload: 'none' }),
  }
  if (goals.length === 0 || scenario.properties?.length) return earlier
  const properties = propertiesKnown(planOf(earlier)).filter((name) => !goals.includes(name))
  return { ...earlier, properties }
}
