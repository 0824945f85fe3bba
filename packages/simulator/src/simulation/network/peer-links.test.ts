import { Random } from '@quorate/primitives/random'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { noLink } from './connections.ts'
import { peerGraph } from './peer-graph.ts'
import { PeerLinks } from './peer-links.ts'

test('every link has a unique number, and unlinked pairs have none', () => {
  fc.assert(
    fc.property(fc.nat(), fc.integer({ min: 1, max: 30 }), fc.nat(5), (seed, nodes, degree) => {
      const random = new Random(seed)
      const neighbours = peerGraph(new Array<number>(nodes).fill(degree), random)
      const numbers = new PeerLinks(neighbours)
      const links = neighbours.flatMap((linked, from) => linked.map((to) => [from, to] as const))
      expect(numbers.linkNumbers).toBe(links.length)
      const inAnyOrder = random.shuffle(links.map((link, number) => ({ link, number })))
      for (const { link, number } of inAnyOrder) expect(numbers.linkOf(...link)).toBe(number)
      // Ids beyond the last node belong to clients.
      for (let from = 0; from < nodes + 2; from++) {
        for (let to = 0; to < nodes + 2; to++) {
          const linked = neighbours[from]?.includes(to) === true
          expect(numbers.linkOf(from, to) !== noLink).toBe(linked)
        }
      }
    }),
  )
})

test('links are also found when looked up in order, as in a broadcast', () => {
  const neighbours = [
    [1, 2, 3],
    [0, 2, 3],
    [0, 1, 3],
    [0, 1, 2],
  ]
  const numbers = new PeerLinks(neighbours)
  const found = neighbours.flatMap((linked, from) => linked.map((to) => numbers.linkOf(from, to)))
  expect(found).toEqual(Array.from({ length: 12 }, (_, number) => number))
})
