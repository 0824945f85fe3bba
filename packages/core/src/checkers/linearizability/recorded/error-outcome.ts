import type { ErrorMeaning } from './error-codes.ts'
import type { Action } from './function-names.ts'
import type { RecordedOperation } from './recorded-history.ts'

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
