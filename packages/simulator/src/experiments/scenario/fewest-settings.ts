import { nameOf, settingFields } from '@quorate/jobs/settings/settings'
import { withDrawnSettings } from './drawn-settings.ts'
import { fingerprint } from './fingerprint.ts'
import { flagWords, isGiven } from './flag-words.ts'
import type { Scenario } from './scenario.ts'

/**
 * The fewest settings of a chaos run to give as flags so that the command draws the same values for the rest. Undefined if
 * no choice of flags achieves that.
 */
export function fewestSettings(scenario: Scenario): Scenario | undefined {
  const wanted = fingerprint(givenByFlags(scenario))
  const shortest = [[], ...decisive.map((field) => [field]), decisive]
    .map((given) => withoutDrawn(scenario, given))
    .sort((left, right) => flagWords(left).length - flagWords(right).length)
  return [...shortest, scenario].find(
    (said) => fingerprint(givenByFlags(withDrawnSettings(givenByFlags(said)))) === wanted,
  )
}

/** The other drawn settings depend on these two. */
const decisive = ['nodes', 'network'] as const

/** Removes from a chaos scenario the settings that its seed would draw anyway. */
function withoutDrawn(scenario: Scenario, given: readonly (typeof decisive)[number][]): Scenario {
  const { protocol, seed = 1, regions, randomFaults } = scenario
  // Regions are never drawn, and they belong to their network.
  const fields = regions === undefined ? given : ([...given, 'network', 'regions'] as const)
  const fixed = Object.fromEntries(fields.map((field) => [field, scenario[field]]))
  const least = { ...fixed, protocol, seed, chaos: true, ...(randomFaults && { randomFaults }) }
  const drawn = withDrawnSettings(least)
  const parameters = differing(scenario.parameters ?? {}, drawn.parameters ?? {})
  return { ...differing(scenario, drawn), ...least, parameters }
}

/** The fields whose value differs from that in `defaults`, or that are missing there. */
function differing<Fields extends object>(fields: Fields, defaults: object): Fields {
  const values = new Map(Object.entries(defaults))
  const isOther = ([name, value]: [string, unknown]) =>
    fingerprint([value]) !== fingerprint([values.get(name)])
  return Object.fromEntries(Object.entries(fields).filter(isOther)) as Fields
}

function givenByFlags(scenario: Scenario): Scenario {
  const fields = settingFields.filter((field) => nameOf(field) && isGiven(scenario[field]))
  const said = Object.fromEntries(fields.map((field) => [field, scenario[field]]))
  return { parameters: {}, ...said } as unknown as Scenario
}
