import { examined } from '@quorate/protocol-api/contract/verdict'
import { expect, test } from 'vitest'
import { examinedTotals } from './examined-totals.ts'

const replies = (count: number) => examined(count, 'reply', 'replies')

test('adds up the runs in which a property held', () => {
  const totals = examinedTotals([
    { varies: replies(1), same: replies(1) },
    { varies: replies(1_500), same: replies(1), once: replies(7) },
    { varies: replies(700) },
  ])
  expect(totals).toEqual({
    varies: { count: 2_201, text: '2,201 replies in 3 runs' },
    same: { count: 2, text: '1 reply in each of 2 runs' },
    once: { count: 7, text: '7 replies in 1 run' },
  })
})

test('adds up each number of a text', () => {
  const runOf = (count: number) => ({ lock: { count, text: `${count} actions of 2 holders` } })
  const other = { lock: { count: 3, text: '3 actions of 5 holders' } }
  expect(examinedTotals([runOf(3), other]).lock?.text).toBe('6 actions of 7 holders in 2 runs')
  expect(examinedTotals([runOf(3), runOf(4)]).lock?.text).toBe('7 actions of 4 holders in 2 runs')
})
