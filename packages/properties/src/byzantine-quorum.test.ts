import { expect, test } from 'vitest'
import { isByzantineQuorum } from './byzantine-quorum.ts'

/** The smallest possible intersection of two sets of this size, found by counting. */
function fewestShared(size: number, all: number): number {
  let fewest = size
  for (let first = 0; first + size <= all; first += 1) fewest = Math.min(fewest, size - first)
  return Math.max(fewest, 0)
}

test('any two quorums share more nodes than can be Byzantine', () => {
  for (let all = 1; all <= 40; all += 1) {
    let faulty = 0
    while (3 * (faulty + 1) < all) faulty += 1
    for (let signers = 1; signers <= all; signers += 1) {
      const said = isByzantineQuorum(signers, all)
      expect({ all, signers, said }).toEqual({
        all,
        signers,
        said: fewestShared(signers, all) > faulty,
      })
    }
  }
})

test.each([
  [1, 1, 0],
  [4, 3, 2],
  [5, 4, 3],
  [6, 4, 3],
  [7, 5, 4],
  [100, 67, 66],
])('with %d nodes, %d form a quorum and %d do not', (all, enough, tooFew) => {
  expect(isByzantineQuorum(enough, all)).toBe(true)
  expect(isByzantineQuorum(tooFew, all)).toBe(false)
})
