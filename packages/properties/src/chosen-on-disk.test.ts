import type { NodeId, Output } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { ChosenOnDisk } from './chosen-on-disk.ts'

const moment = { event: 7, timeMicros: 0 }
const value = new Uint8Array(0)

/** The checker's verdict on a decision after these acceptances, each with its ballot, among four nodes. */
function verdict(
  acceptances: readonly (readonly [NodeId, number])[],
  output: Output = { kind: 'decided', value },
): string | undefined {
  const checker = new ChosenOnDisk({ nodes: [0, 1, 2, 3], byzantine: new Set() }, (ballot) => ({
    slot: 1,
    ballots: [ballot as number],
  }))
  for (const [node, ballot] of acceptances) checker.written(node, ballot)
  checker.output(3, output, moment)
  return checker.violation?.message
}

test('three of four disks are a majority, and two are not', () => {
  const two = [
    [0, 5],
    [1, 5],
  ] as const
  expect(verdict([...two, [2, 5]])).toBeUndefined()
  expect(verdict(two)).toBe(
    'node 3 treats a value as chosen, but of 4 nodes only 0, 1 had one on disk in the same ballot',
  )
})

test('acceptances of different ballots, or repeated by one node, do not add up', () => {
  expect(
    verdict([
      [0, 5],
      [1, 5],
      [2, 6],
      [3, 6],
      [3, 6],
    ]),
  ).toBeDefined()
})

test('a slot whose value was never accepted is not chosen', () => {
  const committed = { kind: 'committed', index: 2, term: 0, command: value } as const
  expect(verdict([], { ...committed, request: undefined, applied: false })).toBe(
    'node 3 treats a value for slot 2 as chosen, but of 4 nodes none had one on disk in the same ballot',
  )
})
