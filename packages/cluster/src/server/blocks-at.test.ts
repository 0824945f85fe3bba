import { expect, test } from 'vitest'
import { OutputSummary } from '../host/output-summary.ts'
import { blocksAt } from './blocks-at.ts'

/** The ids at the heights 1 to 5, on a node that has loaded b1 and b2 from its disk, and has then adopted b3. */
function idsAfterRestart(chain: string[] | undefined) {
  const outputs = new OutputSummary(() => {})
  outputs.add({ kind: 'adopted', tip: 'b3', height: 3, disconnected: 0, connected: ['b3'] })
  const host = { protocol: { chainOf: chain && (() => chain) }, node: {}, outputs }
  const blocks = blocksAt(host as never, [1, 2, 3, 4, 5])
  return Object.fromEntries(blocks.map(({ height, id }) => [height, id]))
}

test.for([
  ['begins with the genesis block', ['genesis', 'b1', 'b2', 'b3']],
  ['leaves out the genesis block', ['b1', 'b2', 'b3']],
  ['is ahead of the outputs', ['genesis', 'b1', 'b2', 'b3', 'b4']],
] as const)('blocks have their true heights if the chain %s', ([, chain]) => {
  expect(idsAfterRestart([...chain])).toEqual({ 1: 'b1', 2: 'b2', 3: 'b3' })
})

test('a chain without the reported head adds no block to the outputs', () => {
  expect(idsAfterRestart(['genesis', 'c1', 'c2', 'c3', 'c4'])).toEqual({ 3: 'b3' })
  expect(idsAfterRestart(undefined)).toEqual({ 3: 'b3' })
})
