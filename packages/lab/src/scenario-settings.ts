import type { Scenario } from '@quorate/core/experiments'
import { nameOf, settingFields, settingTexts } from '@quorate/core/settings'
import type { Setting } from './setting-texts.ts'

/** The settings of a scenario that have a flag on the command line. */
export function settingsIn(scenario: Partial<Scenario>): Setting[] {
  return settingFields.flatMap((field) => {
    const name = nameOf(field)
    const value = scenario[field]
    if (name === undefined || value === undefined || value === false) return []
    return settingTexts(field, value).map((text): Setting => [name, text])
  })
}

/**
 * Settings that reproduce this scenario exactly. `exact` stops chaos from drawing more settings, and its
 * value holds, as JSON, the fields that no flag can express.
 */
export function exactSettings(scenario: Scenario): Setting[] {
  const { steps, interventions = [], byzantine, faults, chaos } = scenario
  const unsaid = {
    ...(steps && { steps }),
    ...(interventions.some((one) => typeof one !== 'string') && { interventions }),
    // An empty list overrides what chaos draws, or what a planted bug brings.
    ...(byzantine?.length === 0 && { byzantine }),
    ...(faults?.length === 0 && { faults }),
    ...Object.fromEntries(Object.entries(scenario).filter(([, value]) => value === false)),
  }
  const said = settingsIn('interventions' in unsaid ? { ...scenario, interventions: [] } : scenario)
  if (Object.keys(unsaid).length > 0) return [...said, ['exact', JSON.stringify(unsaid)]]
  return chaos ? [...said, ['exact', '']] : said
}
