import type { Micros } from '@quorate/protocol-api'
import { checkPageSettings, momentOf } from '../address-settings.ts'
import { fragmentOf, type SettingText, settingsOf } from '../setting-texts.ts'
import { exactText } from '../ui/time-text.ts'

/** The contents of an address: a scenario, and the cursor position. */
export interface PageAddress {
  readonly settings: readonly SettingText[]
  readonly atMicros?: Micros | undefined
}

/** @throws RangeError if the address has an invalid escape or moment, or a setting without effect */
export function readAddress(fragment: string): PageAddress {
  const all = settingsOf(fragment)
  checkPageSettings(all)
  return { settings: all.filter(([name]) => name !== 'at'), atMicros: momentOf(all) }
}

export function writeAddress({ settings, atMicros }: PageAddress): string {
  const at: readonly SettingText[] = atMicros === undefined ? [] : [['at', exactText(atMicros)]]
  return `#${fragmentOf([...settings, ...at])}`
}

/** Whether the lab is embedded in another page. */
export const isEmbedded = new URLSearchParams(location.search).get('embed') === '1'

/** Writes a changed scenario to the URL. An embedded lab adds no entries to its host's history. */
export function rememberAddress(address: PageAddress): void {
  history[isEmbedded ? 'replaceState' : 'pushState'](null, '', writeAddress(address))
}
