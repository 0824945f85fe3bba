import type { Datum } from './datum.ts'
import { plainName } from './field-names.ts'

/** The meaning of an error code. `indefinite`: it may or may not have taken effect. */
export type ErrorMeaning = 'none' | 'indefinite' | 'noKey' | 'wrongVersion'

const codes: readonly (readonly [ErrorMeaning, RegExp])[] = [
  ['none', /^(?:ok|success|none|nil|<nil>|noerror)$/],
  ['indefinite', /^(?:maybe|unknown|indeterminate|timed?out|(?:context)?deadlineexceeded)$/],
  ['noKey', /^(?:no(?:such)?key|(?:key)?notfound|keydoesnotexist)$/],
  ['wrongVersion', /^(?:(?:wrong|bad)?version|versionmismatch)$/],
]

/**
 * The meaning of an error code in any spelling: `ErrNoKey`, `NO_KEY`, `:not-found`. It is undefined
 * for all other codes. Even `ErrWrongLeader` is a definite failure in some systems and not in others.
 */
export function errorMeaning(error: Datum | undefined): ErrorMeaning | undefined {
  if (error === undefined || error === null || error === false || error === '') return 'none'
  const text = typeof error === 'object' && 'text' in error ? error.text : error
  if (typeof text !== 'string') return undefined
  const code = plainName(text).replace(/^err(?:or)?/, '')
  return codes.find(([, pattern]) => pattern.test(code))?.[0]
}
