import fc from 'fast-check'
import { expect, test } from 'vitest'
import { regtest } from './chain-parameters.ts'
import { type HeaderLink, LinkedHistory } from './header-history.ts'
import { withFields } from './testing/sample-blocks.ts'

function branch(length: number, parent?: HeaderLink, from = 0): HeaderLink {
  let tip = parent
  for (let height = from; height < from + length; height += 1) {
    const header = withFields(regtest.genesis.header, { time: 1_000 + height, bits: height })
    tip = { header, height, parent: tip }
  }
  return tip as HeaderLink
}

test('finds any header of the branch, in any order of lookups', () => {
  const tip = branch(50)
  fc.assert(
    fc.property(fc.array(fc.nat(49)), (heights) => {
      const history = new LinkedHistory(tip)
      for (const height of heights) {
        expect(history.timeAt(height)).toBe(1_000 + height)
        expect(history.bitsAt(height)).toBe(height)
      }
    }),
  )
})

test('throws for a height beyond the tip or before the first header', () => {
  const history = new LinkedHistory(branch(5, undefined, 10), 10)
  expect(history.firstHeight).toBe(10)
  expect(() => history.timeAt(15)).toThrow('no header of height 15 on the branch of height 14')
  expect(() => history.timeAt(9)).toThrow(RangeError)
  expect(history.timeAt(10)).toBe(1_010)
})
