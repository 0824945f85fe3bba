import { expect, test } from 'vitest'
import { compareStates } from './compare-states.ts'

/** @param nodes `a1x b2y`: the state after block a at height 1 has the hash x, and that after b has y */
function compare(...nodes: string[]) {
  const stateOf = ([id = '', height, hash = '']: string) => ({ id, height: Number(height), hash })
  return compareStates(
    nodes.map((text, name) => ({ name, states: (text.match(/\S+/g) ?? []).map(stateOf) })),
  )
}

test('nodes on different branches are compared at the highest block that all of them share', () => {
  expect(compare('g0w a1x b2y', 'g0w a1x b2y', 'g0w a1x c2z')).toEqual({
    result: 'equal',
    block: { id: 'a', height: 1 },
    groups: [{ hash: 'x', nodes: [0, 1, 2] }],
    notCompared: [],
  })
})

test('a difference counts even at a block that only two nodes have, or below an equal state', () => {
  expect(compare('a1x b2y', 'a1x b2z', 'a1x')).toMatchObject({
    result: 'different',
    block: { id: 'b' },
    groups: [{ nodes: [0] }, { nodes: [1] }],
    notCompared: [2],
  })
  expect(compare('a1x b2z', 'a1y b2z')).toMatchObject({ result: 'different', block: { id: 'a' } })
})

test('the states are not called equal if a node reports no hash, or is alone', () => {
  expect(compare('a1x', 'a1x', '')).toMatchObject({ result: 'unknown', notCompared: [2] })
  expect(compare('a1x', '')).toMatchObject({ result: 'unknown', block: null })
  expect(compare('a1x')).toMatchObject({ result: 'unknown', block: null })
})
