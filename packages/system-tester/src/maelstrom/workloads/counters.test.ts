import fc from 'fast-check'
import { expect, test } from 'vitest'
import { pnCounter } from './counters.ts'
import { findings, type Step } from './testing/histories.ts'

const finalRead = (node: number, result: number | bigint): Step => ({
  node,
  f: 'read',
  result,
  isFinal: true,
})

test('a final read is the sum of the acknowledged adds and any subset of the unknown ones', () => {
  const add = fc.tuple(fc.integer({ min: -5, max: 4 }), fc.constantFrom('ok', 'fail', 'info'))
  fc.assert(
    fc.property(fc.array(add, { maxLength: 6 }), fc.integer({ min: -8, max: 8 }), (adds, value) => {
      let sums = [0]
      for (const [delta, type] of adds) {
        const added = sums.map((sum) => sum + delta)
        if (type !== 'fail') sums = type === 'ok' ? added : [...sums, ...added]
      }
      const steps = adds.map(
        ([delta, type], node): Step => ({
          node,
          f: 'add',
          value: delta,
          ...(type !== 'ok' && { type }),
        }),
      )
      expect(findings(pnCounter, [...steps, finalRead(9, value)])).toHaveLength(
        sums.includes(value) ? 0 : 1,
      )
    }),
  )
})

test('the final read of every node counts, however large its value', () => {
  const steps = [{ node: 0, f: 'add', value: 3 }, finalRead(1, 2n ** 64n - 1n), finalRead(0, 3)]
  expect(findings(pnCounter, steps)).toEqual([
    'violated: the final read of n1 returned 18446744073709551615, but the acknowledged adds sum to 3',
  ])
})
