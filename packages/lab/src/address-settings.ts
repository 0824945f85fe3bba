import type { Micros } from '@quorate/protocol-api'
import { parseDuration } from '@quorate/protocol-api/text/units'
import { localFileSetting, recordingSetting } from './served-files.ts'
import { type SettingText, textOf } from './setting-texts.ts'

/** Each of these determines the whole screen, so it allows no other setting. */
const completeSettings = ['map', 'file', recordingSetting, localFileSetting]
/** The page reads these settings itself. All others belong to the scenario, and are validated with it. */
const pageSettings = [...completeSettings, 'at', 'compare', 'challenge', 'exact', 'drawn']

/** @throws RangeError for a setting that would have no effect */
export function checkPageSettings(settings: readonly SettingText[]): void {
  const names = settings.map(([name]) => name)
  const repeated = pageSettings.find((name) => names.indexOf(name) !== names.lastIndexOf(name))
  if (repeated !== undefined) throw new RangeError(`${repeated} is given twice: give it once`)
  const complete = completeSettings.find((name) => names.includes(name))
  const other = names.find((name) => name !== complete)
  if (complete !== undefined && other !== undefined)
    throw new RangeError(`${other} has no effect beside ${complete}: remove one of them`)
}

/**
 * Parses the `at` setting: a duration such as `400ms`, or a number of seconds.
 * @throws RangeError if it is neither
 */
export function momentOf(settings: readonly SettingText[]): Micros | undefined {
  const at = textOf(settings, 'at')
  if (at === undefined) return undefined
  const isSeconds = /^(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?s?$/.test(at)
  try {
    return parseDuration(isSeconds ? `${Number.parseFloat(at).toFixed(6)}s` : at)
  } catch (error) {
    throw new RangeError(`at: ${(error as Error).message}`)
  }
}
