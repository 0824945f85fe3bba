import { expect, test } from 'vitest'
import { viewChanges } from './view-changes.ts'

test('a change is named by the path to the smallest part that differs', () => {
  const before = { 1: { next: 1, match: 0 }, 2: { next: 1, match: 0 } }
  expect(viewChanges('peers', before, { ...before, 2: { next: 2, match: 0 } })).toEqual([
    { field: 'peers[2].next', before: '1', after: '2' },
  ])
  expect(viewChanges('match', [0, 0, 0], [0, 4, 0])).toEqual([
    { field: 'match[1]', before: '0', after: '4' },
  ])
})

test('a collection shows only what it gains or loses', () => {
  expect(viewChanges('votes', [0, 2], [0, 1, 2])).toEqual([{ field: 'votes', after: '1' }])
  expect(viewChanges('log', [5, 6, 7], [5])).toEqual([{ field: 'log', before: '[6, 7]' }])
  expect(viewChanges('seen', { 1: 4 }, {})).toEqual([{ field: 'seen', before: '(1:\u00a04)' }])
})

test('an entry that is inserted before another shows both lists', () => {
  const [change] = viewChanges('log', [{ a: true }], [{ b: true }, { a: true }])
  expect(change).toEqual({
    field: 'log',
    before: '[(a\u00a0true)]',
    after: '[(b\u00a0true), (a\u00a0true)]',
  })
})

test('a new signature is not a change', () => {
  expect(viewChanges('vote', { signature: 'aa' }, { signature: 'bb' })).toEqual([])
})
