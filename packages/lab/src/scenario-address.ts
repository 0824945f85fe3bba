import {
  fieldNamed,
  isRepeatable,
  nameOf,
  settingFields,
  settingFrom,
} from '@quorate/jobs/settings'
import { didYouMean } from '@quorate/primitives/nearest-name'
import {
  type Scenario,
  ScenarioError,
  scenarioFrom,
  withDrawnSettings,
} from '@quorate/simulator/experiments'
import { withEarlierDraws } from '@quorate/simulator/experiments/scenario/drawn-settings'
import { within } from '@quorate/simulator/experiments/scenario/scenario'
import { asEarlierRun } from '@quorate/simulator/experiments/scenario/upgrade-scenario'
import { type SettingText, textOf } from './setting-texts.ts'

export { fragmentOf, type SettingText, settingsOf } from './setting-texts.ts'

/**
 * Converts settings to a scenario. As on the command line, a chaos run draws the missing settings from its
 * seed, unless `exact` is given. If `drawn` states what the seed drew, the run has those settings instead.
 * @throws ScenarioError if a setting is invalid
 */
export function scenarioOf(settings: readonly SettingText[]): Scenario {
  const scenario: { [field: string]: unknown } = {}
  for (const [name, text] of settings) {
    if (name === 'exact' || name === 'drawn') continue
    const field = name === 'version' ? name : fieldNamed(name)
    if (!field) {
      const known = settingFields.flatMap((one) => nameOf(one) ?? [])
      const near = didYouMean(name, known)
      throw new ScenarioError(`there is no setting '${name}': there are ${known.join(', ')}${near}`)
    }
    if (scenario[field] !== undefined && !isRepeatable(field))
      throw new ScenarioError(`${name} is given twice: give it once`)
    scenario[field] = within('', () => settingFrom(field, text, name, scenario[field]))
  }
  const exact = textOf(settings, 'exact')
  for (const [field, value] of Object.entries(fieldsIn('exact', exact))) {
    const given = scenario[field]
    scenario[field] = Array.isArray(value) ? value.concat(given ?? []) : (given ?? value)
  }
  const given = scenarioFrom(scenario)
  const drawn = textOf(settings, 'drawn')
  const stated = drawn && given.chaos ? scenarioFrom(fieldsIn('drawn', drawn)) : undefined
  // Somebody who edits the protocol or the seed in the address wants new draws.
  if (stated?.protocol === given.protocol && stated.seed === given.seed)
    return { ...stated, ...given, parameters: { ...stated.parameters, ...given.parameters } }
  if (given.version === undefined) return upgradeLink(given, exact !== undefined)
  return exact === undefined ? withDrawnSettings(given) : given
}

/** A link without a version is from 0.8 or earlier. If it has `chaos` or `exact`, it keeps its run. */
function upgradeLink(given: Scenario, isExact: boolean): Scenario {
  return within('', () => {
    if (isExact) return asEarlierRun(given)
    return given.chaos ? withEarlierDraws(given) : given
  })
}

/** Parses a setting whose value is a part of a scenario in JSON. */
function fieldsIn(name: string, text: string | undefined): object {
  try {
    const fields: unknown = JSON.parse(text || '{}')
    if (typeof fields === 'object' && fields !== null && !Array.isArray(fields)) return fields
  } catch {
    // Refused below, like JSON that is not an object.
  }
  throw new ScenarioError(`the link is damaged or cut short in its setting ${name}: copy all of it`)
}
