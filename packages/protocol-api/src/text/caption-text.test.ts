import { expect, test } from 'vitest'
import { capitalize, listText, nodesText, numberInWords, reachableFrom } from './caption-text.ts'

test('counts are words, so that they are not mistaken for node ids', () => {
  expect([0, 1, 12, 13].map(numberInWords)).toEqual(['none', 'one', 'twelve', '13'])
})

test('nodes are listed with commas and “and”', () => {
  expect(nodesText([4])).toBe('node 4')
  expect(capitalize(nodesText([1, 3]))).toBe('Nodes 1 and 3')
  expect(nodesText([0, 1, 2], 'replica')).toBe('replicas 0, 1 and 2')
  expect(listText([])).toBe('')
})

test('a node reaches the nodes on its side that are neither down nor paused', () => {
  const whole = { sides: [[0, 1, 2, 3, 4]], down: [1], paused: [3], byzantine: [] }
  expect(reachableFrom(0, whole)).toEqual([0, 2, 4])
  const bridged = {
    ...whole,
    sides: [
      [0, 1, 2],
      [2, 3, 4],
    ],
    paused: [],
  }
  expect(reachableFrom(4, bridged)).toEqual([2, 3, 4])
  expect(reachableFrom(2, bridged)).toEqual([0, 2, 3, 4])
})
