import { isDecimal, plainName, plainWord, settingFrom } from './setting-text.ts'
import { nameOf, type Setting, type SettingField, settingFields, settings } from './settings.ts'

const yes = ['true', 'yes', 'on']
const no = ['false', 'no', 'off']

/**
 * Normalizes a hand-written scenario, which may have `Network: LAN`, `nodes: "7"`, or a single fault instead
 * of a list. Anything ambiguous is left as it is, for validation to reject.
 * @throws RangeError for a setting that appears twice, or lacks a required value
 */
export function normalizeSettings(data: unknown): unknown {
  if (typeof data !== 'object' || data === null || Array.isArray(data)) return data
  const meant = new Map<string, unknown>()
  for (const [key, value] of Object.entries(data)) {
    const field = normalizeField(key)
    const name = field ?? key
    if (meant.has(name))
      throw new RangeError(`'${key}' appears twice, also as '${name}': give it once`)
    const content = field === undefined ? value : normalizeValue(field, joinedList(field, value))
    // An empty setting is dropped.
    if (content !== null) meant.set(name, content)
  }
  return Object.fromEntries(meant)
}

/** A setting may be given by its own name or by that of its flag. */
function normalizeField(key: string): SettingField | undefined {
  const plain = letters(key)
  return settingFields.find(
    (field) => letters(field) === plain || letters(nameOf(field) ?? '') === plain,
  )
}

/** A key without its case, hyphens and underscores. */
export function letters(name: string): string {
  return plainWord(name).replace(/[-_]/g, '')
}

/** The kinds of random fault may be a list, as in a system's `faults`. A scenario has them as the text of their flag. */
export function joinedList(field: SettingField, value: unknown): unknown {
  const isList = Array.isArray(value) && value.every((item) => typeof item === 'string')
  return field === 'randomFaults' && isList ? value.join() : value
}

function normalizeValue(field: SettingField, value: unknown): unknown {
  const setting: Setting = settings[field]
  if (value === null) {
    if (setting.kind === 'switch') throw new RangeError(`'${field}' is empty: write true or false`)
    return null
  }
  switch (setting.kind) {
    case 'note':
      return isPlain(value) ? String(value) : value
    case 'text':
    case 'choice':
      return isPlain(value) ? plainWord(String(value)) : value
    case 'protocol':
    case 'network':
      return typeof value === 'string' ? plainName(value) : value
    case 'whole':
      return normalizeNumber(value)
    case 'decimal':
      return typeof value === 'string' && plainWord(value).endsWith('%')
        ? settingFrom(field, plainWord(value), field)
        : normalizeNumber(value)
    case 'switch':
      return normalizeBoolean(value)
    case 'texts':
      return setting.verbatim ? [value].flat() : [value].flat().map(normalizeText)
    case 'shares':
      return typeof value === 'string'
        ? settingFrom(field, value, field)
        : [value].flat().map(normalizeNumber)
    case 'parameters':
    case 'regions':
      return normalizeParameters(value)
    case 'data':
      return value
  }
}

function isPlain(value: unknown): value is string | number | boolean {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean'
}

export function normalizeNumber(value: unknown): unknown {
  if (typeof value !== 'string') return value
  const text = plainWord(value)
  return isDecimal(text) ? Number(text) : value
}

function normalizeBoolean(value: unknown): unknown {
  const word = plainWord(String(value))
  if (yes.includes(word)) return true
  return no.includes(word) ? false : value
}

/** YAML parses `- crash: leader@5s` as a key with a value, because of the extra space. */
function normalizeText(value: unknown): unknown {
  if (typeof value === 'string') return plainWord(value)
  if (typeof value !== 'object' || value === null) return value
  const [[key, rest] = [], ...more] = Object.entries(value)
  return typeof rest === 'string' && more.length === 0 ? plainWord(`${key}:${rest}`) : value
}

export function normalizeParameters(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value
  const pairs = Object.entries(value).filter(([, number]) => number !== null)
  return Object.fromEntries(pairs.map(([name, number]) => [name.trim(), normalizeNumber(number)]))
}
