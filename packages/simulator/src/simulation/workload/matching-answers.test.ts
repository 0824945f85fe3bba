import type { Outcome } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { MatchingAnswers } from './matching-answers.ts'

const done = (...result: number[]): Outcome => ({ kind: 'done', result: Uint8Array.from(result) })

test('a reply is accepted once enough different nodes have sent it', () => {
  const answers = new MatchingAnswers(2)
  expect(answers.note(0, done(1))).toBe(false)
  expect(answers.note(0, done(1))).toBe(false)
  expect(answers.note(1, done(2))).toBe(false)
  expect(answers.note(2, { kind: 'refused', reason: 'no', leader: undefined })).toBe(false)
  expect(answers.note(3, done(1))).toBe(true)
})

test('without Byzantine faults the first reply is accepted', () => {
  expect(new MatchingAnswers(1).note(0, done(1))).toBe(true)
})
