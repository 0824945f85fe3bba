import fc from 'fast-check'
import { expect, test } from 'vitest'
import { VectorTable } from './vector-table.ts'

function enter(table: VectorTable, vector: readonly number[]): { id: number; added: boolean } {
  table.reserve(vector.length).set(vector, table.end)
  const id = table.enter(vector.length)
  return { id, added: table.added }
}

function contentOf(table: VectorTable, id: number): number[] {
  return [...table.wordsOf(id).subarray(table.start(id), table.stop(id))]
}

const word = fc.oneof(fc.integer({ min: 0, max: 3 }), fc.integer())

test('equal vectors share an id, and new ones get ids in order', () => {
  fc.assert(
    fc.property(fc.array(fc.array(word, { maxLength: 5 }), { maxLength: 60 }), (vectors) => {
      const table = new VectorTable()
      const ids = new Map<string, number>()
      for (const vector of vectors) {
        const known = ids.get(String(vector))
        const { id, added } = enter(table, vector)
        expect({ id, added }).toEqual({
          id: known ?? ids.size,
          added: known === undefined,
        })
        ids.set(String(vector), id)
        expect([...table.wordsOf(id).subarray(table.start(id), table.stop(id))]).toEqual(vector)
      }
      expect(table.count).toBe(ids.size)
    }),
  )
})

test('a table keeps all vectors as it grows', () => {
  const table = new VectorTable()
  // More words than a chunk has, in vectors that do not divide it evenly.
  const vectors = Array.from({ length: 150_000 }, (_, i) => [
    i % 7,
    i,
    ~i,
    ...[1, 2, 3, 4].slice(i % 5),
  ])
  const asExpected = (added: boolean): boolean =>
    vectors.every((vector, id) => {
      const entered = enter(table, vector)
      return entered.id === id && entered.added === added
    })
  expect(asExpected(true)).toBe(true)
  expect(asExpected(false)).toBe(true)
  for (const id of [0, 1, 100_000, vectors.length - 1])
    expect(contentOf(table, id)).toEqual(vectors[id])
  vectors.forEach((vector, id) => {
    if (table.stop(id) - table.start(id) !== vector.length) expect.unreachable()
  })
})
