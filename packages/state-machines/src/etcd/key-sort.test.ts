import fc from 'fast-check'
import { expect, test } from 'vitest'
import { withoutPauses } from '../pieces.ts'
import { KeySort } from './key-sort.ts'
import { bytesOf } from './protobuf.ts'

test('it agrees with a stable sort of strings', () => {
  const key = fc.string({ unit: fc.constantFrom('\0', 'a', 'ÿ', 'prefix'), maxLength: 4 })
  fc.assert(
    fc.property(fc.array(key, { maxLength: 400, size: 'max' }), key, (endings, prefix) => {
      const keys = endings.map((ending) => prefix + ending)
      const sort = new KeySort()
      for (const one of keys) sort.add(bytesOf(one), 0, one.length)
      const plain = [...keys.entries()].sort(
        ([, one], [, other]) => Number(one > other) - Number(one < other),
      )
      expect([...withoutPauses(sort.sorting())]).toEqual(plain.map(([number]) => number))
    }),
  )
})
