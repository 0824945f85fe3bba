import { withoutPauses } from '@quorate/state-machines/pieces'
import type { Report } from '../events.ts'
import { decodeValue } from '../values/decode.ts'
import { type StateSummary, summarizing } from '../values/hash.ts'
import type { Version } from './versions.ts'

/** The limit that the manual states. Beyond it, commands may time out while the state is saved. */
const maxStateMegabytes = 50
const warningStateMegabytes = 40

/** Warns if the state is not plain data, or is close to its size limit. */
export function warnAboutState({ notPlain, sizeBytes }: StateSummary, report: Report): void {
  if (notPlain !== undefined) {
    const message = `${notPlain}. Until a command removes it, the log grows, and replicas compare only the rest of the state`
    report({ kind: 'machine', level: 'warning', message })
  }
  // The size is rounded down to 10 MB, because a repeated warning is suppressed only if its text is the same.
  const megabytes = 10 * Math.floor(sizeBytes / 10e6)
  if (megabytes >= warningStateMegabytes) {
    const message = `the machine's state has more than ${megabytes} MB, and its limit is ${maxStateMegabytes} MB. Commands wait while it is saved or hashed, and may time out: remove what is no longer needed, or move large data to the key-value store`
    report({ kind: 'space', level: 'warning', message })
  }
}

/** A warning for each field of the state that holds NaN, unless the machine shows that it expects NaN there. */
export function notANumberWarnings(
  { notANumber }: StateSummary,
  version: Version,
): Map<string, string> {
  if (notANumber === undefined || version.hints.expectsNotANumber) return new Map()
  const initial = withoutPauses(summarizing(decodeValue(version.initialState) as object))
  const unexpected = [...notANumber].filter(([field]) => !initial.notANumber?.has(field))
  return new Map(
    unexpected.map(([field, path]) => [
      field,
      `${path} is NaN. Unless that is intended, look for a command or a migration that computes with a property or an argument that is missing or misspelt`,
    ]),
  )
}
