/** A JSON value. An integer beyond 2^53 is a bigint, since programs use such numbers as ids and timestamps. */
export type Json = null | boolean | number | bigint | string | readonly Json[] | JsonObject

export interface JsonObject {
  readonly [field: string]: Json | undefined
}

const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g

/** @throws SyntaxError */
export function parseJson(text: string): Json {
  const value = JSON.parse(text) as Json
  if (!/\d{16}/.test(text)) return value
  // Every string gets a prefix, so that none can be mistaken for a large integer.
  const marked = text.replace(stringOrNumber, (token) => {
    if (token[0] === '"') return `"s${token.slice(1)}`
    return /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"n${token}"` : token
  })
  return unmarked(JSON.parse(marked))
}

function unmarked(value: Json): Json {
  if (typeof value === 'string') return value[0] === 'n' ? BigInt(value.slice(1)) : value.slice(1)
  if (Array.isArray(value)) return value.map(unmarked)
  if (!isObject(value)) return value
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [name.slice(1), unmarked(field as Json)]),
  )
}

export function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** JSON on one line. */
export function jsonText(value: Json): string {
  return textOf(value, false)
}

/** JSON with sorted fields, so that equal values have equal texts. */
export function canonicalText(value: Json): string {
  return textOf(value, true)
}

function textOf(value: Json, isSorted: boolean): string {
  if (typeof value === 'bigint') return String(value)
  if (Array.isArray(value)) return `[${value.map((item) => textOf(item, isSorted)).join(',')}]`
  if (!isObject(value)) return JSON.stringify(value)
  const names = Object.keys(value).filter((name) => value[name] !== undefined)
  if (isSorted) names.sort()
  return `{${names.map((name) => `${JSON.stringify(name)}:${textOf(value[name] as Json, isSorted)}`).join(',')}}`
}
