import { expect, test } from 'vitest'
import { type FinalityReversal, OutputSummary } from './output-summary.ts'

/** A summary of a chain with one letter per block, whose third block is final. */
function summaryOfFiveBlocks() {
  const reversals: FinalityReversal[] = []
  const summary = new OutputSummary((reversal) => reversals.push(reversal))
  const adopt = (forkHeight: number, blocks: string) =>
    summary.add({
      kind: 'adopted',
      tip: blocks.slice(-1),
      height: forkHeight + blocks.length,
      disconnected: (summary.head?.height ?? 0) - forkHeight,
      connected: blocks.split(''),
    })
  adopt(0, 'abcde')
  summary.add({ kind: 'finalised', block: 'c', height: 3 })
  return { summary, reversals, adopt }
}

test('a reorg after the last final block undoes no final block', () => {
  const { summary, reversals, adopt } = summaryOfFiveBlocks()
  adopt(3, 'xyz')
  expect(summary).toMatchObject({ reorgs: 1, undoneFinalBlocks: 0, finalised: { id: 'c' } })
  expect(reversals).toEqual([])
})

test('each undone final block is reported once', () => {
  const { summary, reversals, adopt } = summaryOfFiveBlocks()
  adopt(1, 'vwxyz')
  adopt(1, 'mnopqr')
  expect(reversals).toEqual([
    {
      undoneFinalBlocks: 2,
      forkHeight: 1,
      oldHead: { id: 'e', height: 5 },
      newHead: { id: 'z', height: 6 },
    },
  ])
  expect(summary).toMatchObject({ undoneFinalBlocks: 2, finalised: { id: 'a', height: 1 } })
})
