import { expect, test } from 'vitest'
import { recordRun } from '../testing/record-run.ts'
import { ballotsAt } from './ballots-at.ts'

test('a ballot adopts the value that its promises report', () => {
  const recording = recordRun({
    protocol: 'paxos',
    network: 'wan',
    seed: 5,
    clients: 2,
    parameters: { backoffMs: 300 },
    faults: ['crash:0@130ms+2s'],
  })
  const ballots = recording.family.ballots ?? []
  expect(ballotsAt(ballots, 100_000).map(({ number, value }) => [number, value])).toEqual([
    [5, 'value 0'],
    [11, undefined],
  ])
  expect(ballotsAt(ballots, 170_000)).toMatchObject([
    { number: 5, accepted: [0], bound: undefined },
    { number: 11, value: 'value 0', bound: { ballot: 5, by: [0] } },
  ])
})
