import { percentText } from '@quorate/primitives/quantity'
import { userProtocolNamed } from '@quorate/protocols/define-protocol/registry'
import { type Setting, type SettingField, settings } from './settings.ts'

/**
 * Parses a setting from the text of a flag or a URL parameter.
 * @param earlier its previous value, since lists and parameters are given one item at a time
 * @param label the setting's name in error messages: `--nodes`, `nodes`
 * @throws RangeError with a one-line message that says how to fix the input
 */
export function settingFrom(
  field: SettingField,
  text: string,
  label: string,
  earlier?: unknown,
): unknown {
  const setting: Setting = settings[field]
  switch (setting.kind) {
    case 'note':
    case 'regions':
      return text
    case 'text':
    case 'choice':
      return plainWord(text)
    case 'protocol':
      return plainName(text)
    case 'whole':
      return wholeNumberIn(text, label, setting.least, setting.most)
    case 'decimal':
      return decimalIn(text, label, setting.least, setting.most)
    case 'switch':
      if (text === '' || text === 'true') return true
      if (text === 'false') return false
      throw new RangeError(`${label} is '${text}': write ${label} alone, or =true or =false`)
    case 'texts':
      return [
        ...((earlier as readonly string[] | undefined) ?? []),
        setting.verbatim ? text : plainWord(text),
      ]
    case 'shares':
      return sharesIn(text, label)
    case 'parameters':
      return { ...(earlier as object | undefined), ...parameterIn(text, label) }
    case 'network':
      return text.startsWith('{') ? networkIn(text, label) : plainName(text)
    case 'data':
      throw new RangeError(`${label} can only be set in a scenario file`)
  }
}

/** Formats a setting as the texts that `settingFrom` parses. */
export function settingTexts(field: SettingField, value: unknown): readonly string[] {
  const setting: Setting = settings[field]
  switch (setting.kind) {
    case 'text':
    case 'note':
    case 'protocol':
    case 'choice':
    case 'whole':
    case 'decimal':
      return [String(value)]
    case 'switch':
      return [value ? '' : 'false']
    case 'texts':
      return value as readonly string[]
    case 'shares':
      return [(value as readonly number[]).join(',')]
    case 'parameters':
      return pairTexts(value as object)
    case 'regions':
      return [typeof value === 'string' ? value : pairTexts(value as object).join(',')]
    case 'network':
    case 'data':
      return [typeof value === 'string' ? value : JSON.stringify(value)]
  }
}

function pairTexts(numbers: object): string[] {
  return Object.entries(numbers).map(([name, number]) => `${name}=${number}`)
}

/** Normalizes a word: lower case, no full-width forms, and no whitespace. */
export function plainWord(text: string): string {
  return text
    .normalize('NFKC')
    .replace(/[\p{Zs}\t\u200b\ufeff]/gu, '')
    .toLowerCase()
}

/** Normalizes the name of a protocol or network. File names and user protocols keep their case. */
export function plainName(text: string): string {
  const name = text.trim()
  const isOwn = /[./\\]/.test(name) || userProtocolNamed(name.split('+')[0] as string) !== undefined
  return isOwn ? name : plainWord(text)
}

/** Whether a setting may be given several times: each time adds something. */
export function isRepeatable(field: SettingField): boolean {
  const { kind } = settings[field]
  return kind === 'texts' || kind === 'parameters'
}

/**
 * Parses an integer.
 * @throws RangeError that states the allowed range
 */
export function wholeNumberIn(text: string, label: string, least: number, most?: number): number {
  const value = Number(text)
  const possible = value >= least && value <= (most ?? Number.MAX_SAFE_INTEGER)
  if (/^\d+$/.test(text) && possible) return value
  const range = most === undefined ? `, ${least} or more` : ` from ${least} to ${most}`
  throw new RangeError(`${label} is '${text}': it must be a whole number${range}`)
}

function decimalIn(text: string, label: string, least: number, most: number): number {
  const isPercentage = most === 1 && text.endsWith('%')
  const number = isPercentage ? text.slice(0, -1) : text
  const value = Number(number) / (isPercentage ? 100 : 1)
  if (isDecimal(number) && value >= least && value <= most) return value
  const percentages = most === 1 ? `, or a percentage from ${percentText(least)} to 100%` : ''
  throw new RangeError(
    `${label} is '${text}': it must be a number from ${least} to ${most}${percentages}`,
  )
}

/** Parses a finite number with a decimal point. */
export function isDecimal(text: string): boolean {
  return /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i.test(text) && Number.isFinite(Number(text))
}

function sharesIn(text: string, label: string): number[] {
  return text.split(',').map((share) => {
    if (!isDecimal(share) || Number(share) < 0)
      throw new RangeError(`${label} '${text}': write one number for each node, such as 3,1,1`)
    return Number(share)
  })
}

function parameterIn(text: string, label: string): { [name: string]: number } {
  const [name = '', value = '', ...more] = text.split('=')
  if (name === '' || !isDecimal(value) || more.length > 0)
    throw new RangeError(`${label} '${text}': expected a value like heartbeatMs=50, without a unit`)
  return Object.fromEntries([[name, Number(value)]])
}

function networkIn(text: string, label: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    throw new RangeError(`${label}: what begins with { must be a network in JSON`)
  }
}
