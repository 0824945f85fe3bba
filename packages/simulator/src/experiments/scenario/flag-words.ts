import { settingTexts } from '@quorate/jobs/settings/setting-text'
import { nameOf, settingFields } from '@quorate/jobs/settings/settings'
import { shellWord } from '@quorate/primitives/shell-word'
import { sourceOf } from './network-source.ts'
import type { Scenario } from './scenario.ts'

/** Formats settings as flags. A setting that is off needs no flag. */
export function flagWords(scenario: Partial<Scenario>): string[] {
  return settingFields.flatMap((field) => {
    const name = nameOf(field)
    const value = scenario[field]
    if (name === undefined || field === 'protocol' || value === undefined || value === false)
      return []
    if (value === true) return [`--${name}`]
    const texts = [sourceOf(value) ?? settingTexts(field, value)].flat()
    return texts.map((text) => `--${name} ${shellWord(text)}`)
  })
}

/** Whether a setting switches something on. */
export function isGiven(value: unknown): boolean {
  return Array.isArray(value) ? value.length > 0 : value !== undefined && value !== false
}
