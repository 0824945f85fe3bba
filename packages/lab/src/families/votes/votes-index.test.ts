import { expect, test } from 'vitest'
import { recordRun } from '../testing/record-run.ts'
import { saidBy, VotesIndex } from './votes-index.ts'

const recording = recordRun({
  protocol: 'pbft',
  network: 'wan',
  seed: 2,
  clients: 2,
  for: '400ms',
  byzantine: ['0=equivocates'],
})
const index = new VotesIndex(recording.family.votes ?? [])

test('values get stable letters in order of first appearance', () => {
  const named = [...index.valuesOf(2).values()].filter(({ tone }) => tone !== 'none')
  expect(named).toEqual([
    { letter: 'a', tone: 't1', meaning: 'k2=2' },
    { letter: 'b', tone: 't5', meaning: 'nothing' },
  ])
})

test('the current subject is the one that most nodes are voting on', () => {
  expect(index.subjectAt(0)).toBeUndefined()
  expect([100, 180, 399].map((timeMs) => index.subjectAt(timeMs * 1000))).toEqual([1, 2, 4])
})

test('the votes of a Byzantine node are known from their receivers', () => {
  const letterOf = (value: string) => index.valuesOf(2).get(value)?.letter
  const said = saidBy(0, 'pre-prepare', index.at(2, 180_000))
  expect([...said].map(([value, nodes]) => [letterOf(value), nodes])).toEqual([
    ['a', [1, 3]],
    ['b', [2]],
  ])
})
