import { isUtf8, readUtf8, utf8Bytes } from '@quorate/primitives/utf8'
import {
  decodeCommandAs,
  encodeResultAs,
  type KeyValueCommand,
  type KeyValueEntry,
  type KeyValueResult,
} from '../key-value-command.ts'
import { byteValues, KeyValueFormatError, maxRangeBytes } from '../key-value-encoding.ts'
import { byteString, bytesOf } from './protobuf.ts'

/** The store interface that these commands use. Keys and values are byte strings. */
export interface TextStore {
  /** Why the store rejects this kind of command now; undefined if it accepts it. */
  rejectionReason(kind: KeyValueCommand['kind']): string | undefined
  valueOf(key: string): string | undefined
  /** The keys that begin with `prefix`, in order. */
  keysFrom(prefix: string): Iterable<string>
  /** Undefined deletes. */
  write(key: string, value: string | undefined): void
}

type Command = KeyValueCommand<Uint8Array>
type Result = KeyValueResult<Uint8Array>

/**
 * Executes a `KeyValueStore` command, as found in the logs of releases up to 0.8.
 * @param mayWrite false for a query, which must be read-only
 */
export function answerText(store: TextStore, command: Uint8Array, mayWrite: boolean): Uint8Array {
  return encodeResultAs(resultOf(store, command, mayWrite), byteValues)
}

function resultOf(store: TextStore, bytes: Uint8Array, mayWrite: boolean): Result {
  try {
    const command = decodeCommandAs(bytes, byteValues)
    const reason = store.rejectionReason(command.kind)
    if (reason !== undefined) return { kind: 'error', reason }
    const isQuestion = command.kind === 'get' || command.kind === 'range'
    if (isQuestion || mayWrite) return execute(store, command)
    return { kind: 'error', reason: `a query cannot ${command.kind}` }
  } catch (error) {
    if (!(error instanceof KeyValueFormatError)) throw error
    return { kind: 'error', reason: `malformed command: ${error.message}` }
  }
}

function execute(store: TextStore, command: Command): Result {
  if (command.kind === 'range') return range(store, command.prefix, command.limit)
  const key = byteString(utf8Bytes(command.key))
  const value = store.valueOf(key)
  switch (command.kind) {
    case 'get':
      return { kind: 'get', value: value === undefined ? undefined : textBytes(command.key, value) }
    case 'put':
      store.write(key, byteString(command.value))
      return { kind: 'put' }
    case 'delete':
      if (value !== undefined) store.write(key, undefined)
      return { kind: 'delete', existed: value !== undefined }
    case 'compareAndSwap': {
      const expected = command.expected && byteString(command.expected)
      if (value === expected) store.write(key, byteString(command.value))
      return { kind: 'compareAndSwap', swapped: value === expected }
    }
  }
}

function range(store: TextStore, prefix: string, limit: number): Result {
  const entries: KeyValueEntry<Uint8Array>[] = []
  let bytes = 0
  for (const key of store.keysFrom(byteString(utf8Bytes(prefix)))) {
    const value = store.valueOf(key) as string
    bytes += key.length + value.length
    if (entries.length === limit || bytes > maxRangeBytes) {
      return { kind: 'range', entries: inOrder(entries), more: true }
    }
    const name = textOf(key)
    entries.push({ key: name, value: textBytes(name, value) })
  }
  return { kind: 'range', entries: inOrder(entries), more: false }
}

/** Clients of this command expect the order of `<`, which differs from that of bytes in rare characters. */
function inOrder(entries: KeyValueEntry<Uint8Array>[]): KeyValueEntry<Uint8Array>[] {
  return entries.sort((left, right) => (left.key < right.key ? -1 : 1))
}

function textOf(key: string): string {
  const bytes = bytesOf(key)
  if (!isUtf8(bytes, 0, bytes.length))
    throw new KeyValueFormatError('a key of the range is no text')
  return readUtf8(bytes, 0, bytes.length)
}

function textBytes(key: string, value: string): Uint8Array {
  const bytes = bytesOf(value)
  if (!isUtf8(bytes, 0, bytes.length)) {
    throw new KeyValueFormatError(`the value of '${key}' is no text`)
  }
  return bytes
}
