import fc from 'fast-check'
import { expect, test } from 'vitest'
import { encodeValue } from './encode.ts'
import { encodeSmallResult } from './small-result.ts'

const prefix = Uint8Array.of(7, 8)
const key = fc.oneof(
  fc.string({ unit: 'binary' }),
  fc.constantFrom('result', '__proto__', '0', '\ud800'),
)
const primitive = fc.oneof(
  fc.maxSafeInteger(),
  fc.string({ unit: 'binary', maxLength: 200, size: 'max' }),
  fc.constantFrom(undefined, null, true, false, 0, -0, 0.5, 1n, '\udc00'),
)

test("a small result has the general encoder's bytes, since replicas of all releases compare them", () => {
  fc.assert(
    fc.property(fc.oneof(primitive, fc.dictionary(key, primitive), fc.anything()), (result) => {
      const bytes = encodeSmallResult(prefix, result)
      fc.pre(bytes !== undefined)
      expect([...bytes]).toEqual([...prefix, ...encodeValue({ result }, '')])
    }),
    { numRuns: 500 },
  )
})

test.each([
  ['a frozen object', Object.freeze({ a: 1 })],
  ['a getter', Object.defineProperty({}, 'total', { get: () => 1, enumerable: true })],
  ['a hidden property', Object.defineProperty({}, 'total', { value: 1 })],
  ['a symbol as a key', { [Symbol.iterator]: 1 }],
  ['a Proxy', new Proxy({}, {})],
  ['an instance of a class', new AbortController()],
  ['a function', { run: () => 1 }],
])('%s is left to the general encoder', (_, result) => {
  expect(encodeSmallResult(prefix, result)).toBeUndefined()
})
