import { fitted } from '@quorate/primitives/shortened-text'
import { listText } from '@quorate/protocol-api/text/caption-text'
import { isObject, type Json, type JsonObject, jsonText } from '../../messages/json.ts'
import { MalformedReply } from '../errors.ts'

/** Reads a value of a reply. `path` names it in the message of a `MalformedReply`. */
export type Reader<T> = (value: Json, path: string) => T

/**
 * Sends a request, and returns the fields of its reply. As in Maelstrom, the reply must have all of these fields
 * and no others.
 */
export function* call<Fields extends object>(
  request: JsonObject & { readonly type: string },
  readers: { readonly [Name in keyof Fields]: Reader<Fields[Name]> },
): Generator<JsonObject, Fields, JsonObject> {
  const reply = yield request
  const type = `${request.type}_ok`
  const extra = Object.keys(reply).filter((name) => !Object.hasOwn(readers, name))
  const fields: Record<string, unknown> = {}
  for (const [name, read] of Object.entries<Reader<unknown>>(readers)) {
    const value = reply[name]
    if (value === undefined) {
      const instead = extra.length > 0 ? `, but has ${namesText(extra)} instead` : ''
      throw new MalformedReply(`${type} must have the field "${name}"${instead}`)
    }
    fields[name] = read(value, `in ${type}, ${name}`)
  }
  if (extra.length === 0) return fields as Fields
  if (extra.some((name) => Object.hasOwn(request, name))) {
    const advice = 'build a new body rather than reuse the request'
    throw new MalformedReply(`${type} must not have ${namesText(extra)}: ${advice}`)
  }
  const allowed = namesText([...Object.keys(readers), 'type', 'msg_id', 'in_reply_to'])
  throw new MalformedReply(
    `${type} must have no fields besides ${allowed}, but has ${namesText(extra)}`,
  )
}

const maxNamesShown = 4

function namesText(names: readonly string[]): string {
  return listText(names.slice(0, maxNamesShown).map(briefText))
}

export const anyValue: Reader<Json> = (value) => value

export const integer: Reader<number | bigint> = (value, path) => {
  if (typeof value === 'bigint' || Number.isSafeInteger(value)) return value as number | bigint
  throw mismatch(path, 'an integer', value)
}

/** As in Maelstrom, `null` is an empty list, since that is how Go encodes a nil slice. */
export const list: Reader<readonly Json[]> = (value, path) => {
  if (value === null) return []
  if (Array.isArray(value)) return value
  throw mismatch(path, 'a list', value)
}

export function listOf<T>(read: Reader<T>): Reader<T[]> {
  return (value, path) => list(value, path).map((item, index) => read(item, `${path}[${index}]`))
}

/** A list of a fixed length. `form` shows it to the user: `[offset, message]`. */
export function tuple(length: number, form: string): Reader<readonly Json[]> {
  return (value, path) => {
    if (Array.isArray(value) && value.length === length) return value
    throw mismatch(path, `a list of the form ${form}`, value)
  }
}

export function objectOf<T>(read: Reader<T>): Reader<Map<string, T>> {
  return (value, path) => {
    if (!isObject(value)) throw mismatch(path, 'an object ({} if it is empty)', value)
    const entries = Object.entries(value as Record<string, Json>)
    return new Map(entries.map(([key, item]) => [key, read(item, `${path}[${briefText(key)}]`)]))
  }
}

function mismatch(path: string, expected: string, value: Json): MalformedReply {
  const kind = typeof value === 'string' ? 'the string ' : ''
  return new MalformedReply(`${path} must be ${expected}, but is ${kind}${briefText(value)}`)
}

const maxTextLength = 60

/** A node's value in a sentence. */
export function briefText(value: Json): string {
  return fitted(jsonText(value), maxTextLength)
}
