import type { Output } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { StateMachineSafety } from './state-machine-safety.ts'

const committed = (index: number, term: number, ...command: number[]): Output => ({
  kind: 'committed',
  index,
  term,
  command: Uint8Array.from(command),
  request: undefined,
  applied: true,
})

/** A checker that has received these outputs, at the events 10, 20 and so on. */
function checkerAfter(...outputs: [node: number, output: Output][]): StateMachineSafety {
  const checker = new StateMachineSafety()
  for (const [i, [node, output]] of outputs.entries()) {
    checker.output(node, output, { event: (i + 1) * 10, timeMicros: i })
  }
  return checker
}

test('accepts the same entries at the same indices, in any order', () => {
  const one = committed(1, 1, 5)
  const two = committed(2, 1, 6)
  expect(checkerAfter([0, one], [0, two], [1, one], [2, two], [1, two]).violation).toBeUndefined()
})

test('a different command at an index is a violation that names both nodes and both events', () => {
  expect(
    checkerAfter([0, committed(1, 1, 5)], [2, committed(2, 1, 5)], [1, committed(2, 1, 6)])
      .violation,
  ).toEqual({
    property: 'state-machine safety',
    message: 'node 1 committed a different entry at index 2 (term 1) than node 2 (term 1)',
    nodes: [2, 1],
    events: [20, 30],
  })
})

test('a different term at an index is a violation, even with the same command', () => {
  expect(checkerAfter([0, committed(1, 1, 5)], [1, committed(1, 2, 5)]).violation?.nodes).toEqual([
    0, 1,
  ])
})

test('a different request at an index is a violation, even with the same command', () => {
  const of = (client: number) => ({ ...committed(1, 1, 5), request: { client, sequence: 1 } })
  expect(checkerAfter([0, of(7)], [1, of(7)]).violation).toBeUndefined()
  expect(checkerAfter([0, of(7)], [1, of(8)]).violation?.nodes).toEqual([0, 1])
})

test('entries without a term compare equal', () => {
  const entry = committed(1, undefined as never, 5)
  expect(checkerAfter([0, entry], [1, entry]).violation).toBeUndefined()
})

test('a node that contradicts itself, as after a crash, is a violation too', () => {
  expect(checkerAfter([3, committed(7, 1, 5)], [3, committed(7, 1)]).violation?.nodes).toEqual([
    3, 3,
  ])
})

test('the first violation is kept, and other outputs are ignored', () => {
  const checker = checkerAfter(
    [0, { kind: 'restored', index: 1, term: 9 }],
    [0, committed(1, 1, 5)],
    [1, committed(1, 1, 6)],
    [2, committed(1, 1, 7)],
  )
  expect(checker.violation?.events).toEqual([20, 30])
})
