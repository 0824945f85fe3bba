import { HistoryError } from '@quorate/properties/history'
import { type Datum, datumText } from './datum.ts'
import type { KeyedOperation } from './keyed-operations.ts'
import type { Action } from './object-functions.ts'
import type { Field } from './recorded-event.ts'
import { type IgnoredFields, isZero, refuseField } from './struct-reader.ts'

/**
 * Rejects an operation that lacks a required value or has an impossible result, because it would be misread.
 * @throws HistoryError that says what is missing or wrong
 */
export function checkAnswer(
  operation: KeyedOperation,
  action: Action,
  ignored: IgnoredFields,
): void {
  const { f, hasValue, callLine, outcome } = operation.recorded
  const writes = action === 'write' || action === 'append'
  if (writes && !hasValue && outcome !== 'fail') {
    throw new HistoryError(`line ${callLine}: the ${f} has no value; nil is a value too`)
  }
  const unread = unreadField(operation, action)
  if (unread !== undefined) {
    const line = unread[0] === 'result' ? operation.recorded.returnLine : callLine
    refuseField(`line ${line}: the ${f}`, unread, ignored)
  }
  if (outcome !== 'ok') return
  if (action === 'read') checkFound(operation)
  if (writes) checkWritten(operation)
  if (action === 'cas') checkSwapped(operation)
}

/**
 * A value or a result that the action has no use for. It may be a key, a condition, an error code, or
 * the value that a write replaced.
 */
function unreadField(
  { recorded, key, value, result }: KeyedOperation,
  action: Action,
): Field | undefined {
  const { outcome, resultIn, callLine, returnLine } = recorded
  if (action === 'delete' && !isZero(value) && value !== key) return ['value', value]
  if (outcome !== 'ok' || action === 'cas') return undefined
  if (action === 'read') {
    const mayMatter = key === undefined || (resultIn === 'answer' && callLine === returnLine)
    const isUnread = mayMatter && !isZero(value) && datumText(value) !== datumText(result)
    return isUnread ? ['value', value] : undefined
  }
  if (resultIn === 'value' && action !== 'delete') return undefined
  return isSuccess(result) || datumText(result) === datumText(value)
    ? undefined
    : ['result', result]
}

function checkFound({ recorded: { f, returnLine, resultIn } }: KeyedOperation): void {
  if (resultIn !== undefined) return
  throw new HistoryError(
    `line ${returnLine}: the ${f} is ok and has no value that it found; nil is a value too`,
  )
}

/** A write that ends with a value must end with the one that it began with. */
function checkWritten({ recorded, value, result }: KeyedOperation): void {
  const { f, resultIn, returnLine } = recorded
  if (resultIn !== 'value' || isSuccess(result) || datumText(result) === datumText(value)) return
  throw new HistoryError(
    `line ${returnLine}: the ${f} of ${datumText(value)} ends with the value ${datumText(result)}; expected the same, or nil`,
  )
}

function checkSwapped({ recorded, value, result }: KeyedOperation): void {
  if (result === false || isSuccess(result) || datumText(result) === datumText(value)) return
  throw new HistoryError(
    `line ${recorded.returnLine}: the ${recorded.f} of ${datumText(value)} is answered ${datumText(result)}; expected the same, true, false or nil`,
  )
}

/** Whether a result is only an acknowledgement: nil, `true`, `"OK"` or an empty string. */
function isSuccess(answer: Datum): boolean {
  if (answer === null || answer === true) return true
  const text = typeof answer === 'object' && 'text' in answer ? answer.text : answer
  return typeof text === 'string' && /^(?:ok)?$/i.test(text)
}
