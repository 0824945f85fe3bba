import { DecodeError } from './decode-error.ts'
import { Reader } from './reader.ts'
import type { Renaming } from './rename.ts'
import { Writer } from './writer.ts'

/** A value as plain data, for display and for JSON. */
export type View = null | boolean | number | string | View[] | { [name: string]: View }

/**
 * A type that exists at run time. It has every operation that a host needs on its values: encode, decode,
 * copy, compare and hash. Its functions do not use `this`, so containers may call them unbound.
 *
 * Immutable values (numbers, strings, messages, shared values) never change after they are created. They are
 * copied by reference, and only their containers are cloned.
 */
export interface Type<T> {
  readonly name: string
  /**
   * The fewest bytes that a value takes. Readers use it to bound a count before they allocate
   * anything.
   */
  readonly minimumBytes: number
  readonly immutable: boolean
  /** True if `undefined` is a value of the type. */
  readonly optional?: boolean
  /**
   * True if the values hold sets or maps. Such types are only for state, and are never sent, recorded or
   * shared.
   */
  readonly unordered?: boolean | undefined
  /** The initial value of a field of this type. */
  initial(): T
  /** Writes a value. Throws RangeError for a value that the type does not allow. */
  write(writer: Writer, value: T): void
  /**
   * Reads a value. It throws only DecodeError. It accepts only what `write` writes, so decoding a value and encoding it
   * again gives the same bytes.
   */
  read(reader: Reader): T
  /** The number of bytes that `write` produces. */
  size(value: T): number
  copy(value: T): T
  /** Mixes the value into `hash`. Equal values give equal hashes, whatever the order of insertion into sets and maps. */
  hash(hash: number, value: T): number
  equal(left: T, right: T): boolean
  /** Freezes the value and everything in it. If a protocol then changes a message in flight, the change throws. */
  freeze(value: T): void
  view(value: T): View
  /**
   * Applies a renaming to the node ids in a value, for symmetry reduction. The result shares its unchanged parts with
   * the original, and may be the original itself, so copy the result before you modify it. Applying two renamings in a
   * row gives the same result as applying their composition. Node ids hidden in bytes, strings or plain numbers are not
   * renamed.
   */
  rename(value: T, renaming: Renaming): T
  /** Defines the order in which keys are encoded. Only types that can be keys have this function. */
  compare?(left: T, right: T): number
  /** For a list: the type of its elements. A list is written as its length, followed by the elements. */
  readonly element?: Type<unknown>
  /** For a set or a map: the type of its keys. */
  readonly keys?: Type<unknown>
  /** For a map: the type of its values. */
  readonly values?: Type<unknown>
  /** For `oneOf`: its names. */
  readonly names?: readonly string[]
  /** For an option: the type of a value that is present. */
  readonly present?: Type<unknown>
  /** For a struct or a shared type: its fields. */
  readonly fields?: { readonly [name: string]: Type<unknown> }
  /** For a union: the fields of each kind. */
  readonly alternatives?: { readonly [kind: string]: { readonly [name: string]: Type<unknown> } }
  /** True for a field of a state that must survive a crash. */
  readonly durable?: true
}

/** Deeply read-only. Types that are already immutable are unchanged. */
export type Immutable<T> = T extends
  | number
  | string
  | boolean
  | bigint
  | undefined
  | null
  | Uint8Array
  | SharedMark
  ? T
  : T extends ReadonlyArray<infer E>
    ? ReadonlyArray<Immutable<E>>
    : T extends ReadonlySet<infer E>
      ? ReadonlySet<Immutable<E>>
      : T extends ReadonlyMap<infer K, infer V>
        ? ReadonlyMap<K, Immutable<V>>
        : { readonly [K in keyof T]: Immutable<T[K]> }

/** Marks values of a `shared` type. A private member, because a spread drops it: a spread copy does not compile. */
export declare abstract class SharedMark {
  private readonly mark: never
}

/** The TypeScript type of a schema. */
export type Infer<S> = S extends Type<infer T> ? T : never

/** The writer to reuse. Undefined while it is in use: a type's `write` may itself call `encode`. */
let freeWriter: Writer | undefined = new Writer()

/**
 * Encodes a value into a new byte array.
 * @throws RangeError for a value that the type does not allow
 */
export function encode<T>(type: Type<T>, value: NoInfer<T>): Uint8Array {
  return withEncoding(type, value, finish)
}

const finish = (writer: Writer) => writer.finish()

/** Hashes the encoding of a value without copying it, which for large values costs as much as the hash. */
export function hashEncoded<T>(
  hasher: { hash(bytes: Uint8Array): Uint8Array },
  type: Type<T>,
  value: NoInfer<T>,
): Uint8Array {
  return withEncoding(type, value, ({ buffer, length }) => hasher.hash(buffer.subarray(0, length)))
}

/** Writes a value with a reused writer, whose bytes are valid only until `use` returns. */
export function withEncoding<T, R>(
  type: Pick<Type<T>, 'write'>,
  value: T,
  use: (writer: Writer) => R,
): R {
  const writer = freeWriter ?? new Writer()
  freeWriter = undefined
  try {
    type.write(writer, value)
    return use(writer)
  } finally {
    writer.reset()
    freeWriter = writer
  }
}

/**
 * Decodes a value. The result may hold views of the bytes, so the bytes must not be modified afterwards.
 * @throws DecodeError unless the bytes are exactly one valid value
 */
export function decode<T>(type: Type<T>, bytes: Uint8Array): T {
  const reader = new Reader(bytes)
  const value = type.read(reader)
  if (reader.left !== 0)
    throw new DecodeError(`${reader.left} bytes after the end of a ${type.name}`)
  return value
}

/** An object whose fields have declared types. */
export type FieldObject = { [name: string]: unknown }

/** A value's encoded size and its hash. */
export interface Measured {
  bytes: number
  hash: number
}
