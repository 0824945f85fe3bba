import { FieldOperations, type Fields, type ImmutableFields } from './fields.ts'
import { unchanged } from './rename.ts'
import type { FieldObject, SharedMark, Type, View } from './type.ts'

/** An immutable value that any number of nodes, messages and records hold by reference. */
export type SharedValue<F extends Fields> = ImmutableFields<F> & SharedMark

/** A shared type is also the only way to make its values: `Entry({ term, command })`. */
export interface SharedType<F extends Fields> extends Type<SharedValue<F>> {
  (values: ImmutableFields<F>): SharedValue<F>
}

/** One class for all shared types. With private members for each type, V8 could not cache where these are. */
class Remembering {
  #hash: number | undefined = undefined
  #size: number | undefined = undefined

  static hashOf(value: Remembering, operations: FieldOperations): number {
    value.#hash ??= operations.hash(0, value as unknown as FieldObject)
    return value.#hash
  }

  static sizeOf(value: Remembering, operations: FieldOperations): number {
    value.#size ??= operations.size(value as unknown as FieldObject)
    return value.#size
  }
}

/**
 * An immutable type whose values are passed by reference, such as the entries of a log. The hash and size of a value
 * are computed once, and cached in private members. A spread (`{ ...value }`) does not copy those members, so hashing a
 * spread copy throws.
 * @throws RangeError for a field that holds a set or a map
 */
export function shared<const F extends Fields>(name: string, fields: F): SharedType<F> {
  const operations = new FieldOperations(fields)
  operations.refuseUnordered(name)

  class Shared extends Remembering {
    // biome-ignore lint/complexity/noUselessConstructor: V8 calls the default one in a slower way
    constructor() {
      super()
    }
  }

  type Value = SharedValue<F>
  const inside = (value: object): Shared => {
    // The first test is quicker, but a field may have that name.
    if (value.constructor !== Shared && !(value instanceof Shared))
      throw new TypeError(`this value was not made by ${name}(...)`)
    return value as Shared
  }
  const fieldsOf = (value: Value): FieldObject => value as unknown as FieldObject

  const make = (values: ImmutableFields<F>): Value => {
    const value = new Shared()
    operations.assign(values as FieldObject, value as unknown as FieldObject)
    return value as unknown as Value
  }

  const type: Type<Value> = {
    name,
    fields,
    minimumBytes: operations.minimumBytes,
    immutable: true,
    initial: () => {
      throw new RangeError(`${name} has no initial value: declare option(${name})`)
    },
    write: (writer, value) => operations.write(writer, fieldsOf(value)),
    read: (reader) => {
      const value = new Shared()
      operations.readInto(reader, value as unknown as FieldObject)
      return value as unknown as Value
    },
    size: (value) => Remembering.sizeOf(inside(value), operations),
    copy: (value) => value,
    hash: (hash, value) =>
      (Math.imul(hash, 31) + Remembering.hashOf(inside(value), operations)) | 0,
    equal: (left, right) =>
      left === right ||
      (Remembering.hashOf(inside(left), operations) ===
        Remembering.hashOf(inside(right), operations) &&
        operations.equal(fieldsOf(left), fieldsOf(right))),
    freeze: (value) => {
      if (!Object.isFrozen(value)) operations.freeze(fieldsOf(value))
    },
    view: (value): View => operations.view(fieldsOf(value)),
    rename: operations.namesNodes
      ? (value, renaming) => {
          const changed = operations.renamed(fieldsOf(value), renaming)
          return changed
            ? make({ ...fieldsOf(value), ...changed } as unknown as ImmutableFields<F>)
            : value
        }
      : unchanged,
  }
  // A function's own `name` cannot be assigned, only defined.
  return Object.defineProperties(make, Object.getOwnPropertyDescriptors(type)) as SharedType<F>
}

/**
 * A type with its own encoding, such as a block in Bitcoin's format. The values must be immutable. They must not
 * contain node ids, unless the type has a `rename` function.
 */
export function immutable<T>(
  type: Pick<
    Type<T>,
    'name' | 'minimumBytes' | 'write' | 'read' | 'size' | 'hash' | 'equal' | 'view'
  > &
    Partial<Pick<Type<T>, 'rename'>>,
): Type<T> {
  return {
    rename: unchanged,
    ...type,
    immutable: true,
    initial: () => {
      throw new RangeError(`${type.name} has no initial value: declare option(${type.name})`)
    },
    copy: (value) => value,
    freeze: () => {},
  }
}

/**
 * Marks a state field that must survive a crash. Only the node's method `apply`, which applies a record of the
 * write-ahead log, may write such a field.
 */
export function durable<T>(type: Type<T>): Type<T> & { readonly durable: true } {
  return { ...type, durable: true }
}
