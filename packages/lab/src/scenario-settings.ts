import { nameOf, type SettingField, settingFields, settingTexts } from '@quorate/jobs/settings'
import type { Scenario } from '@quorate/simulator/experiments'
import { fragmentOf, type SettingText, textOf, withSetting, withVersion } from './setting-texts.ts'

/** The settings of a scenario that have a flag on the command line. */
function settingsIn(scenario: Partial<Scenario>): SettingText[] {
  return settingFields.flatMap((field) => {
    const name = nameOf(field)
    const value = scenario[field]
    if (name === undefined || value === undefined || value === false) return []
    return settingTexts(field, value).map((text): SettingText => [name, text])
  })
}

/** The fragment of a link that means what the flags of this scenario mean. */
export function linkOf(scenario: Scenario): string {
  return `#${fragmentOf(withVersion(settingsIn(scenario)))}`
}

/**
 * Settings that reproduce this scenario exactly. `exact` stops chaos from drawing more settings, and its
 * value holds, as JSON, the fields that no flag can express.
 * @param scenario of the current version
 */
export function exactSettings(scenario: Scenario): readonly SettingText[] {
  const { steps, interventions = [], byzantine, faults, chaos, inexactClocks } = scenario
  const unsaid = {
    ...(steps && { steps }),
    ...(inexactClocks && { inexactClocks }),
    ...(interventions.some((one) => typeof one !== 'string') && { interventions }),
    // An empty list overrides what chaos draws, or what a planted bug brings.
    ...(byzantine?.length === 0 && { byzantine }),
    ...(faults?.length === 0 && { faults }),
    ...Object.fromEntries(Object.entries(scenario).filter(([, value]) => value === false)),
  }
  const said = settingsIn('interventions' in unsaid ? { ...scenario, interventions: [] } : scenario)
  const text = Object.keys(unsaid).length > 0 ? JSON.stringify(unsaid) : ''
  return withVersion(text || chaos ? [...said, ['exact', text]] : said)
}

/**
 * The settings of a run as a link should state them. A release may draw other settings from a seed, so `drawn` holds
 * all that the settings of a chaos run leave out.
 * @param scenario the scenario that these settings gave
 */
export function withStatedDraws(
  settings: readonly SettingText[],
  scenario: Scenario,
): readonly SettingText[] {
  const named = withSetting(settings, 'protocol', scenario.protocol)
  if (textOf(settings, 'chaos') === undefined || !scenario.chaos) return named
  const isDrawn = (field: SettingField) => {
    const name = nameOf(field)
    if (['protocol', 'seed', 'parameters'].includes(field)) return true
    return name !== undefined && field !== 'interventions' && textOf(settings, name) === undefined
  }
  const drawn = settingFields.filter(isDrawn).map((field) => [field, scenario[field]])
  return withSetting(withVersion(named), 'drawn', JSON.stringify(Object.fromEntries(drawn)))
}
