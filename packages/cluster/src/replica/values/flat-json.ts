import { withoutPauses } from '@quorate/state-machines/pieces'
import { parse } from 'devalue'
import { Numbering } from './numbering.ts'
import { partsOf } from './parts.ts'
import { urlOf } from './url.ts'

// devalue's format is a JSON array of all values, in which objects and arrays refer to their items by index. Most
// commands have only JSON's types, and for those this file writes and reads the same text several times faster.

const undefinedIndex = -1
const unsupported = Number.NaN
/** `flatten` is recursive. */
const maxDepth = 32
/** devalue escapes these, and JSON does not. */
const escaped = /[<\u2028\u2029]/g

/**
 * What devalue's `stringify` returns.
 * @param root an object literal. Only what it holds is checked, since a check costs more than the rest of the work.
 * @param list an array in `root` of which only the elements matter, so that it need not be checked either
 * @returns undefined unless the value has only JSON's types and `undefined`, is plain data, and survives exactly
 */
export function stringifyFlat(root: object, list?: readonly unknown[]): string | undefined {
  const flat: unknown[] = [root]
  const seen = new Numbering<unknown>()
  seen.add(root)
  // Some old libraries give every array a `toJSON`, which JSON would call.
  if ('toJSON' in flat) return undefined
  // A copy of a literal has its shape, which makes it cheaper to fill than an empty object.
  const indexes: Record<string, unknown> = { ...root }
  for (const key of Object.keys(indexes)) {
    const value = indexes[key]
    const index =
      list && value === list ? flattenList(list, flat, seen) : flatten(value, flat, seen, 1)
    if (Number.isNaN(index)) return undefined
    indexes[key] = index
  }
  flat[0] = indexes
  return JSON.stringify(flat).replace(escaped, escapeOf)
}

function flattenList(list: readonly unknown[], flat: unknown[], seen: Numbering<unknown>): number {
  const index = seen.add(list)
  flat.push(list)
  flat[index] = indexesOf(undefined, list, flat, seen, 1)
  return flat[index] === undefined ? unsupported : index
}

const escapeOf = (character: string) =>
  `\\u${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`

/** @returns the value's index in `flat` */
function flatten(value: unknown, flat: unknown[], seen: Numbering<unknown>, depth: number): number {
  if (value === undefined) return undefinedIndex
  const isObject = typeof value === 'object' && value !== null
  if (!(isObject || isJsonPrimitive(value))) return unsupported
  const known = seen.numberOf(value)
  if (known >= 0) return known
  const index = seen.add(value)
  flat.push(value)
  if (!isObject) return index
  const listing = partsOf(value)
  const parts = typeof listing === 'string' || 'kind' in listing ? listing : withoutPauses(listing)
  if (typeof parts === 'string' || parts.flaw || depth > maxDepth || !Object.isExtensible(value))
    return unsupported
  const { kind, keys, items } = parts
  if (kind !== 'Object' && kind !== 'Array') return unsupported
  flat[index] = indexesOf(keys, items, flat, seen, depth)
  return flat[index] === undefined ? unsupported : index
}

/** An object or an array with the indexes of its items; undefined if one is not supported. */
function indexesOf(
  keys: readonly string[] | undefined,
  items: readonly unknown[],
  flat: unknown[],
  seen: Numbering<unknown>,
  depth: number,
): object | undefined {
  const indexes = (keys ? {} : []) as Record<string | number, number>
  for (let i = 0; i < items.length; i += 1) {
    const item = flatten(items[i], flat, seen, depth + 1)
    const key = keys?.[i]
    if (Number.isNaN(item) || key === '__proto__' || key?.isWellFormed() === false) return undefined
    if (key === undefined) indexes[i] = item
    else indexes[key] = item
  }
  return indexes
}

function isJsonPrimitive(value: unknown): boolean {
  if (typeof value === 'string') return value.isWellFormed()
  if (typeof value === 'number') return Number.isFinite(value) && !Object.is(value, -0)
  return typeof value === 'boolean' || value === null
}

/** What devalue's `parse` returns or throws, except that it reads the URLs of every version of Node.js. */
export function parseFlat(text: string): unknown {
  const flat: unknown = JSON.parse(text)
  return Array.isArray(flat) && flat.length > 0 && link(flat)
    ? flat[0]
    : parse(text, { URL: urlOf })
}

/** Replaces each index by its value, in place. @returns false if some value has none of JSON's types */
function link(flat: readonly unknown[]): boolean {
  for (const value of flat) {
    if (Array.isArray(value)) {
      for (let i = 0; i < value.length; i += 1) {
        if (!isIndex(value[i], flat)) return false
        value[i] = flat[value[i]]
      }
    } else if (typeof value === 'object' && value !== null) {
      const object = value as Record<string, unknown>
      for (const key of Object.keys(object)) {
        const index = object[key]
        if (key === '__proto__' || !isIndex(index, flat)) return false
        object[key] = flat[index]
      }
    }
  }
  return true
}

function isIndex(index: unknown, flat: readonly unknown[]): index is number {
  return (
    Number.isInteger(index) &&
    (index as number) >= undefinedIndex &&
    (index as number) < flat.length
  )
}
