import { DecodeError } from './decode-error.ts'
import { FieldOperations, type Fields, type FieldValues, type KindFields } from './fields.ts'
import { mix } from './hash.ts'
import { renameEach, unchanged } from './rename.ts'
import type { FieldObject, Measured, Type } from './type.ts'
import { naturalSize } from './writer.ts'

/**
 * A value or `undefined`.
 * @throws RangeError for an option of an option, because there is only one `undefined`
 */
export function option<T>(type: Type<T>): Type<T | undefined> {
  if (type.optional) throw new RangeError(`option(${type.name}): there is only one undefined`)
  const { write, read, size, copy, hash, equal, rename } = type
  return {
    name: `option(${type.name})`,
    minimumBytes: 1,
    immutable: type.immutable,
    optional: true,
    present: type as Type<unknown>,
    unordered: type.unordered,
    initial: () => undefined,
    write: (writer, value) => {
      writer.byte(value === undefined ? 0 : 1)
      if (value !== undefined) write(writer, value)
    },
    read: (reader) => {
      const present = reader.byte()
      if (present > 1) throw new DecodeError(`an option of ${present}`)
      return present === 1 ? read(reader) : undefined
    },
    size: (value) => (value === undefined ? 1 : 1 + size(value)),
    copy: (value) => (value === undefined ? undefined : copy(value)),
    hash: (seed, value) => (value === undefined ? mix(seed, 0) : hash(mix(seed, 1), value)),
    equal: (left, right) =>
      left === undefined || right === undefined ? left === right : equal(left, right),
    freeze: (value) => {
      if (value !== undefined) type.freeze(value)
    },
    view: (value) => (value === undefined ? null : type.view(value)),
    rename:
      rename === unchanged
        ? unchanged
        : (value, renaming) => (value === undefined ? undefined : rename(value, renaming)),
  }
}

/** An array. */
export function list<T>(element: Type<T>): Type<T[]> {
  boundable(element, 'list')
  const { write, read, size, copy, hash, equal, rename } = element
  return {
    name: `list(${element.name})`,
    element,
    minimumBytes: 1,
    immutable: false,
    unordered: element.unordered,
    initial: () => [],
    write: (writer, values) => {
      writer.natural(values.length)
      for (let i = 0; i < values.length; i += 1) write(writer, values[i] as T)
    },
    read: (reader) => {
      const count = reader.count(element.minimumBytes)
      const values: T[] = []
      for (let i = 0; i < count; i += 1) values.push(read(reader))
      return values
    },
    size: (values) => {
      let total = naturalSize(values.length)
      for (let i = 0; i < values.length; i += 1) total += size(values[i] as T)
      return total
    },
    copy: (values) => (element.immutable ? values.slice() : values.map((value) => copy(value))),
    hash: (seed, values) => {
      let mixed = mix(seed, values.length)
      for (let i = 0; i < values.length; i += 1) mixed = hash(mixed, values[i] as T)
      return mixed
    },
    equal: (left, right) => {
      if (left.length !== right.length) return false
      for (let i = 0; i < left.length; i += 1) {
        if (!equal(left[i] as T, right[i] as T)) return false
      }
      return true
    },
    freeze: (values) => {
      for (const value of values) element.freeze(value)
      Object.freeze(values)
    },
    view: (values) => values.map((value) => element.view(value)),
    rename:
      rename === unchanged
        ? unchanged
        : (values, renaming) => renameEach(values, rename, renaming) as T[],
  }
}

/** Rejects element types that may take no bytes: a few hostile bytes could claim any number of such elements. */
export function boundable(
  element: Pick<Type<unknown>, 'name' | 'minimumBytes'>,
  container: string,
): void {
  if (element.minimumBytes < 1) {
    throw new RangeError(
      `a ${container} of ${element.name}: its elements must take at least one byte`,
    )
  }
}

/** An object with mutable fields, such as what a leader knows of one follower. */
export function struct<const F extends Fields>(fields: F): Type<FieldValues<F>> {
  const operations = new FieldOperations(fields)
  type Value = FieldValues<F>
  return {
    name: `{${operations.names.join(', ')}}`,
    fields,
    minimumBytes: operations.minimumBytes,
    immutable: false,
    unordered: operations.unorderedField !== undefined,
    initial: () => {
      const value: FieldObject = {}
      operations.initialise(value)
      return value as Value
    },
    write: (writer, value) => operations.write(writer, value),
    read: (reader) => operations.read(reader) as Value,
    size: (value) => operations.size(value),
    copy: (value) => operations.copy(value) as Value,
    hash: (hash, value) => operations.hash(hash, value),
    equal: (left, right) => left === right || operations.equal(left, right),
    freeze: (value) => operations.freeze(value),
    view: (value) => operations.view(value),
    rename: operations.namesNodes
      ? (value, renaming) => {
          const changed = operations.renamed(value, renaming)
          return changed ? ({ ...(value as FieldObject), ...changed } as Value) : value
        }
      : unchanged,
  }
}

