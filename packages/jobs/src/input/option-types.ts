import type { JsonShape } from '@quorate/primitives/json-shape'
import { type SettingField, settingFrom, settingTexts, wholeNumberIn } from '../settings/index.ts'

/** The values of an option: which are valid, and how its flag writes them. */
export interface OptionType<Value> {
  /** The values that a program or a file may give. */
  readonly shape: JsonShape
  /**
   * Parses the argument of a flag.
   * @param flag its name, for error messages
   * @param earlier the value so far, if the flag is repeated
   * @throws RangeError with a one-line message that says how to fix the input
   */
  parse?(text: string, flag: string, earlier?: Value): Value
  /** The arguments that give this value, one for each use of the flag (default: the value as a text). */
  format?(value: Value): readonly string[]
  /**
   * What is compared if an option and its alias are both given, since `1m` and `60s` are the same (default: the value
   * as a text).
   * @throws RangeError for an invalid value
   */
  meaning?(value: Value, name: string): string | number
  /** The only arguments that the flag takes. Its help lists them. */
  readonly choices?: readonly string[]
}

/** An option whose flag has no argument. */
export const onOrOff: OptionType<boolean> = { shape: { type: 'boolean' } }

export const text: OptionType<string> = { shape: { type: 'string' } }

/** A list whose flag is repeated for each item. */
export const repeatedText: OptionType<readonly string[]> = {
  shape: { type: 'array', items: text.shape },
  parse: (item, _flag, earlier = []) => [...earlier, item],
  format: (items) => items,
}

/** A list whose flag separates the items with commas. */
export const commaSeparated: OptionType<readonly string[]> = {
  shape: repeatedText.shape,
  parse: splitAtCommas,
  format: joinWithCommas,
}

export function splitAtCommas(list: string): string[] {
  return list.split(',').map((item) => item.trim())
}

/** An empty list needs no flag. */
export function joinWithCommas(items: readonly (string | number)[]): string[] {
  return items.length === 0 ? [] : [items.join(',')]
}

export function oneOf<Choice extends string>(choices: readonly Choice[]): OptionType<Choice> {
  return { shape: { enum: choices }, choices }
}

/** A text that the job parses and checks by itself. A program may also give the other types of this shape. */
export function parsedByJob<Text extends string = string>(shape = text.shape): OptionType<Text> {
  return { shape }
}

export function wholeNumber(minimum = 0, maximum?: number): OptionType<number> {
  return {
    shape: { type: 'integer', minimum, ...(maximum !== undefined && { maximum }) },
    parse: (digits, flag) => wholeNumberIn(digits, flag, minimum, maximum),
  }
}

export function decimal(minimum = 0, maximum?: number): OptionType<number> {
  return {
    shape: { type: 'number', minimum, ...(maximum !== undefined && { maximum }) },
    parse: (digits, flag) => parseDecimal(digits, flag, minimum, maximum),
  }
}

export function parseDecimal(
  digits: string,
  flag: string,
  minimum: number,
  maximum?: number,
): number {
  const value = Number(digits)
  const isInRange = value >= minimum && value <= (maximum ?? Number.MAX_VALUE)
  if (/^(\d+\.?\d*|\.\d+)$/.test(digits) && isInRange) return value
  const range = maximum === undefined ? `, ${minimum} or more` : ` from ${minimum} to ${maximum}`
  throw new RangeError(`${flag} is '${digits}': it must be a number${range}`)
}

/** An option whose flag is written like that of a scenario's setting. */
export function likeSetting<Value>(field: SettingField, shape: JsonShape): OptionType<Value> {
  return {
    shape,
    parse: (argument, flag, earlier) => settingFrom(field, argument, flag, earlier) as Value,
    format: (value) => settingTexts(field, value),
  }
}
