import { didYouMean } from './nearest-name.ts'
import { isOwnMember, suspectMethodsOf } from './own-members.ts'
import { fitted } from './shortened-text.ts'

/** The part of JSON Schema that `checkShape` understands. */
export interface JsonShape {
  /** Without it, any type is accepted. */
  readonly type?: string | readonly string[]
  readonly enum?: readonly (string | number)[]
  readonly minimum?: number
  readonly maximum?: number
  readonly required?: readonly string[]
  readonly properties?: { readonly [name: string]: JsonShape }
  readonly additionalProperties?: false | JsonShape
  readonly items?: JsonShape
  /** A description, which is not checked. */
  readonly description?: string
}

interface Root {
  readonly name: string
  /** Set if the value comes from a program, and not from JSON. */
  readonly isDeclared?: true
}

/**
 * Validates untrusted data, from a file or a URL, against a JSON Schema.
 * @param root the name of the data, such as `the scenario`. The paths of nested fields omit it.
 * @throws RangeError that names the field and says how to fix it
 */
export function checkShape(data: unknown, schema: JsonShape, root: string): void {
  check(data, schema, root, { name: root })
}

/**
 * Like `checkShape`, for an object in a user's program: fields may be inherited or undefined, and numbers infinite.
 * An object may also have members that its own methods use.
 * @throws RangeError for a wrong value, or an unknown key. A misspelt member would otherwise silently get its default.
 */
export function checkDeclared(value: object, schema: JsonShape, root: string): void {
  check(value, schema, root, { name: root, isDeclared: true })
}

function check(value: unknown, schema: JsonShape, path: string, root: Root): void {
  if (schema.enum) {
    if (!schema.enum.includes(value as string))
      fail(
        path,
        `must be one of ${schema.enum.join(', ')}`,
        value,
        didYouMean(String(value), schema.enum.map(String)),
      )
    return
  }
  const types = typeof schema.type === 'string' ? [schema.type] : (schema.type ?? [])
  const finite = root.isDeclared && value === Number.POSITIVE_INFINITY ? 0 : value
  if (types.length > 0 && !types.some((type) => isOfType(finite, type)))
    fail(path, `must be ${types.map(article).join(' or ')}`, value)
  if (typeof value === 'number') {
    if (schema.minimum !== undefined && value < schema.minimum)
      fail(path, `must be at least ${schema.minimum}`, value)
    if (schema.maximum !== undefined && value > schema.maximum)
      fail(path, `must be at most ${schema.maximum}`, value)
  }
  if (Array.isArray(value)) {
    const { items } = schema
    if (items) for (const [i, item] of value.entries()) check(item, items, `${path}[${i}]`, root)
  } else if (typeof value === 'object' && value !== null) checkObject(value, schema, path, root)
}

function checkObject(value: object, schema: JsonShape, path: string, root: Root): void {
  const inside = (name: string) => (path === root.name ? name : `${path}.${name}`)
  for (const name of schema.required ?? []) {
    if (root.isDeclared ? Reflect.get(value, name) === undefined : !Object.hasOwn(value, name))
      throw new RangeError(`${path} has no '${name}', which is required`)
  }
  const properties = schema.properties ?? {}
  for (const [name, content] of Object.entries(value)) {
    if (root.isDeclared && content === undefined) continue
    const property = Object.hasOwn(properties, name) ? properties[name] : undefined
    if (property) check(content, property, inside(name), root)
    else if (typeof schema.additionalProperties === 'object') {
      check(content, schema.additionalProperties, inside(name), root)
    } else if (schema.additionalProperties === false) {
      const known = Object.keys(properties)
      if (!root.isDeclared)
        throw new RangeError(
          `${path} has the unknown field '${name}': its fields are ${known.join(', ')}${didYouMean(name, known)}`,
        )
      if (!isOwnMember(value, name, known)) throw unknownKey(inside(name), name, known)
    }
  }
  if (!root.isDeclared || schema.additionalProperties !== false) return
  const keys = Object.keys(properties)
  const misspelt = suspectMethodsOf(value, keys).find((name) => !isOwnMember(value, name, keys))
  if (misspelt !== undefined) throw unknownKey(inside(misspelt), misspelt, keys)
}

/** A longer list of keys would hide the rest of the message. */
const maxListedKeys = 16

function unknownKey(path: string, name: string, known: readonly string[]): RangeError {
  const advice =
    known.length > maxListedKeys ? 'rename or remove it' : `the keys are ${known.join(', ')}`
  return new RangeError(`unknown key '${path}': ${advice}${didYouMean(name, known)}`)
}

function isOfType(value: unknown, type: string): boolean {
  switch (type) {
    case 'integer':
      return Number.isSafeInteger(value)
    case 'number':
      return typeof value === 'number' && Number.isFinite(value)
    case 'array':
      return Array.isArray(value)
    case 'object':
      return typeof value === 'object' && value !== null && !Array.isArray(value)
    default:
      return typeof value === type
  }
}

function article(type: string): string {
  return /^[aeiou]/.test(type) ? `an ${type}` : `a ${type}`
}

function fail(path: string, rule: string, value: unknown, hint = ''): never {
  const shown = textOf(value)
  const short = fitted(shown, 60)
  throw new RangeError(`${path} ${rule}, not ${short}${hint}`)
}

function textOf(value: unknown): string {
  if (typeof value === 'function') return 'a function'
  try {
    return typeof value === 'number' ? String(value) : (JSON.stringify(value) ?? String(value))
  } catch {
    // JSON has no bigints and no cycles.
    return article(typeof value)
  }
}