/** The alternatives of a union: for each kind, its fields. */
export type Kinds = { readonly [kind: string]: Fields }

/** An immutable value of one of several kinds. */
export type UnionValue<K extends Kinds> = {
  readonly [N in keyof K]: { readonly kind: N } & KindFields<K[N]>
}[keyof K]

/** A discriminated union, such as a protocol's messages. */
export interface UnionType<K extends Kinds> extends Type<UnionValue<K>> {
  readonly kinds: readonly (keyof K & string)[]
  /** The index of a value's kind in `kinds`, for tables and traces. */
  kindOf(value: UnionValue<K>): number
  /** Gives `size(value)` and `hash(0, value)`. */
  measure(value: UnionValue<K>, into: Measured): void
}

/**
 * A discriminated union of immutable objects, tagged by `kind`.
 * @throws RangeError for more than 256 kinds, a field named `kind`, or a field that holds a set or a map
 */
export function union<const K extends Kinds>(alternatives: K): UnionType<K> {
  const kinds = Object.keys(alternatives)
  const operations = kinds.map((kind) => alternative(kind, alternatives[kind] as Fields))
  if (kinds.length > 256) throw new RangeError(`a union of ${kinds.length} kinds: 256 at most`)
  type Value = UnionValue<K>
  const kindOf = (value: Value): number => {
    const kind = value.kind as string
    // Kind names are interned strings that compare by address, so a linear search is faster than a map.
    for (let index = 0; index < kinds.length; index += 1) if (kinds[index] === kind) return index
    throw new RangeError(`'${String(kind)}' is not one of ${kinds.join(', ')}`)
  }
  const fieldsOf = (index: number): FieldOperations => operations[index] as FieldOperations
  return {
    kinds,
    kindOf,
    alternatives,
    name: kinds.join(' | '),
    minimumBytes:
      1 + operations.reduce((least, fields) => Math.min(least, fields.minimumBytes), 2 ** 31),
    immutable: true,
    initial: () => {
      throw new RangeError(`a union has no initial value: declare option(${kinds.join(' | ')})`)
    },
    write: (writer, value) => {
      const index = kindOf(value)
      writer.byte(index)
      fieldsOf(index).write(writer, value as FieldObject)
    },
    read: (reader) => {
      const index = reader.byte()
      const kind = kinds[index]
      if (kind === undefined)
        throw new DecodeError(`kind ${index}, which is none of ${kinds.join(', ')}`)
      return fieldsOf(index).readKind(kind, reader) as Value
    },
    size: (value) => 1 + fieldsOf(kindOf(value)).size(value as FieldObject),
    copy: (value) => value,
    hash: (hash, value) => {
      const index = kindOf(value)
      return fieldsOf(index).hash(mix(hash, index), value as FieldObject)
    },
    measure: (value, into) => {
      const index = kindOf(value)
      fieldsOf(index).measure(mix(0, index), value as FieldObject, into)
      into.bytes += 1
    },
    equal: (left, right) =>
      left === right ||
      (left.kind === right.kind &&
        fieldsOf(kindOf(left)).equal(left as FieldObject, right as FieldObject)),
    freeze: (value) => fieldsOf(kindOf(value)).freeze(value as FieldObject),
    view: (value) => ({
      kind: value.kind as string,
      ...fieldsOf(kindOf(value)).view(value as FieldObject),
    }),
    rename: operations.some(({ namesNodes }) => namesNodes)
      ? (value, renaming) => {
          const changed = fieldsOf(kindOf(value)).renamed(value as FieldObject, renaming)
          return changed ? { ...value, ...(changed as Partial<Value>) } : value
        }
      : unchanged,
  }
}

/** The fields of one kind of a union. */
function alternative(kind: string, fields: Fields): FieldOperations {
  const operations = new FieldOperations(fields)
  if (operations.names.includes('kind')) {
    throw new RangeError(
      `${kind}.kind: a union tells its kinds apart by 'kind', so no field may have that name`,
    )
  }
  operations.refuseUnordered(kind)
  return operations
}
