import {
  type Scenario,
  ScenarioError,
  scenarioFrom,
  withDrawnSettings,
} from '@quorate/core/experiments'
import {
  didYouMean,
  fieldNamed,
  isRepeatable,
  nameOf,
  type SettingField,
  settingFields,
  settingFrom,
} from '@quorate/core/settings'
import { type Setting, textOf } from './setting-texts.ts'

export { fragmentOf, type Setting, settingsOf } from './setting-texts.ts'

/**
 * Converts settings to a scenario. As on the command line, a chaos run draws the missing settings from its
 * seed, unless `exact` is given.
 * @throws ScenarioError if a setting is invalid
 */
export function scenarioOf(settings: readonly Setting[]): Scenario {
  const scenario: { [field: string]: unknown } = {}
  for (const [name, text] of settings) {
    if (name === 'exact') continue
    const field = fieldNamed(name)
    if (!field) {
      const known = settingFields.flatMap((one) => nameOf(one) ?? [])
      const near = didYouMean(name, known)
      throw new ScenarioError(`there is no setting '${name}': there are ${known.join(', ')}${near}`)
    }
    if (scenario[field] !== undefined && !isRepeatable(field))
      throw new ScenarioError(`${name} is given twice: give it once`)
    scenario[field] = read(field, text, name, scenario[field])
  }
  const exact = textOf(settings, 'exact')
  if (exact === undefined) {
    const given = scenarioFrom(scenario)
    return given.chaos ? withDrawnSettings(given) : given
  }
  for (const [field, value] of Object.entries(unsaidIn(exact))) {
    const given = scenario[field]
    scenario[field] = Array.isArray(value) ? value.concat(given ?? []) : (given ?? value)
  }
  return scenarioFrom(scenario)
}

/** Parses the scenario fields that no flag can express: see `exactSettings`. */
function unsaidIn(text: string): object {
  try {
    const fields: unknown = JSON.parse(text || '{}')
    if (typeof fields === 'object' && fields !== null && !Array.isArray(fields)) return fields
  } catch {
    // Refused below, like JSON that is not an object.
  }
  throw new ScenarioError('exact: write it alone, or with a part of a scenario in JSON')
}

function read(field: SettingField, text: string, name: string, earlier: unknown): unknown {
  try {
    return settingFrom(field, text, name, earlier)
  } catch (error) {
    throw error instanceof RangeError ? new ScenarioError(error.message) : error
  }
}
