import fc from 'fast-check'
import { expect, test } from 'vitest'
import { compareChains, type NodeChain } from './compare-chains.ts'

/** A chain with one letter per block, after the genesis block. `now` is what the node has when it is asked. */
function chain(name: string, blocks: string, now = blocks): NodeChain {
  return {
    name,
    head: blocks ? { id: blocks, height: blocks.length } : undefined,
    idsAt: (heights) =>
      Promise.resolve(
        new Map(heights.filter((h) => h <= now.length).map((h) => [h, now.slice(0, h)])),
      ),
  }
}

const compare = (...chains: string[]) =>
  compareChains(chains.map((blocks, node) => chain(String(node), blocks)))

test('nodes on one chain are behind, and have not forked', async () => {
  expect(await compare('abc', 'a', '', 'abc')).toEqual({ fork: null, behind: ['1', '2'] })
  expect(await compare('', '')).toEqual({ fork: null, behind: [] })
})

test('a node that is behind is on a side only if its head is after the fork', async () => {
  expect(await compare('abx', 'abcd', 'abc', 'ab')).toEqual({
    fork: {
      height: 2,
      sides: [
        { head: { id: 'abcd', height: 4 }, nodes: ['1', '2'] },
        { head: { id: 'abx', height: 3 }, nodes: ['0'] },
      ],
    },
    behind: ['2', '3'],
  })
})

test('the height of a fork is exact, however long its branches are', async () => {
  const length = (min: number) => fc.integer({ min, max: 3_000 })
  await fc.assert(
    fc.asyncProperty(length(0), length(1), length(1), async (shared, left, right) => {
      const trunk = 'a'.repeat(shared)
      const found = await compare(trunk + 'l'.repeat(left), trunk + 'r'.repeat(right))
      expect(found?.fork?.height).toBe(shared)
    }),
  )
})

test('there is no answer if a node has undone its head, or does not report its blocks', async () => {
  for (const now of ['axyz', ''])
    expect(await compareChains([chain('0', 'abc', now), chain('1', 'ab')])).toBeUndefined()
})
