import { goalsOf } from '../../checkers/specification/goals.ts'
import { hasOwnCommands } from '../../checkers/specification/own-commands.ts'
import { chainStateOf } from '../../model/chain-state.ts'
import { variantNamed } from '../../protocols/catalogue.ts'
import { hasExactClocksByDefault } from '../../system-model/default-clocks.ts'
import { planOf } from '../plan/plan-of.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { hasSeparateNonce, mayHaveNonceInText } from '../scenario/submit-command.ts'
import { propertiesKnown } from '../verdict/properties.ts'

/** Whether the runs of a protocol differ from those of version 0.5, which sent no own commands and waited for no goal. */
export function hasSpecification(name: string): boolean {
  const { protocol } = variantNamed(name)
  return hasOwnCommands(protocol) || goalsOf(protocol).length > 0
}

/** Whether chaos draws other faults than up to version 0.6, where it also duplicated messages on reliable channels. */
export function hasReliableChaos({ protocol, chaos }: Scenario): boolean {
  return chaos === true && variantNamed(protocol).protocol.channels === 'reliable'
}

/** Whether the protocol has exact clocks only because it is synchronous. Earlier releases gave it clock errors. */
export function hasDefaultExactClocks({ protocol }: Scenario): boolean {
  return hasExactClocksByDefault(variantNamed(protocol).protocol)
}

/**
 * Whether a scenario file keeps a violation of such a protocol. If it does not state its clocks, an earlier release wrote
 * it, and it may end at an event that only a drifting clock reaches in time.
 */
export function keepsViolationWithDefaultClocks(scenario: Scenario): boolean {
  return scenario.expect?.verdict === 'violated' && hasDefaultExactClocks(scenario)
}

/** Whether the run may differ from that of version 0.8, which took a final ` #N` of a transaction as its nonce. */
export function dependsOnNonceInText({ protocol, requests = [], workload }: Scenario): boolean {
  const state = chainStateOf(variantNamed(protocol).protocol)
  if (!state) return false
  return requests.some(mayHaveNonceInText) || (!!state.drawTransaction && workload !== 'none')
}

/** States `nonceInText` if the scenario depends on it and lacks it. */
export function withNonceInText(scenario: Scenario, nonceInText: boolean): Scenario {
  const isNeeded = scenario.nonceInText === undefined && dependsOnNonceInText(scenario)
  return isNeeded ? { ...scenario, nonceInText } : scenario
}

/**
 * The scenario that a file means. Its protocol must be loaded. Only shrinking writes scenario files. It has always stated
 * the violation and these four settings, and since version 0.9 it states `nonceInText` too.
 */
export function withNoncesOfFile(scenario: Scenario): Scenario {
  const { expect, nodes, seed, network, workload, requests = [] } = scenario
  const isShrunk =
    expect?.verdict === 'violated' &&
    [nodes, seed, network, workload].every((one) => one !== undefined)
  return isShrunk && !requests.some(hasSeparateNonce) ? withNonceInText(scenario, true) : scenario
}

/** Up to version 0.5, a rate did not change the number of clients. */
const earlierClients = 5

/** Whether the number of clients follows from the rate. A planted bug may give its own number. */
function hasClientsOfRate({ protocol, rate, clients }: Scenario): boolean {
  const ofBug = variantNamed(protocol).mutant?.scenario as Partial<Scenario> | undefined
  return rate !== undefined && (clients ?? ofBug?.clients) === undefined
}

/** The scenario for a trace file. It states the clients that its rate took, so that every version repeats the run. */
export function scenarioToRecord(scenario: Scenario): Scenario {
  return hasClientsOfRate(scenario) ? { ...scenario, clients: planOf(scenario).clients } : scenario
}

/** The scenario that repeats a recorded run. Its protocol must be loaded. */
export function scenarioAsRecorded({
  scenario: stored,
  followsSpecification,
  followsChannels,
  followsClocks,
  separatesNonces,
}: {
  readonly scenario: Scenario
  readonly followsSpecification?: boolean
  readonly followsChannels?: boolean
  readonly followsClocks?: boolean
  readonly separatesNonces?: boolean
}): Scenario {
  const scenario = {
    ...(separatesNonces ? stored : withNonceInText(stored, true)),
    ...(hasClientsOfRate(stored) && { clients: earlierClients }),
    ...(hasReliableChaos(stored) && !followsChannels && { chaosDuplicates: true }),
    ...(hasDefaultExactClocks(stored) && !followsClocks && { inexactClocks: true }),
  }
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
