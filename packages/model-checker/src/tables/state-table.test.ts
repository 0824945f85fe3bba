import fc from 'fast-check'
import { expect, test } from 'vitest'
import { StateTable } from './state-table.ts'

/** Mostly small values, so that vectors repeat, and now and then one that needs a wider packing. */
const value = fc.oneof(
  { weight: 60, arbitrary: fc.nat(1) },
  { weight: 3, arbitrary: fc.nat(300) },
  { weight: 1, arbitrary: fc.nat(2 ** 31 - 1) },
)
const batches = fc.integer({ min: 1, max: 40 }).chain((elements) => {
  const vector = fc.array(value, { minLength: elements, maxLength: elements })
  return fc.array(fc.array(vector, { minLength: 1 }), { minLength: 1, maxLength: 300, size: 'max' })
})

test('equal vectors get equal ids, alone or in batches, however they were written', () => {
  fc.assert(
    fc.property(batches, (all) => {
      const table = new StateTable(all[0]?.[0]?.length as number)
      const { vectors } = table
      const ids = new Map<string, number>()
      for (const [number, batch] of all.entries()) {
        for (const vector of batch) {
          if (number % 2 === 0) vectors.push(Int32Array.from(vector))
          else {
            vectors.pushCopy(0)
            for (const [element, one] of vector.entries()) vectors.setLast(element, one)
          }
        }
        if (batch.length > 1) table.prefetch()
        const found = batch.map((_, i) => {
          const id = batch.length > 1 ? table.enterCandidate(i) : table.enter()
          return { id, added: table.added }
        })
        vectors.length = table.count
        const expected = batch.map(String).map((key) => {
          const added = !ids.has(key)
          if (added) ids.set(key, ids.size)
          return { id: ids.get(key), added }
        })
        expect(found).toEqual(expected)
      }
      expect([...ids.values()].map((id) => String(vectors.vectorAt(id)))).toEqual([...ids.keys()])
    }),
    { numRuns: 15, seed: 1 },
  )
})

test('the predicted size covers the vectors that are added next', () => {
  const table = new StateTable(2)
  const predicted = table.bytesSoon
  for (let i = 0; i < 100_000; i += 1) {
    table.vectors.push(Int32Array.of(i, 7 * i))
    table.enter()
  }
  expect(table.count).toBe(100_000)
  // Each vector takes two words, and has a slot in a table that is at most three quarters full.
  expect(predicted).toBeGreaterThan(100_000 * (8 + 4 / 0.75))
  expect(table.bytesSoon).toBeGreaterThan(predicted)
})
