import { expect, test } from 'vitest'
import { reportOf } from '../../worker/whole-run.ts'
import { Moment, momentsOf } from '../testing/moment.ts'
import { historyAt } from './pictures/histories.tsx'
import { evenSplit, messagesPerNode, sizeRuns } from './trade-offs.tsx'

function historiesAt({ nodes, recording, micros }: Moment): string[][] {
  return nodes.map((node) => historyAt(recording, node, micros))
}

test('PBFT commits nothing while it is split, and undoes nothing', () => {
  const run = momentsOf(evenSplit)
  const before = historiesAt(run('splits'))
  expect(historiesAt(new Moment(run().recording, 2.5e6))).toEqual(before)
  expect(historiesAt(run('heals')).map((history) => history.slice(0, -1))).toEqual(before)
})

test('both halves mine while they are split, and one loses its block 4', () => {
  const run = momentsOf(evenSplit, 1)
  const lengths = (words: string) => historiesAt(run(words)).map(({ length }) => length)
  expect([lengths('splits'), lengths('heals')]).toEqual([
    [3, 3, 3, 3],
    [4, 4, 6, 6],
  ])
  const healed = historiesAt(run('undone'))
  expect(new Set(healed.map(String)).size).toBe(1)
  expect(healed[0]?.[3]).not.toBe(historiesAt(run('heals'))[0]?.[3])
})

test('a PBFT node’s messages grow with the cluster, and a miner’s level off', () => {
  const [pbft, nakamoto] = [0, 1].map((protocol) =>
    [32, 100].map((nodes) => messagesPerNode(reportOf(sizeRuns(nodes)[protocol] as string))),
  )
  expect(pbft).toEqual([68, 218])
  expect(nakamoto).toEqual([14, 14])
})
