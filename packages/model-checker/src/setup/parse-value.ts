import { fromHex } from '@quorate/primitives/hex'
import { didYouMean } from '@quorate/primitives/nearest-name'
import { utf8Bytes } from '@quorate/primitives/utf8'
import { bigNatural, bytes, decode, encode, type Type } from '@quorate/protocol-api/contract/schema'

type Fields = NonNullable<Type<unknown>['fields']>

/**
 * Converts JSON data to a value of a schema type. Bytes are given as text or as `{ hex: '00ff' }`, and so are
 * values of types with their own encoding, such as transactions.
 * @param path the location of the data, for error messages: `commands[0].command`
 * @throws RangeError with the path and what was expected
 */
export function parseValue(type: Type<unknown>, data: unknown, path: string): unknown {
  if (type.present) {
    return data === undefined || data === null ? undefined : parseValue(type.present, data, path)
  }
  if (data === undefined) throw new RangeError(`${path} is missing: it must be ${type.name}`)
  if (type.alternatives) return parseUnion(type.alternatives, data, path)
  if (type.fields) {
    const fields = parseFields(type.fields, objectAt(data, path), path)
    // A shared type is also the constructor of its values.
    return typeof type === 'function' ? (type as (fields: object) => unknown)(fields) : fields
  }
  const { element } = type
  if (element && !Array.isArray(data)) throw wrong(path, 'a list', data)
  const elements =
    element && (data as unknown[]).map((one, i) => parseValue(element, one, `${path}[${i}]`))
  try {
    const value = elements ?? parseScalar(type, data)
    // Let the codec decide which values the type allows.
    if (type.equal(decode(type, encode(type, value)), value)) return value
  } catch {
    // Reported below, in the same words for every type.
  }
  throw wrong(path, type.name === bytes.name ? "text, or such as {hex: '00ff'}" : type.name, data)
}

function parseUnion(
  alternatives: { readonly [kind: string]: Fields },
  data: unknown,
  path: string,
): object {
  const { kind, ...rest } = objectAt(data, path)
  const kinds = Object.keys(alternatives).join(', ')
  if (kinds === '')
    throw new RangeError(`${path} cannot be given, because the protocol declares no kind for it`)
  if (kind === undefined)
    throw new RangeError(`${path}.kind is missing: it must be one of ${kinds}`)
  if (typeof kind !== 'string' || !Object.hasOwn(alternatives, kind)) {
    throw wrong(`${path}.kind`, `one of ${kinds}`, kind)
  }
  return { kind, ...parseFields(alternatives[kind] as Fields, rest, path) }
}

function parseFields(
  fields: Fields,
  data: { readonly [name: string]: unknown },
  path: string,
): object {
  const names = Object.keys(fields)
  const unknown = Object.keys(data).find((name) => !names.includes(name))
  if (unknown !== undefined) {
    throw new RangeError(
      `${path} has the unknown field '${unknown}': its fields are ${names.join(', ') || 'none'}${didYouMean(unknown, names)}`,
    )
  }
  return Object.fromEntries(
    Object.entries(fields).map(([name, type]) => [
      name,
      parseValue(type, data[name], `${path}.${name}`),
    ]),
  )
}

function parseScalar(type: Type<unknown>, data: unknown): unknown {
  const { hex, ...others } = Object(data)
  if (typeof hex === 'string' && Object.keys(others).length === 0) {
    return type.name === bytes.name ? fromHex(hex) : decode(type, fromHex(hex))
  }
  if (type.name === bytes.name) return typeof data === 'string' ? utf8Bytes(data) : undefined
  if (type.name !== bigNatural.name) return data
  const isExact = Number.isSafeInteger(data) || (typeof data === 'string' && /^\d+$/.test(data))
  return isExact ? BigInt(data as number | string) : undefined
}

function objectAt(data: unknown, path: string): { readonly [name: string]: unknown } {
  if (typeof data !== 'object' || data === null || Array.isArray(data))
    throw wrong(path, 'an object', data)
  return data as { readonly [name: string]: unknown }
}

function wrong(path: string, expected: string, data: unknown): RangeError {
  return new RangeError(`${path} must be ${expected}, not ${JSON.stringify(data) ?? 'missing'}`)
}
