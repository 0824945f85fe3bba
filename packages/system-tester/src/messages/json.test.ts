import fc from 'fast-check'
import { expect, test } from 'vitest'
import { canonicalText, type Json, jsonText, parseJson } from './json.ts'

const large = fc
  .bigInt({ min: 2n ** 53n, max: 2n ** 70n })
  .chain((value) => fc.constantFrom(value, -value))
const text = fc.oneof(
  fc.string({ unit: 'binary' }),
  large.map(String),
  large.map((value) => `n${value}\\"`),
)
const { json } = fc.letrec<{ json: Json }>((tie) => ({
  json: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(null, true, 1e300, 0.1234567890123456),
    fc.integer(),
    large,
    text,
    fc.array(tie('json'), { maxLength: 3 }),
    fc.dictionary(text, tie('json'), { maxKeys: 3, noNullPrototype: true }),
  ),
}))

test('every value survives, also integers beyond 2^53 and texts that look like them', () => {
  fc.assert(
    fc.property(json, (value) => {
      expect(parseJson(jsonText(value))).toEqual(value)
    }),
  )
})

test('ids that differ only beyond 2^53 stay different, and the order of fields does not count', () => {
  const texts = [
    '{"a":9007199254740993,"b":1}',
    '{"b":1,"a":9007199254740993}',
    '{"a":9007199254740992,"b":1}',
  ]
  const [one, reordered, other] = texts.map((line) => canonicalText(parseJson(line)))
  expect([reordered === one, other === one]).toEqual([true, false])
})
