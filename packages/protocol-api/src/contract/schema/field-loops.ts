import type { Reader } from './reader.ts'
import type { FieldObject, Measured, Type } from './type.ts'
import type { Writer } from './writer.ts'

type Field = { readonly name: string } & Pick<
  Type<unknown>,
  'write' | 'read' | 'size' | 'hash' | 'equal' | 'copy'
>

/** Most lists of fields are hardly used in a run, and compiling them would only slow its start. */
const usesUntilHot = 50

/** The operations on a list of fields, as plain loops. */
export class FieldLoops {
  readonly #fields: readonly Field[]
  readonly #becameHot: () => void
  #uses = 0

  /** @param becameHot is called once, when the loops have run often enough to be worth compiling */
  constructor(names: readonly string[], types: readonly Type<unknown>[], becameHot: () => void) {
    // Types have many shapes, so looking a function up in one costs as much as calling it.
    this.#fields = types.map(({ write, read, size, hash, equal, copy }, i) => {
      return { name: names[i] as string, write, read, size, hash, equal, copy }
    })
    this.#becameHot = becameHot
  }

  write(writer: Writer, source: FieldObject): void {
    for (const { name, write } of this.#use()) write(writer, source[name])
  }

  read(reader: Reader): FieldObject {
    return this.readInto(reader, {})
  }

  readKind(kind: string, reader: Reader): FieldObject {
    return this.readInto(reader, { kind })
  }

  readInto(reader: Reader, target: FieldObject): FieldObject {
    for (const { name, read } of this.#use()) target[name] = read(reader)
    return target
  }

  size(source: FieldObject): number {
    let total = 0
    for (const { name, size } of this.#use()) total += size(source[name])
    return total
  }

  hash(seed: number, source: FieldObject): number {
    let mixed = seed
    for (const { name, hash } of this.#use()) mixed = hash(mixed, source[name])
    return mixed
  }

  measure(seed: number, source: FieldObject, into: Measured): void {
    into.bytes = 0
    into.hash = seed
    for (const { name, size, hash } of this.#use()) {
      const value = source[name]
      into.bytes += size(value)
      into.hash = hash(into.hash, value)
    }
  }

  equal(left: FieldObject, right: FieldObject): boolean {
    for (const { name, equal } of this.#use()) if (!equal(left[name], right[name])) return false
    return true
  }

  copy(source: FieldObject): FieldObject {
    return this.copyInto(source, {})
  }

  copyInto(source: FieldObject, target: FieldObject): FieldObject {
    for (const { name, copy } of this.#use()) target[name] = copy(source[name])
    return target
  }

  assign(source: FieldObject, target: FieldObject): void {
    for (const { name } of this.#use()) target[name] = source[name]
  }

  #use(): readonly Field[] {
    if (++this.#uses === usesUntilHot) this.#becameHot()
    return this.#fields
  }
}
