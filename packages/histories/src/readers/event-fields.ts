import { errorMeaning } from './error-codes.ts'
import { fieldNames, isEventTime, isMetadata, plainName } from './field-names.ts'
import type { EventType, Field } from './recorded-event.ts'
import { timeInText } from './time-text.ts'

/**
 * Classifies the fields of an event that its reader has not interpreted. Metadata is dropped. So is the error
 * of a `fail` or an `info`, because the type already says what happened.
 */
export function eventFields(
  others: readonly Field[],
  type: EventType,
): { readonly hasError: boolean; readonly fields: readonly Field[] } {
  const fields = others.filter((field) =>
    isErrorField(field)
      ? (type === 'ok' || type === 'invoke') && isError(field)
      : !isMetadata(field[0]),
  )
  return { hasError: others.some(isError), fields }
}

/** The timestamp among the fields of an event, whatever its name. */
export function eventTime(fields: readonly Field[]): number | bigint | undefined {
  const time = fields.find(([name, value]) => value !== null && isEventTime(name))?.[1]
  if (typeof time === 'string') return timeInText(time)
  return typeof time === 'number' || typeof time === 'bigint' ? time : undefined
}

export function isErrorField([name]: Field): boolean {
  return (fieldNames.error as readonly string[]).includes(plainName(name))
}

function isError(field: Field): boolean {
  return isErrorField(field) && errorMeaning(field[1]) !== 'none'
}
