import { compiledFields } from '#compiled-fields'
import type { FieldCode } from './compiled-fields.ts'
import { FieldLoops } from './field-loops.ts'
import type { Reader } from './reader.ts'
import { type Renaming, unchanged } from './rename.ts'
import type { FieldObject, Immutable, Measured, Type, View } from './type.ts'
import type { Writer } from './writer.ts'

/** Named fields in declaration order: the contents of a struct, a message, a record or a state. */
// biome-ignore lint/suspicious/noExplicitAny: a type is invariant in its values, so no other argument admits every one
export type Fields = { readonly [name: string]: Type<any> }

/** The values of fields, mutable. */
export type FieldValues<F extends Fields> = {
  -readonly [K in keyof F]: F[K] extends Type<infer T> ? T : never
}

/** The values of fields, read-only. */
export type ImmutableFields<F extends Fields> = {
  readonly [K in keyof F]: F[K] extends Type<infer T> ? Immutable<T> : never
}

/**
 * The values of the fields of a message, record or command, read-only. The exception is a list inside a struct. It
 * keeps its type, so that a node can store a struct that it has received, such as a certificate, in its state.
 */
export type KindFields<F extends Fields> = {
  readonly [K in keyof F]: F[K] extends Type<infer T> ? Storable<T> : never
}

/** `Immutable<T>`, except that a struct stays assignable to its own type. */
type Storable<T> =
  T extends ReadonlyArray<infer E>
    ? ReadonlyArray<Storable<E>>
    : Immutable<T> extends T
      ? Immutable<T>
      : Readonly<T>

/** The derived operations on a list of fields, for any object that has them. */
export class FieldOperations {
  readonly names: readonly string[]
  readonly types: readonly Type<unknown>[]
  readonly minimumBytes: number
  readonly #renames: readonly Type<unknown>['rename'][]
  #code: FieldCode

  constructor(fields: Fields) {
    this.names = Object.keys(fields)
    this.types = this.names.map((name) => fields[name] as Type<unknown>)
    this.minimumBytes = this.types.reduce((sum, type) => sum + type.minimumBytes, 0)
    this.#renames = this.types.map((type) => type.rename)
    this.#code = new FieldLoops(this.names, this.types, () => {
      this.#code = compiledFields(this.names, this.types) ?? this.#code
    })
  }

  /** The first field that holds a set or a map. */
  get unorderedField(): string | undefined {
    return this.names.find((_, i) => this.types[i]?.unordered)
  }

  /** Whether any field may name a node. */
  get namesNodes(): boolean {
    return this.#renames.some((rename) => rename !== unchanged)
  }

  /**
   * For values that are sent, recorded or shared: a set or a map would arrive in another order than
   * it left.
   * @throws RangeError if a field holds a set or a map
   */
  refuseUnordered(owner: string): void {
    const field = this.unorderedField
    if (field === undefined) return
    throw new RangeError(
      `${owner}.${field} holds a set or a map, whose order is not part of its value: use a list`,
    )
  }

  initialise(target: FieldObject): void {
    for (let i = 0; i < this.names.length; i += 1) {
      target[this.names[i] as string] = (this.types[i] as Type<unknown>).initial()
    }
  }

  /**
   * Like `initialise`, on an object that lacks the fields. Defined rather than assigned: V8 keeps an
   * object fast through any number of definitions, but makes it a dictionary, twenty times slower to
   * read, after a dozen assignments of computed names.
   */
  define(target: object): void {
    for (let i = 0; i < this.names.length; i += 1) {
      const name = this.names[i] as string
      const value = (this.types[i] as Type<unknown>).initial()
      Object.defineProperty(target, name, {
        value,
        writable: true,
        enumerable: true,
        configurable: true,
      })
      // V8 takes a field that was written once for a constant, and throws its code away when it changes.
      ;(target as FieldObject)[name] = value
    }
  }

  write(writer: Writer, source: FieldObject): void {
    this.#code.write(writer, source)
  }

  read(reader: Reader): FieldObject {
    return this.#code.read(reader)
  }

  /** Reads the fields of one kind of a union. */
  readKind(kind: string, reader: Reader): FieldObject {
    return this.#code.readKind(kind, reader)
  }

  readInto(reader: Reader, target: FieldObject): void {
    this.#code.readInto(reader, target)
  }

  size(source: FieldObject): number {
    return this.#code.size(source)
  }

  copy(source: FieldObject): FieldObject {
    return this.#code.copy(source)
  }

  copyInto(source: FieldObject, target: FieldObject): void {
    this.#code.copyInto(source, target)
  }

  /** Like `copyInto`, but both objects then hold the very same values. */
  assign(source: FieldObject, target: FieldObject): void {
    this.#code.assign(source, target)
  }

  hash(seed: number, source: FieldObject): number {
    return this.#code.hash(seed, source)
  }

  /** `size` and `hash` in one call. */
  measure(seed: number, source: FieldObject, into: Measured): void {
    this.#code.measure(seed, source, into)
  }

  equal(left: FieldObject, right: FieldObject): boolean {
    return this.#code.equal(left, right)
  }

  /** The renamed values of the fields that this changes; undefined where it changes none. */
  renamed(source: FieldObject, renaming: Renaming): FieldObject | undefined {
    const { names } = this
    let changed: FieldObject | undefined
    for (let i = 0; i < names.length; i += 1) {
      const name = names[i] as string
      const rename = this.#renames[i] as Type<unknown>['rename']
      const after = rename(source[name], renaming)
      if (after === source[name]) continue
      changed ??= {}
      changed[name] = after
    }
    return changed
  }

  /** The fields in which two objects differ, for error messages. */
  differing(left: FieldObject, right: FieldObject): string[] {
    return this.names.filter(
      (name, i) => !(this.types[i] as Type<unknown>).equal(left[name], right[name]),
    )
  }

  freeze(source: FieldObject): void {
    for (let i = 0; i < this.names.length; i += 1) {
      ;(this.types[i] as Type<unknown>).freeze(source[this.names[i] as string])
    }
    Object.freeze(source)
  }

  view(source: FieldObject): { [name: string]: View } {
    const view: { [name: string]: View } = {}
    for (let i = 0; i < this.names.length; i += 1) {
      const name = this.names[i] as string
      view[name] = (this.types[i] as Type<unknown>).view(source[name])
    }
    return view
  }
}
