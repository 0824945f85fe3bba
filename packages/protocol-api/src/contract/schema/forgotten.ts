import { isMap, isSet } from '@quorate/primitives/realms'
import type { FieldOperations } from './fields.ts'
import { checkMatches } from './mismatch.ts'
import { Reader } from './reader.ts'
import type { FieldObject } from './type.ts'
import { decode, encode, type Type } from './type.ts'
import { Writer } from './writer.ts'

/**
 * Thrown if a value holds a part that its schema does not declare. Hosts copy, hash and compare by the schema
 * alone, so such a part would be kept by some operations and lost by others, and no result could be trusted.
 */
export class ForgottenPart extends RangeError {
  override readonly name = 'ForgottenPart'

  /** @param path where the part is: `state.log[2].leader` */
  constructor(path: string) {
    super(`the schema does not declare ${path}: add it to the schema, or remove it`)
  }
}

/**
 * Checks that a value holds nothing that its type does not declare, by comparing it with a copy
 * made by the codec.
 * @param path what the value is, for the message
 * @throws ForgottenPart that names the first part which the copy lacks
 */
export function checkNothingForgotten<T>(type: Type<T>, value: T, path: string): void {
  const forgotten = firstForgotten(value, decode(type, encode(type, value)))
  if (forgotten !== undefined) throw new ForgottenPart(path + forgotten)
}

const writer = new Writer()

/**
 * Checks each declared field of a state for undeclared parts. The node itself rejects undeclared fields.
 * @throws RangeError for a field whose value has the wrong type
 */
export function checkNoFieldForgotten(fields: FieldOperations, source: FieldObject): void {
  try {
    compareWithCopy(fields, source)
  } catch (error) {
    // A value of the wrong type also fails the comparison, but with a misleading message.
    for (const [i, name] of fields.names.entries())
      checkMatches(fields.types[i] as Type<unknown>, source[name], `state.${name}`)
    throw error
  }
}

function compareWithCopy(fields: FieldOperations, source: FieldObject): void {
  // The model checker does this after every step, so all fields share one buffer.
  writer.reset()
  fields.write(writer, source)
  const reader = new Reader(writer.buffer, 0, writer.length)
  for (let i = 0; i < fields.names.length; i += 1) {
    const name = fields.names[i] as string
    const forgotten = firstForgotten(source[name], (fields.types[i] as Type<unknown>).read(reader))
    if (forgotten !== undefined) throw new ForgottenPart(`state.${name}${forgotten}`)
  }
}

/** The path within `value` to something that `copy` does not have: `[2].leader`. */
function firstForgotten(value: unknown, copy: unknown): string | undefined {
  if (typeof value !== 'object' || value === null) return value === copy ? undefined : ''
  if (typeof copy !== 'object' || copy === null) return ''
  if (value instanceof Uint8Array) return undefined
  if (isSet(value)) return forgottenBeside(value)
  if (isMap(value)) {
    return forgottenInMap(value, copy as Map<unknown, unknown>) ?? forgottenBeside(value)
  }
  if (Array.isArray(value) && Object.values(value).length === value.length) {
    // The array has no extra properties. Listing its elements with `Object.keys` would take far longer.
    for (let i = 0; i < value.length; i += 1) {
      const forgotten = firstForgotten(value[i], (copy as unknown[])[i])
      if (forgotten !== undefined) return `[${i}]${forgotten}`
    }
    return undefined
  }
  for (const key of Object.keys(value)) {
    const forgotten = firstForgotten((value as FieldObject)[key], (copy as FieldObject)[key])
    if (forgotten !== undefined) return (Array.isArray(value) ? `[${key}]` : `.${key}`) + forgotten
  }
  return undefined
}

/** A property that was set on the set or map object itself. No schema can declare one. */
function forgottenBeside(value: object): string | undefined {
  for (const name in value) if (Object.hasOwn(value, name)) return `.${name}`
  return undefined
}

function forgottenInMap(
  value: ReadonlyMap<unknown, unknown>,
  copy: ReadonlyMap<unknown, unknown>,
): string | undefined {
  for (const [key, content] of value) {
    const forgotten = firstForgotten(content, copy.get(key))
    if (forgotten !== undefined) return `[${String(key)}]${forgotten}`
  }
  return undefined
}
