import { expect, test } from 'vitest'
import { networkInUse } from './network-in-use.ts'

test('a table keeps the rows, the columns and the bandwidths of the regions in use', () => {
  const network = {
    regions: ['a', 'b', 'c'],
    roundTripMs: [
      [1, 2, 3],
      [4, 5, 6],
      [null, 8, 9],
    ],
    uploadBitsPerSecond: [10, 20, 30],
    nodeShare: [0.5, 0.25, 0.25],
    jitter: 0.2,
  }
  expect(networkInUse(network, 'c=3,a=0')).toEqual({
    regions: ['c', 'a'],
    roundTripMs: [
      [9, null],
      [3, 1],
    ],
    uploadBitsPerSecond: [30, 10],
    jitter: 0.2,
  })
})
