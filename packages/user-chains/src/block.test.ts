import fc from 'fast-check'
import { expect, test } from 'vitest'
import { LinkedBlock } from './block.ts'

/** Each number says how far back a block's parent is in the list, which gives long branches. */
function treeOf(steps: readonly number[]): LinkedBlock[] {
  const blocks = [LinkedBlock.genesis<unknown>(undefined)]
  for (const step of steps)
    blocks.push(new LinkedBlock(blocks[Math.max(0, blocks.length - step)], 0, 0, 2, 0.5))
  return blocks
}

function chainOf(block: LinkedBlock): LinkedBlock[] {
  return block.height === 0 ? [block] : [block, ...chainOf(block.parent)]
}

test('ancestors are those that a walk through the parents finds', () => {
  const steps = fc.array(fc.integer({ min: 1, max: 3 }), { maxLength: 300, size: 'max' })
  fc.assert(
    fc.property(steps, fc.nat(), fc.nat(), fc.nat(120), (given, i, j, back) => {
      const blocks = treeOf(given)
      const [one, other] = [i, j].map((n) => blocks[n % blocks.length]) as [
        LinkedBlock,
        LinkedBlock,
      ]
      const chain = chainOf(one)
      expect(one.ancestor(back)).toBe(chain[back] ?? blocks[0])
      expect(one.latest(back).map((block) => chain.indexOf(block))).toEqual([
        ...new Array(Math.min(back, one.height)).keys(),
      ])
      expect(one.commonAncestor(other)).toBe(chainOf(other).find((block) => chain.includes(block)))
      expect(other.leadsTo(one)).toBe(chain.includes(other))
      expect(one.work).toBe(2 * one.height)
    }),
  )
})

test('a misspelt parameter is no number of steps', () => {
  const [, block] = treeOf([1])
  expect(() => block?.ancestor(undefined as never)).toThrow('ancestor(undefined) needs a whole')
  expect(() => block?.latest(Number.NaN)).toThrow('latest(NaN) needs a number')
})
