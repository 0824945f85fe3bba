import fc from 'fast-check'
import { expect, test } from 'vitest'
import { PairTable } from './pair-table.ts'

test('returns the value of every pair that was added, and of no other', () => {
  const pair = fc.tuple(fc.integer({ min: -3, max: 40 }), fc.oneof(fc.nat(40), fc.integer()))
  const pairs = fc.uniqueArray(pair, { selector: String, maxLength: 500, size: 'max' })
  fc.assert(
    fc.property(pairs, (all) => {
      const table = new PairTable()
      const before = all.map(([first, second], value) => {
        const known = table.get(first, second)
        table.add(first, second, value)
        return known
      })
      expect(before).toEqual(all.map(() => -1))
      expect(all.map(([first, second]) => table.get(first, second))).toEqual([...all.keys()])
    }),
    { numRuns: 20, seed: 1 },
  )
})
