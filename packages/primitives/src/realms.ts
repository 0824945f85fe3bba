/**
 * Type tests that also accept a value from another realm, where `instanceof` fails. Jest runs each test file in its own
 * realm, so a protocol that is defined there has other built-in classes than the library. Only `Uint8Array` is shared.
 */

/** Whether the value is of this built-in class in another realm. An object of this realm skips the slower test. */
function isForeign(value: unknown, name: string): boolean {
  if (typeof value !== 'object' || value instanceof Object) return false
  return Object.prototype.toString.call(value) === `[object ${name}]`
}

export function isMap(value: unknown): value is Map<unknown, unknown> {
  return value instanceof Map || isForeign(value, 'Map')
}

export function isSet(value: unknown): value is Set<unknown> {
  return value instanceof Set || isForeign(value, 'Set')
}

export function isError(value: unknown): value is Error {
  return value instanceof Error || isForeign(value, 'Error')
}

export function isPromise(value: unknown): value is Promise<unknown> {
  return value instanceof Promise || isForeign(value, 'Promise')
}

/** Whether the value's prototype is `Object.prototype`, as that of an object literal is. */
export function isPlainObject(value: unknown): boolean {
  const prototype = Object.getPrototypeOf(value ?? 0)
  if (prototype === Object.prototype) return true
  if (prototype === null || Object.getPrototypeOf(prototype) !== null) return false
  return prototype.constructor?.prototype === prototype
}
