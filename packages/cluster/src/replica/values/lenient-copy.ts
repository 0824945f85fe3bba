import { types } from 'node:util'
import { decoding } from './decode.ts'
import { Encoder } from './encode.ts'
import { hiddenKey, type Listing, named, type Parts, replacedPrototype } from './parts.ts'
import { forEachInSteps, type Steps } from './steps.ts'
import { Walk } from './walk.ts'

/**
 * Like `copying`, but it accepts what is not plain data, so that a migration can repair such a state. An instance
 * keeps its prototype and gets copies of its own properties. A function, and an object with contents that only its
 * class can reach, is kept by reference.
 */
export function* copyingLeniently<T>(value: T): Steps<T> {
  return yield* yield* capturingLeniently(value)
}

/** The first half of `copyingLeniently`. It returns the second half, during which the value may change again. */
export function* capturingLeniently<T>(value: T): Steps<Steps<T>> {
  const encoder = new LenientEncoder()
  for (const walk = new Walk(value, '', encoder); walk.step(); ) yield
  const bytes = yield* encoder.finishing()
  return decoding(bytes, encoder.given) as Steps<T>
}

/** Encodes what is not plain data as a plain object, and notes which object the decoder shall fill in its place. */
class LenientEncoder extends Encoder {
  readonly given = new Map<number, object>()

  notPlain(value: object, what: string): Listing {
    if (what === replacedPrototype || what === hiddenKey || hasOnlyProperties(value))
      return this.#listingInstance(value)
    this.given.set(this.objectCount, value)
    return named(value, 'Object', [], [])
  }

  *#listingInstance(instance: object): Steps<Parts> {
    const copy = Object.setPrototypeOf(
      Array.isArray(instance) ? [] : {},
      Object.getPrototypeOf(instance),
    )
    this.given.set(this.objectCount, copy)
    const keys: string[] = []
    const items: unknown[] = []
    yield* forEachInSteps(Reflect.ownKeys(instance), (key) => {
      const property = Object.getOwnPropertyDescriptor(instance, key) as PropertyDescriptor
      if (typeof key === 'string' && property.enumerable && 'value' in property) {
        keys.push(key)
        items.push(property.value)
      } else Object.defineProperty(copy, key, property)
    })
    return named(instance, 'Object', keys, items)
  }
}

/** False for a built-in class and its subclasses, and for a class whose source names a private field. */
function hasOnlyProperties(value: object): boolean {
  if (types.isProxy(value) || Object.prototype.toString.call(value) !== '[object Object]')
    return false
  for (let type = Object.getPrototypeOf(value); type; type = Object.getPrototypeOf(type))
    if (/\.#[\w$]/.test(String(type.constructor))) return false
  return true
}
