import { describeValue } from '@quorate/protocol-api/contract/schema/mismatch'

// The state holds each value as JSON, so that no rule can change a value that an earlier block's state shares.

/** Without a limit, the size of a machine's stack would decide whether a transaction is valid. */
const maxDepth = 64

/** @throws RangeError unless the key is text that UTF-8 can encode */
export function checkKey(key: unknown): void {
  if (typeof key !== 'string')
    throw new RangeError(`a key of the state must be a string, not ${describeValue(key)}`)
  if (/\p{Surrogate}/u.test(key))
    throw new RangeError('a key of the state must not contain half of a surrogate pair')
}

/** @throws RangeError if JSON would not give the same value back */
export function jsonOf(key: string, value: unknown): string {
  const flaw = flawOf(value, 0)
  if (flaw === undefined) return JSON.stringify(value)
  throw new RangeError(
    `the value of ${JSON.stringify(key)} has ${flaw}, but the state holds only finite numbers, strings, booleans, null, arrays and plain objects`,
  )
}

/** Objects get no prototype, so a name from a transaction, such as `constructor`, is an ordinary name in them. */
export function parsedValue(json: string): unknown {
  if (!json.includes('{')) return JSON.parse(json)
  return JSON.parse(json, (_, part: unknown) =>
    isPlainObject(part) ? Object.setPrototypeOf(part, null) : part,
  )
}

export function isPlainObject(value: unknown): value is object {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false
  // A test runner may give the rules another `Object.prototype` than this file has.
  const prototype: unknown = Object.getPrototypeOf(value)
  return prototype === null || Object.getPrototypeOf(prototype) === null
}

function flawOf(value: unknown, depth: number): string | undefined {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return undefined
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : String(value)
  if (!Array.isArray(value) && !isPlainObject(value))
    return typeof value === 'bigint' ? `the BigInt ${value}n` : describeValue(value)
  if (depth === maxDepth) return `more than ${maxDepth} levels`
  // An array may have a huge length and only holes. Its iterator stops at the first hole, which is undefined.
  for (const part of Array.isArray(value) ? value : Object.values(value)) {
    const flaw = flawOf(part, depth + 1)
    if (flaw !== undefined) return flaw
  }
  return undefined
}
