import { shortened } from '@quorate/primitives/shortened-text'
import { HistoryError } from '@quorate/properties/history'
import { type Datum, datumText } from './datum.ts'
import { type ErrorMeaning, errorMeaning } from './error-codes.ts'
import { fieldNames, plainName } from './field-names.ts'
import type { Field } from './recorded-event.ts'

/** The plain names of the fields that the user has declared to have no effect on the verdict. */
export type IgnoredFields = ReadonlySet<string>

export const customModelAdvice = 'write a custom model (--model FILE)'

/** Whether a value is the zero value of its type, which Go leaves in the fields that it does not use. */
export function isZero(value: Datum): boolean {
  return value === null || value === false || value === 0 || value === ''
}

/** Reads named fields and remembers which were read, so that no field is dropped unnoticed. */
export class StructReader {
  private readonly unread = new Map<string, Field>()
  private readonly location: string
  private readonly ignored: IgnoredFields

  /**
   * @param location starts the error messages: `line 3: the "Input"`
   * @throws HistoryError if two fields have the same plain name
   */
  constructor(fields: readonly Field[], location: string, ignored: IgnoredFields) {
    this.location = location
    this.ignored = ignored
    for (const field of fields) {
      const name = plainName(field[0])
      if (this.unread.has(name)) {
        throw new HistoryError(`${location} has the field ${JSON.stringify(field[0])} twice`)
      }
      this.unread.set(name, field)
    }
  }

  /** The first unread field that has one of these names. */
  peek(names: readonly string[]): Field | undefined {
    const name = names.find((one) => this.unread.has(one))
    return name === undefined ? undefined : this.unread.get(name)
  }

  take(names: readonly string[]): Datum | undefined {
    const field = this.peek(names)
    if (field !== undefined) this.unread.delete(plainName(field[0]))
    return field?.[1]
  }

  /** @throws HistoryError if the field is neither true nor false */
  takeFlag(names: readonly string[]): boolean | undefined {
    const field = this.peek(names)
    if (field === undefined) return undefined
    this.take(names)
    if (typeof field[1] === 'boolean') return field[1]
    this.refuse(field, 'expected true or false')
    return undefined
  }

  /** @throws HistoryError if the code is unknown */
  takeError(): ErrorMeaning | undefined {
    const field = this.peek(fieldNames.error)
    if (field === undefined) return undefined
    const meaning = errorMeaning(this.take(fieldNames.error))
    if (meaning !== undefined || this.ignored.has(plainName(field[0]))) return meaning
    throw new HistoryError(
      `${this.location} has the unknown error code ${shortText(field[1])} in the field ${JSON.stringify(field[0])}; record ErrMaybe if the operation may have taken effect, leave the operation out if it did not, or ${customModelAdvice}`,
    )
  }

  /** Marks the fields with these names as read if their values carry no information. */
  skip(names: readonly string[], isUninformative: (value: Datum) => boolean = isZero): void {
    for (const name of names) {
      const field = this.unread.get(name)
      if (field !== undefined && isUninformative(field[1])) this.unread.delete(name)
    }
  }

  /** @throws HistoryError at the first unread field that is neither harmless nor ignored */
  finish(isHarmless: (name: string) => boolean = () => false): void {
    for (const field of this.unread.values()) {
      if (!isHarmless(field[0])) this.refuse(field)
    }
  }

  /** @throws HistoryError unless the user has asked to ignore the field */
  refuse(field: Field, why?: string): void {
    refuseField(this.location, field, this.ignored, why)
  }
}

/**
 * @param location starts the message: `line 3: the write`
 * @throws HistoryError unless the user has asked to ignore the field
 */
export function refuseField(
  location: string,
  [name, value]: Field,
  ignored: IgnoredFields,
  why = 'the built-in models do not understand it',
): void {
  if (ignored.has(plainName(name))) return
  throw new HistoryError(
    `${location} has the field ${JSON.stringify(name)} (${shortText(value)}), which could change the verdict: ${why}; ${customModelAdvice}, or pass --ignore-field ${name} if it has no effect`,
  )
}

function shortText(value: Datum): string {
  const text = datumText(value)
  return shortened(text, 60)
}
