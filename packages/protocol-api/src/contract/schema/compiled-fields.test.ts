import fc from 'fast-check'
import { expect, test } from 'vitest'
import { compiledFields, type FieldCode } from './compiled-fields.ts'
import { list, option } from './composites.ts'
import { FieldOperations } from './fields.ts'
import { Reader } from './reader.ts'
import { int, natural, text } from './scalars.ts'
import type { FieldObject } from './type.ts'
import { Writer } from './writer.ts'

// Names that the generated code uses itself, and a reserved word.
const fields = { source: natural, seed: option(text), class: list(int) }
const values = fc.record({
  source: fc.maxSafeNat(),
  seed: fc.option(fc.string(), { nil: undefined }),
  class: fc.array(fc.integer()),
})

function resultsOf(
  operations: FieldCode | FieldOperations,
  value: FieldObject,
  other: FieldObject,
): unknown[] {
  const writer = new Writer()
  operations.write(writer, value)
  const reader = () => new Reader(writer.finish())
  const [read, copied, assigned]: [FieldObject, FieldObject, FieldObject] = [{}, {}, {}]
  const measured = { bytes: 0, hash: 0 }
  operations.readInto(reader(), read)
  operations.copyInto(value, copied)
  operations.assign(value, assigned)
  operations.measure(7, value, measured)
  const made = [
    read,
    copied,
    assigned,
    operations.copy(value),
    operations.read(reader()),
    operations.readKind('some', reader()),
  ]
  const nearly = Object.keys(fields).map((name) => ({ ...value, [name]: other[name] }))
  return [
    [writer.finish(), measured, operations.size(value), operations.hash(7, value)],
    made.map((one) => [Object.entries(one), one.class === value.class]),
    [copied, ...nearly].map((one) => operations.equal(value, one)),
  ]
}

test('the generated code agrees with the generic loops', () => {
  const compiled = compiledFields(Object.keys(fields), Object.values(fields)) as FieldCode
  fc.assert(
    fc.property(values, values, (value, other) => {
      expect(resultsOf(compiled, value, other)).toEqual(
        resultsOf(new FieldOperations(fields), value, other),
      )
    }),
  )
})

test.each(['two words', 'a); throw (1', '1st', 'a\n'])(
  'the name %j is never put into generated code',
  (name) => {
    expect(compiledFields([name], [natural])).toBeUndefined()
    const operations = new FieldOperations({ [name]: natural })
    const sizes = Array.from({ length: 1_000 }, () => operations.size({ [name]: 200 }))
    expect(new Set(sizes)).toEqual(new Set([2]))
  },
)
