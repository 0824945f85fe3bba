import { shortened } from '@quorate/primitives/shortened-text'
import type { Type } from './type.ts'
import { Writer } from './writer.ts'

/**
 * Checks that a value has the type that its schema declares. TypeScript does the same, but Node.js
 * runs a user's protocol without checking its types.
 * @param path what the value is, for the message
 * @throws RangeError that names the first wrong part: `message.term is -1, but its type is natural`
 */
export function checkMatches(type: Type<unknown>, value: unknown, path: string): void {
  const mismatch = mismatchOf(type, value)
  if (mismatch !== undefined) throw new RangeError(path + mismatch)
}

/** Any JavaScript value in a few words, for an error message. */
export function describeValue(value: unknown): string {
  if (typeof value === 'string') return `'${shortened(value, 20)}'`
  if (typeof value === 'function') return 'a function'
  if (typeof value === 'bigint') return `${value}n`
  if (typeof value !== 'object' || value === null) return String(value)
  if (value instanceof Uint8Array) return 'a Uint8Array'
  return Array.isArray(value) ? 'an array' : 'an object'
}

/** The path to the wrong part and what is wrong with it: `.term is -1, but ...`. */
function mismatchOf(type: Type<unknown>, value: unknown): string | undefined {
  const { present, element, fields, alternatives } = type
  if (present) return value === undefined ? undefined : mismatchOf(present, value)
  if (element && Array.isArray(value)) return mismatchOfElements(element, value)
  const isObject = typeof value === 'object' && value !== null
  if (fields && isObject) return mismatchOfFields(fields, value)
  if (alternatives && isObject) return mismatchOfUnion(alternatives, value)
  if (!element && !fields && !alternatives && isWritable(type, value)) return undefined
  const expected = alternatives ? `{ kind: ${type.name} }` : type.name
  return ` is ${describeValue(value)}, but its type is ${expected}`
}

function mismatchOfElements(type: Type<unknown>, values: readonly unknown[]): string | undefined {
  for (let i = 0; i < values.length; i += 1) {
    const mismatch = mismatchOf(type, values[i])
    if (mismatch !== undefined) return `[${i}]${mismatch}`
  }
  return undefined
}

type Fields = NonNullable<Type<unknown>['fields']>

function mismatchOfFields(fields: Fields, value: object): string | undefined {
  for (const name in fields) {
    const mismatch = mismatchOf(fields[name] as Type<unknown>, value[name as keyof object])
    if (mismatch !== undefined) return `.${name}${mismatch}`
  }
  return undefined
}

function mismatchOfUnion(
  alternatives: { readonly [kind: string]: Fields },
  value: { readonly kind?: unknown },
): string | undefined {
  const { kind } = value
  if (typeof kind === 'string' && Object.hasOwn(alternatives, kind))
    return mismatchOfFields(alternatives[kind] as Fields, value)
  const kinds = Object.keys(alternatives).join(', ')
  const declared = kinds === '' ? 'the schema declares no kind' : `it must be one of ${kinds}`
  return `.kind is ${describeValue(kind)}, but ${declared}`
}

const writer = new Writer()

function isWritable(type: Type<unknown>, value: unknown): boolean {
  // These two would write anything that has a length.
  if (type.name === 'bytes') return value instanceof Uint8Array
  if (type.name === 'text' && typeof value !== 'string') return false
  try {
    writer.reset()
    type.write(writer, value)
    return true
  } catch {
    return false
  }
}
