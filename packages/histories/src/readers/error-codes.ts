import type { Datum } from './datum.ts'
import { plainName } from './field-names.ts'
import type { Action } from './function-names.ts'
import type { RecordedOperation } from './recorded-history.ts'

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

/** The fields of an operation that its response determines. */
export type Answer = Partial<RecordedOperation>

/** Returns the outcome of an operation that returned this error code. */
export function errorOutcome(action: Action, error: Exclude<ErrorMeaning, 'none'>): Answer {
  if (error === 'indefinite') {
    return { outcome: 'info', return: undefined, result: null, resultIn: undefined }
  }
  if (error === 'noKey' && action === 'read') {
    return { outcome: 'ok', result: null, resultIn: 'answer' }
  }
  return { outcome: 'fail', hasError: true, result: null, resultIn: undefined, rejection: error }
}
