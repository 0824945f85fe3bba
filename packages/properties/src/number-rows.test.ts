import fc from 'fast-check'
import { expect, test } from 'vitest'
import { NumberRows } from './number-rows.ts'

test('rows behave like a map, however sparse they are', () => {
  const row = fc.oneof(fc.nat(40), fc.integer({ min: 4_090, max: 4_100 }), fc.maxSafeNat())
  const cell = fc.record({ row, column: fc.nat(2), value: fc.double({ noNaN: true }) })
  fc.assert(
    fc.property(fc.array(cell, { maxLength: 40 }), fc.array(cell), (written, others) => {
      const rows = new NumberRows(3)
      const plain = new Map<string, number>()
      for (const { row, column, value } of written) {
        rows.set(row, column, value)
        plain.set(`${row} ${column}`, value)
      }
      for (const { row, column } of [...written, ...others])
        expect(rows.get(row, column)).toBe(plain.get(`${row} ${column}`) ?? Number.NaN)
    }),
  )
})
