import { withoutPauses } from '@quorate/state-machines/pieces'
import { parse, stringify } from 'devalue'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { encoding } from './encode.ts'
import { parseFlat, stringifyFlat } from './flat-json.ts'

const encoded = (value: unknown) => withoutPauses(encoding(value, 'value'))
const key = fc.oneof(fc.string(), fc.constantFrom('__proto__', 'toJSON', '0', '<', '\ud800'))
const json = fc.anything({ key, stringUnit: 'binary' })
const anything = fc.anything({
  key,
  withBigInt: true,
  withDate: true,
  withMap: true,
  withNullPrototype: true,
  withSparseArray: true,
  withTypedArray: true,
})
const values = fc.oneof(json, anything).map((value) => ({ list: [value, { again: value }] }))

test("the text is devalue's, and is written only for a value that survives it", () => {
  fc.assert(
    fc.property(values, (value) => {
      const text = stringifyFlat(value)
      fc.pre(text !== undefined)
      expect(text).toBe(stringify(value))
      expect(stringifyFlat(value, value.list)).toBe(text)
      expect(encoded(parse(text as string))).toEqual(encoded(value))
    }),
    { numRuns: 1_000 },
  )
})

/** Skips a value that devalue cannot write. */
function textOf(value: unknown): string {
  try {
    return stringify(value)
  } catch {
    throw new fc.PreconditionFailure()
  }
}

test('any text of devalue gives the value that devalue reads', () => {
  fc.assert(
    fc.property(values, (value) => {
      const text = textOf(value)
      expect(encoded(parseFlat(text))).toEqual(encoded(parse(text)))
    }),
    { numRuns: 1_000 },
  )
})

test('escapes, repeated values and cycles', () => {
  const value: Record<string, unknown> = { '<a>': '</b>\u2028\u2029"\n', list: [1, 1, undefined] }
  value.self = value
  expect(stringifyFlat(value)).toBe(stringify(value))
  expect(parseFlat(stringify(value))).toStrictEqual(value)
})

test.each([
  ['a frozen object', Object.freeze({})],
  ['an array with a property', Object.assign([1], { note: 1 })],
  ['a getter', Object.defineProperty({}, 'total', { get: () => 1, enumerable: true })],
  ['a Proxy', new Proxy({}, {})],
  ['a function', () => 1],
  ['minus zero after zero', [0, -0]],
  ['a lone surrogate', '\udc00'],
  ['a deep value', JSON.parse(`${'['.repeat(300)}${']'.repeat(300)}`)],
])('%s is left to the general encoder', (_, value) => {
  expect(stringifyFlat({ value })).toBeUndefined()
})

test.each(['[]', '{}', '[[1]]', '[{"a":"0"}]', '[{"__proto__":0}]'])('%s is refused', (text) => {
  expect(() => parseFlat(text)).toThrow()
})
