import { expect, test } from 'vitest'
import { insertSorted } from './dag.ts'
import { Block } from './mysticeti.messages.ts'

test('blocks are sorted by round, author and the whole id, and none is inserted twice', () => {
  const blockOf = ([round = 0, author = 0, ...id]: number[]) =>
    Block({
      round,
      author,
      id: Uint8Array.from(id),
      references: [],
      requests: [],
      signature: new Uint8Array(0),
    })
  const sorted = [
    [1, 2, 9, 9],
    [2, 0, 7, 1],
    [2, 0, 7, 2],
    [2, 1, 0, 0],
  ]
  const blocks: Block[] = []
  const added = [2, 0, 3, 1, 2].map((at) => insertSorted(blocks, blockOf(sorted[at] ?? [])))
  expect(added).toEqual([true, true, true, true, false])
  expect(blocks.map(({ round, author, id }) => [round, author, ...id])).toEqual(sorted)
})
