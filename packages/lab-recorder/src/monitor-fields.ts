import { toHex } from '@quorate/primitives/hex'
import { isMap, isPlainObject, isSet } from '@quorate/primitives/realms'
import type { Monitor } from '@quorate/protocol-api'
import type { View } from '@quorate/protocol-api/contract/schema/type'
import { isFields, valueWords } from '@quorate/reports/diagram/value-words'
import { FieldHistory, maxElements } from './field-history.ts'
import type { RecordedMonitor } from './field-recording.ts'
import { sizeText } from './value-text.ts'

const maxKeyLength = 60
/** A state may contain a cycle. */
const maxDepth = 8

/** Records the state of one monitor. A state has no schema, so its fields are those of the monitor's `initial`. */
export class MonitorFields {
  readonly #property: string
  readonly #fields: readonly { readonly name: string; readonly history: FieldHistory }[]

  constructor({ property, initial }: Pick<Monitor, 'property' | 'initial'>) {
    this.#property = property
    const isRecord = isPlainObject(initial)
    const names = isRecord ? Object.keys(initial ?? {}) : []
    this.#fields = (names.length > 0 ? names : ['']).map((name) => ({
      name,
      history: new FieldHistory(name, fieldView(initial ?? {}, name)),
    }))
  }

  get recorded(): RecordedMonitor {
    return { property: this.#property, fields: this.#fields.map(({ history }) => history.recorded) }
  }

  /** Starts a new window. */
  begin(state: unknown): void {
    for (const { name, history } of this.#fields) history.begin(fieldView(state, name))
  }

  /** @param state null or undefined if the state is not known after this step */
  observe(state: unknown, step: number): void {
    for (const { name, history } of this.#fields) history.observe(fieldView(state, name), step)
  }
}

function fieldView(state: unknown, name: string): View {
  if (state === undefined || state === null) return 'unknown'
  return plainView(name === '' ? state : (state as Record<string, unknown>)[name], maxDepth)
}

function plainView(value: unknown, depth: number): View {
  if (typeof value === 'number' || typeof value === 'boolean') return value
  if (typeof value === 'string' || typeof value === 'bigint') return String(value)
  if (typeof value !== 'object' || value === null) return null
  if (value instanceof Uint8Array) return toHex(value)
  if (depth === 0) return '…'
  const inner = (part: unknown) => plainView(part, depth - 1)
  if (Array.isArray(value) || isSet(value)) {
    const size = Array.isArray(value) ? value.length : value.size
    return size > maxElements ? sizeText(size) : [...value].map(inner)
  }
  const size = isMap(value) ? value.size : Object.keys(value).length
  if (size > maxElements) return sizeText(size)
  const entries = isMap(value) ? [...value] : Object.entries(value)
  return Object.fromEntries(entries.map(([key, part]) => [keyText(inner(key)), inner(part)]))
}

function keyText(key: View): string {
  return isFields(key) || Array.isArray(key) ? valueWords(key, maxKeyLength) : String(key)
}
