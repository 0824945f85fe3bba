import type { View } from '@quorate/protocol-api/contract/schema/type'
import { expect, test } from 'vitest'
import { netChanges } from './net-changes.ts'
import { viewChanges } from './view-changes.ts'

/** The net change of a field that has these values one after the other. */
function netOf(first: View, ...later: View[]) {
  const values = [first, ...later]
  return netChanges(later.flatMap((value, i) => viewChanges('heard', values[i] as View, value)))
}

test('a collection does not both gain and lose one element', () => {
  expect(netOf({ 4: 7 }, { 1: 7, 4: 7 }, {})).toEqual([{ field: 'heard', before: '(4:\u00a07)' }])
  expect(netOf([0], [0, 1], [0, 1, 2], [])).toEqual([{ field: 'heard', before: '0' }])
  expect(netOf([], [1], [1, 2], [1, 2, 3], [1, 2])).toEqual([{ field: 'heard', after: '[1, 2]' }])
})

test('a tally that is filled and emptied has no net change', () => {
  const vote = { ballot: 3, value: 5 }
  expect(netOf({}, { 1: vote }, { 1: vote, 2: vote }, {})).toEqual([])
})

test('different elements are both listed', () => {
  expect(netOf({ 4: 7 }, { 1: 7, 4: 7 }, { 1: 7 })).toEqual([
    { field: 'heard', after: '(1:\u00a07)' },
    { field: 'heard', before: '(4:\u00a07)' },
  ])
})
