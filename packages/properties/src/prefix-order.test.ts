import type { Output } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { PrefixOrder } from './prefix-order.ts'

const committed = (index: number): Output => ({
  kind: 'committed',
  index,
  term: 1,
  command: new Uint8Array(0),
  request: undefined,
  applied: true,
})
const restored = (index: number): Output => ({ kind: 'restored', index, term: 1 })

/** A checker that has received these outputs, at the events 10, 20 and so on. */
function checkerAfter(...outputs: (Output | 'crash')[]): PrefixOrder {
  const checker = new PrefixOrder()
  for (const [i, output] of outputs.entries()) {
    if (output === 'crash') checker.crashed(4)
    else checker.output(4, output, { event: (i + 1) * 10, timeMicros: i })
  }
  return checker
}

test('accepts a log without gaps, from index 1 or a snapshot, and across snapshots', () => {
  expect(checkerAfter(committed(1), committed(2), committed(3)).violation).toBeUndefined()
  expect(
    checkerAfter(committed(6), restored(9), committed(10), restored(30)).violation,
  ).toBeUndefined()
  expect(checkerAfter(restored(9), committed(10)).violation).toBeUndefined()
})

test('a gap, a repetition and a step back are violations that name the node and both events', () => {
  const violation = checkerAfter(committed(1), committed(3)).violation
  expect(violation).toEqual({
    property: 'prefix order',
    message: 'node 4 went from index 1 to index 3',
    nodes: [4],
    events: [10, 20],
  })
  expect(checkerAfter(committed(1), committed(1)).violation?.events).toEqual([10, 20])
  expect(checkerAfter(committed(2), committed(1)).violation?.events).toEqual([10, 20])
  expect(checkerAfter(restored(5), committed(7)).violation?.events).toEqual([10, 20])
  expect(checkerAfter(committed(5), restored(5)).violation?.events).toEqual([10, 20])
})

test('no entry has index 0, even after a restart', () => {
  expect(checkerAfter(committed(0), committed(1)).violation).toMatchObject({
    message: 'node 4 committed index 0, but a log begins at index 1',
    events: [10],
  })
  expect(checkerAfter(committed(1), 'crash', committed(0)).violation?.events).toEqual([30])
})

test('after a crash a node may commit the same entries again', () => {
  expect(
    checkerAfter(committed(1), committed(2), 'crash', committed(1), committed(2)).violation,
  ).toBe(undefined)
  expect(checkerAfter(committed(1), 'crash', committed(1), committed(3)).violation?.events).toEqual(
    [30, 40],
  )
})

test('each node has its own order, and the first violation is kept', () => {
  const checker = new PrefixOrder()
  const at = (event: number) => ({ event, timeMicros: 0 })
  checker.output(0, committed(1), at(1))
  checker.output(1, committed(7), at(2))
  checker.output(0, committed(2), at(3))
  expect(checker.violation).toBeUndefined()
  checker.output(1, committed(9), at(4))
  checker.output(0, committed(9), at(5))
  expect(checker.violation?.nodes).toEqual([1])
})
