import {
  type FieldObject,
  mix,
  mixBytes,
  mixText,
  requestId,
  type Type,
} from '@quorate/protocol-api'
import type { IdealSignatures } from '@quorate/protocol-api/ideal-crypto/signatures'
import { PairMap } from '../node/pair-map.ts'

/** What is left of a state or a message without its signatures, node ids and exact contents. */
export interface Abstraction {
  /** Equal abstractions have the same id. */
  readonly id: number
  /** A hash of the booleans, the enumerations and the kinds of unions. */
  readonly modes: number
  /** A hash of those, of which options are present, and of the sizes of collections. */
  readonly flags: number
  /** Terms, views and indexes. Only their order matters. */
  readonly numbers: readonly number[]
  /** The hashes of values and digests. Only their equality matters. */
  readonly values: readonly number[]
}

type Fields = NonNullable<Type<unknown>['fields']>

/** Of a log, only the length up to this and the last entries are kept. */
const maxLength = 3
const lastEntries = 2

/** Abstracts values by their schema. */
export class Abstractions {
  readonly #signatures: IdealSignatures
  readonly #keepsCollections: boolean
  readonly #known = new PairMap<Abstraction>()
  #self = 0
  #modes = 0
  #flags = 0
  #numbers: number[] = []
  #values: number[] = []

  constructor(signatures: IdealSignatures, keepsCollections: boolean) {
    this.#signatures = signatures
    this.#keepsCollections = keepsCollections
  }

  /** @param self the node that holds the value; other node ids are all alike */
  of(types: readonly Type<unknown>[], parts: readonly unknown[], self: number): Abstraction {
    this.#self = self
    this.#modes = 0
    this.#flags = 0
    this.#numbers = []
    this.#values = []
    for (let i = 0; i < types.length; i += 1) this.#add(types[i] as Type<unknown>, parts[i], false)
    const [modes, numbers, values] = [this.#modes, this.#numbers, this.#values]
    const flags = mix(this.#flags, modes)
    let key = flags
    for (const number of numbers) key = mix(key, number)
    for (const value of values) key = mix(key, value)
    const known = this.#known
    const id = known.values.length + 1
    return known.get(key >> 1) ?? known.add({ id, modes, flags, numbers, values }, key >> 1)
  }

  #add(type: Type<unknown>, value: unknown, isInCollection: boolean): void {
    if (type.present) {
      this.#flag(value === undefined ? 0 : 1)
      if (value !== undefined) this.#add(type.present, value, isInCollection)
    } else if (type.element || type.keys) {
      if (this.#keepsCollections && !isInCollection) this.#addCollection(type, value)
    } else if (type.alternatives) {
      const { kind } = value as { readonly kind: string }
      this.#modes = mixText(this.#modes, kind)
      this.#addFields(type.alternatives[kind] as Fields, value, isInCollection)
    } else if (type.fields) {
      if (type.fields !== requestId.fields) this.#addFields(type.fields, value, isInCollection)
    } else if (type.name === 'nodeId') {
      if (!isInCollection) this.#flag(value === this.#self ? 1 : 0)
    } else this.#addScalar(type, value)
  }

  #addFields(fields: Fields, value: unknown, isInCollection: boolean): void {
    for (const name in fields)
      this.#add(fields[name] as Type<unknown>, (value as FieldObject)[name], isInCollection)
  }

  #addScalar(type: Type<unknown>, value: unknown): void {
    if (typeof value === 'number' || typeof value === 'bigint') this.#numbers.push(Number(value))
    else if (typeof value === 'boolean' || type.names) this.#modes = type.hash(this.#modes, value)
    else if (!(value instanceof Uint8Array)) this.#values.push(type.hash(0, value))
    else if (value.length === 0) this.#flag(2)
    else if (this.#signatures.signerOf(value) === undefined) this.#values.push(mixBytes(0, value))
  }

  #addCollection({ element, keys, values }: Type<unknown>, collection: unknown): void {
    if (element) {
      const elements = collection as readonly unknown[]
      this.#flag(Math.min(elements.length, maxLength))
      for (const one of elements.slice(-lastEntries)) this.#add(element, one, true)
      return
    }
    const entries = collection as ReadonlyMap<unknown, unknown>
    // A collection by node mostly counts votes, and the count soon leads to another change.
    if (keys?.name === 'nodeId' || !values) return this.#flag(Math.min(entries.size, 1))
    this.#flag(Math.min(entries.size, maxLength))
    for (const key of [...entries.keys()].sort(keys?.compare).slice(-lastEntries))
      this.#add(values, entries.get(key), true)
  }

  #flag(flag: number): void {
    this.#flags = mix(this.#flags, flag)
  }
}
