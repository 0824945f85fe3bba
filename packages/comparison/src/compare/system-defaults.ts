import { UsageError } from '@quorate/primitives/usage-error'
import type { GivenSystem } from '@quorate/simulator/run/system-names'
import type { NamedSystem } from '../measurements/comparison.ts'
import type { ComparisonSettings } from '../measurements/comparison-settings.ts'

/**
 * A system with the defaults that its name sets, where the user has set nothing else.
 * @param given the settings, with protocols in place of the names of systems
 * @throws UsageError if the simulation would give a wrong result for the system
 */
export function namedSystem(system: GivenSystem, given: ComparisonSettings): NamedSystem {
  const { name, protocol, leaderPreference, maxRoundTripMs, whyNoWitnesses } = system
  if (whyNoWitnesses && given.witnesses !== undefined)
    throw new UsageError(`witnesses: there is no result for ${name}, because ${whyNoWitnesses}`)
  return {
    name,
    protocol,
    defaults: { parameters: timeoutsOf(system, given), ...readsOf(system, given) },
    ...(leaderPreference && { leaderPreference }),
    ...(maxRoundTripMs && { maxRoundTripMs }),
  }
}

/** Gives a system's protocol the defaults of that system, if there is one. */
export function withSystemDefaults<Settings extends ComparisonSettings>(
  settings: Settings,
  system: NamedSystem | undefined,
): Settings {
  if (system === undefined) return settings
  const { parameters, ...reads } = system.defaults
  const own = Object.entries(parameters).map(([key, value]) => [`${system.protocol}.${key}`, value])
  return {
    ...settings,
    ...reads,
    parameters: { ...settings.parameters, ...Object.fromEntries(own) },
  }
}

/** The system's timeouts that the user has not set. */
function timeoutsOf({ protocol, timeouts }: GivenSystem, { parameters = {} }: ComparisonSettings) {
  const givenValue = (name: string) => parameters[`${protocol}.${name}`] ?? parameters[name]
  // A default heartbeat interval could exceed the user's election timeout, so the other timeouts keep their proportion.
  const { electionTimeoutMs: defaultMs } = timeouts
  const factor = defaultMs ? (givenValue('electionTimeoutMs') ?? defaultMs) / defaultMs : 1
  return Object.fromEntries(
    Object.entries(timeouts)
      .filter(([name]) => givenValue(name) === undefined)
      .map(([name, timeoutMs]) => [name, Math.max(1, Math.round(factor * timeoutMs))]),
  )
}

/** The system's way to serve reads, if the load has reads and the user has chosen no other way. */
function readsOf(
  { name, protocol, leaseReads }: GivenSystem,
  { reads, readFrom, place, protocols }: ComparisonSettings,
): { readonly readFrom?: 'lease' } {
  const hasQuorumReads = leaseReads !== 'without alternative'
  if (readFrom === 'quorum' && !hasQuorumReads)
    throw new UsageError(
      `readFrom: ${name} has no quorum read, because its leader answers at once: leave --read-from out, or name ${protocol} instead`,
    )
  if (!leaseReads || !reads || readFrom !== undefined) return {}
  const otherwise = hasQuorumReads ? ', or add --read-from quorum' : ''
  if (place !== undefined)
    throw new UsageError(
      `reads: --place assumes that every request waits for a quorum, but the reads of ${name} do not: leave --reads out to place the nodes for writes${otherwise}`,
    )
  if (protocols.length > 1)
    throw new UsageError(
      `reads: ${name} has lease reads, but all protocols of a comparison must serve reads in the same way: name ${name} alone${otherwise}`,
    )
  return { readFrom: 'lease' }
}
