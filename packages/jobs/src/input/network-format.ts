import { UsageError } from '@quorate/primitives/usage-error'
import { dataIn } from './data-text.ts'

const networkKey = /\b(?:regions|roundTripMs|oneWayLatencyMs|data)\s{0,20}["']?\s{0,20}:/i

/** Whether a network file is a table rather than YAML or JSON, judging by its name or else by its content. */
export function isTable(path: string, text: string): boolean {
  if (/\.(csv|tsv|tab)$/i.test(path)) return true
  if (/\.(ya?ml|json)$/i.test(path)) return false
  if (/^\s*[{[]\s*(?:["'[\]{}\d]|$)/.test(text)) return false
  if (!networkKey.test(text)) return true
  try {
    const data = dataIn(text)
    return !Object.entries(typeof data === 'object' ? (data ?? {}) : {}).some(
      ([key, value]) => networkKey.test(`${key}:`) && typeof value === 'object' && value !== null,
    )
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    // The prose around a table may say "Regions:" too, but only a broken description has these keys.
    return !/\b(?:roundTripMs|oneWayLatencyMs)["']? ?:/.test(text)
  }
}
