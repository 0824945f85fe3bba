import { expect, test } from 'vitest'
import { topologyNames, topologyOf } from './topologies.ts'

test.each([
  ['grid', { a: 'db', b: 'eca', c: 'b', d: 'ae', e: 'bd' }],
  ['line', { a: 'b', b: 'ac', c: 'bd', d: 'ce', e: 'd' }],
  ['total', { a: 'bcde', b: 'acde', c: 'abde', d: 'abce', e: 'abcd' }],
  ['tree', { a: 'bc', b: 'ade', c: 'a', d: 'b', e: 'b' }],
  ['tree3', { a: 'bcd', b: 'ae', c: 'a', d: 'a', e: 'b' }],
])("the %s of five nodes is Maelstrom's", (name, expected) => {
  const entries = Object.entries(topologyOf(name, [...'abcde']))
  expect(Object.fromEntries(entries.map(([id, ids]) => [id, ids.join('')]))).toEqual(expected)
})

test.each(topologyNames)('%s is symmetric and connected at every size', (name) => {
  for (let count = 1; count <= 26; count++) {
    const ids = Array.from({ length: count }, (_, node) => `n${node}`)
    const topology = topologyOf(name, ids)
    const reached = new Set(['n0'])
    for (const id of reached) for (const other of topology[id]!) reached.add(other)
    expect(reached.size).toBe(count)
    expect(ids.every((id) => topology[id]!.every((one) => topology[one]!.includes(id)))).toBe(true)
  }
})
