import { expect, test } from 'vitest'
import { filmed } from '../testing/filmed.ts'
import { sayingsAt } from './sayings.ts'

test('relayed copies of an order are its children in the tree', () => {
  const film = filmed({
    protocol: 'byzantine-generals',
    nodes: 4,
    seed: 2,
    byzantine: ['3=relays-opposite'],
  })
  const hearsay = film.family.hearsay?.[1] ?? []
  const [order] = sayingsAt(hearsay, film.toMicros)
  expect(order).toMatchObject({ path: [0], said: 'attack', taken: 'attack' })
  expect(order?.repeated.map(({ path, said }) => [path.join(), said])).toEqual([
    ['0,2', 'attack'],
    ['0,3', 'retreat'],
  ])
  expect(sayingsAt(hearsay, 0).flatMap(({ said }) => said ?? [])).toEqual([])
})
