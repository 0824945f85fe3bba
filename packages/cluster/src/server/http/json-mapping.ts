import {
  type Field,
  type FieldType,
  type Message,
  nearestSafe,
  ProtobufReader,
} from '@quorate/state-machines/etcd'
import { CallError, codes } from '../../wire/method.ts'

// The JSON mapping of protobuf messages, as in etcd's gateway: bytes in base64, numbers as strings,
// default values omitted.

/** etcd writes these names in camel case, and all others in snake case. */
const camelNames =
  /[A-Z]{2}|^(isLearner|dbSize|dbSizeInUse|dbSizeQuota|storageVersion|downgradeInfo|targetVersion|raftIndex|raftAppliedIndex|permType|authRevision)$/
const maxDepth = 64
const maxListLength = 4_096

type Content = Record<string, unknown>

const knownFields = new WeakMap<Message<unknown>, ReturnType<typeof nameFields>>()

function nameFields({ fields }: Message<unknown>) {
  return Object.entries(fields).map(([name, field]) => {
    // The term is `raft_term` in a header, but `raftTerm` in a status.
    const isCamel = camelNames.test(name) || (name === 'raftTerm' && 'raftIndex' in fields)
    return {
      ...field,
      name,
      jsonName: isCamel ? name : name.replace(/[A-Z]/g, '_$&').toLowerCase(),
    }
  })
}

function fieldsOf(message: Message<unknown>) {
  const fields = knownFields.get(message) ?? nameFields(message)
  knownFields.set(message, fields)
  return fields
}

export function toJson(message: Message<unknown>, content: unknown): Content {
  const json: Content = {}
  for (const { name, jsonName, type, initial, isRepeated } of fieldsOf(message)) {
    const value = (content as Content)[name]
    if (value === initial || value === undefined) continue
    json[jsonName] = isRepeated
      ? (value as unknown[]).map((item) => valueToJson(type, item))
      : valueToJson(type, value)
  }
  return json
}

/** A longer message is converted in pieces, since a node must not be busy with one response for long. */
export const maxConvertedBytes = 256 << 10

/** The JSON text of one of our own encoded messages, in which the items of a list follow each other. */
export function* jsonPieces(
  message: Message<unknown>,
  encoded: Uint8Array,
): Generator<string, void> {
  if (encoded.length <= maxConvertedBytes)
    return yield JSON.stringify(toJson(message, message.decode(encoded)))
  const fields = fieldsOf(message)
  let last: (typeof fields)[number] | undefined
  for (const reader = new ProtobufReader(encoded); !reader.isAtEnd; ) {
    const number = reader.int64() >> 3
    const field = fields.find((known) => known.number === number) as (typeof fields)[number]
    if (field === last) yield ','
    else
      yield `${last?.isRepeated ? ']' : ''}${last ? ',' : '{'}"${field.jsonName}":${field.isRepeated ? '[' : ''}`
    if (field.type.kind === 'nested') yield* jsonPieces(field.type.message(), reader.bytes())
    else yield JSON.stringify(valueToJson(field.type, field.read(reader)))
    last = field
  }
  yield last?.isRepeated ? ']}' : '}'
}

/** Decodes the items of one list of a message, each only when it is needed. */
export function* itemsOf<T>(encoded: Uint8Array, list: Field<readonly T[]>): Generator<T, void> {
  for (const reader = new ProtobufReader(encoded); !reader.isAtEnd; ) {
    const tag = reader.int64()
    if (tag >> 3 === list.number) yield list.read(reader) as T
    else reader.skip(tag % 8)
  }
}

function valueToJson(type: FieldType, value: unknown): unknown {
  switch (type.kind) {
    case 'flag':
    case 'text':
      return value
    case 'whole':
    case 'id':
      return String(value)
    case 'bytes':
      return Buffer.from(value as string, 'latin1').toString('base64')
    case 'choice':
      return type.names[value as number] ?? value
    case 'nested':
      return toJson(type.message(), value)
  }
}

/**
 * Converts JSON text to an encoded protobuf message. Unknown fields are ignored.
 * @throws CallError
 */
export function fromJson(message: Message<unknown>, text: string): Uint8Array {
  let json: unknown
  try {
    json = JSON.parse(text)
  } catch (error) {
    throw new CallError(
      codes.invalidArgument,
      `the request is not JSON: ${(error as Error).message}`,
    )
  }
  // A lease id has 64 bits, which a JavaScript number would round.
  if (/\d{16}/.test(text)) {
    json = JSON.parse(
      text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, (token) =>
        /^-?\d{16,}$/.test(token) ? `"${token}"` : token,
      ),
    )
  }
  return message.encode(contentOf(message, json, 'the request', 0))
}

function contentOf(message: Message<unknown>, json: unknown, what: string, depth: number): Content {
  if (typeof json !== 'object' || json === null || Array.isArray(json))
    throw wrong(what, 'an object')
  if (depth > maxDepth) throw wrong(what, 'less deeply nested')
  const content: Content = {}
  for (const { name, jsonName, type, isRepeated } of fieldsOf(message)) {
    const value = (json as Content)[jsonName] ?? (json as Content)[name]
    if (value === undefined || value === null) continue
    const read = (item: unknown) =>
      type.kind === 'nested'
        ? contentOf(type.message(), item, jsonName, depth + 1)
        : scalarOf(type, item, jsonName)
    if (!isRepeated) content[name] = read(value)
    else if (Array.isArray(value) && value.length <= maxListLength) content[name] = value.map(read)
    else throw wrong(jsonName, `a list of at most ${maxListLength} items`)
  }
  return content
}

function scalarOf(
  type: Exclude<FieldType, { kind: 'nested' }>,
  value: unknown,
  name: string,
): unknown {
  switch (type.kind) {
    case 'flag':
      if (typeof value === 'boolean') return value
      throw wrong(name, 'true or false')
    case 'text':
      if (typeof value === 'string') return value.toWellFormed()
      throw wrong(name, 'a string')
    case 'whole':
      return nearestSafe(integerOf(value, name))
    case 'id':
      return integerOf(value, name)
    case 'bytes':
      if (isBase64(value)) return Buffer.from(value, 'base64').toString('latin1')
      throw wrong(name, 'base64; /kv/KEY takes plain text')
    case 'choice':
      if (Number.isSafeInteger(value)) return value
      if (type.names.includes(value as string)) return type.names.indexOf(value as string)
      throw wrong(name, `one of ${type.names.join(', ')}`)
  }
}

function isBase64(value: unknown): value is string {
  return typeof value === 'string' && value.length % 4 === 0 && /^[\w+/-]*={0,2}$/.test(value)
}

export function integerOf(value: unknown, name: string): bigint {
  const digits = typeof value === 'string' || typeof value === 'number' ? String(value) : ''
  const integer = /^-?\d{1,20}$/.test(digits) ? BigInt(digits) : undefined
  if (integer !== undefined && integer >= -(1n << 63n) && integer < 1n << 64n) return integer
  throw wrong(name, 'a whole number of at most 64 bits')
}

function wrong(name: string, expected: string): CallError {
  return new CallError(codes.invalidArgument, `${name} must be ${expected}`)
}
