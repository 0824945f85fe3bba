import { type KeyValue, prefixEnd } from '@quorate/state-machines/etcd'
import { BadRequestError } from './client-errors.ts'
import { escapedKey, unescapedKey } from './key-text.ts'

/** Text, which is stored as UTF-8, or any bytes. */
export type Value = string | Uint8Array

/** A key with its value and MVCC metadata. */
export interface Entry {
  /**
   * The key as text. A byte that is not valid UTF-8 appears as a lone surrogate, and every method accepts the key in
   * this form.
   */
  readonly key: string
  /** The value as text. */
  readonly value: string
  /** The value as it is stored. */
  readonly bytes: Uint8Array
  /** The revision at which the key was created. */
  readonly createRevision: number
  /** The revision of the key's last change. */
  readonly modRevision: number
  /** The number of writes to the key since it was created. */
  readonly version: number
  /** The id of the lease that the key is attached to. */
  readonly lease: string | undefined
}

export function entryOf({
  key,
  value,
  createRevision,
  modRevision,
  version,
  lease,
}: KeyValue): Entry {
  return {
    key: isAscii(key) ? key : escapedKey(key),
    value: textOf(value),
    bytes: Buffer.from(value, 'latin1'),
    createRevision,
    modRevision,
    version,
    lease: lease === 0n ? undefined : idText(lease),
  }
}

/**
 * Converts a key or value to a byte string (one character per byte), as the protobuf messages hold it.
 * @throws BadRequestError if the value would not survive the round trip
 */
export function stored(value: Value): string {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('latin1')
  if (typeof value !== 'string') {
    throw new BadRequestError(
      `keys and values are strings or bytes, not ${value === null ? 'null' : typeof value}`,
    )
  }
  if (isAscii(value)) return value
  if (!value.isWellFormed()) throw new BadRequestError('a string contains a lone surrogate')
  return Buffer.from(value).toString('latin1')
}

/** Like `stored`, but it also accepts the `key` of an entry that is not UTF-8. */
export function storedKey(key: string): string {
  const isEscaped = typeof key === 'string' && !key.isWellFormed()
  return (isEscaped ? unescapedKey(key) : undefined) ?? stored(key)
}

export function textOf(bytes: string): string {
  return isAscii(bytes) ? bytes : Buffer.from(bytes, 'latin1').toString()
}

function isAscii(text: string): boolean {
  return Buffer.byteLength(text) === text.length
}

/** The range of all keys that begin with a prefix. */
export function prefixRange(prefix: string): { readonly key: string; readonly rangeEnd: string } {
  const key = storedKey(prefix)
  if (key === '') return { key: '\0', rangeEnd: '\0' }
  return { key, rangeEnd: prefixEnd(key) }
}

/** The id of a member or a lease, as `etcdctl` prints it. */
export function idText(id: bigint): string {
  return BigInt.asUintN(64, id).toString(16)
}

/** @throws BadRequestError */
export function parseId(text: string): bigint {
  if (/^[\da-f]{1,16}$/i.test(text)) return BigInt(`0x${text}`)
  throw new BadRequestError(`'${text}' is not an id: an id has up to 16 hexadecimal digits`)
}

/** @throws BadRequestError unless the value is an integer of at least `min` */
export function wholeNumber(name: string, value: number, min = 0): number {
  if (Number.isSafeInteger(value) && value >= min) return value
  throw new BadRequestError(
    `${name} is ${typeof value === 'string' ? `the text '${String(value)}'` : value}: it must be a whole number, ${min} or more`,
  )
}
