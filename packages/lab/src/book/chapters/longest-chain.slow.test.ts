import { mainnet } from '@quorate/bitcoin-rules'
import { expect, test } from 'vitest'
import { chainAt } from '../../families/chain/chain-at.ts'
import { reportOf } from '../../worker/whole-run.ts'
import { momentsOf } from '../testing/moment.ts'
import {
  fork,
  forkResolved,
  gossip,
  intervalRun,
  intervalsSeconds,
  minutesPerBlock,
} from './longest-chain.tsx'

test('node 0’s block reaches half of the nodes in half a second, and all in under two', () => {
  const run = momentsOf(gossip)
  const holders = (words: string) => chainAt(run().recording, run(words).micros, 1)?.tip.tipOf
  expect(holders('Thirty nodes')).toHaveLength(30)
  expect(holders('finds a block')).toEqual([0])
  expect([holders('half of')?.length, holders('them all')?.length]).toEqual([15, 30])
  expect((run('half of').micros - run('finds a block').micros) / 1e6).toBeCloseTo(0.5, 1)
  expect((run('them all').micros - run('finds a block').micros) / 1e6).toBeLessThan(2)
})

test('a fork splits the miners three to one, and the next block ends it', () => {
  const [before, after] = [momentsOf(fork), momentsOf(forkResolved)]
  expect(before('block 5').blocks(1)).toEqual(['5 by 3: chain'])
  expect(before('Node 3 finds').blocks(1)).toEqual(['6 by 3: chain'])
  expect(before('of its own').blocks(1)).toHaveLength(2)
  const { works = [] } = chainAt(before().recording, before('stays with').micros, 1) ?? {}
  expect(works.map(({ on, miners }) => [on.miner, miners])).toEqual([
    [3, [0, 2, 3]],
    [1, [1]],
  ])
  expect(after('finds block 7').blocks(2)).toEqual([
    '6 by 3: chain',
    '6 by 1: fork',
    '7 by 2: chain',
  ])
  expect(after('switches').blocks(2)).toEqual(['6 by 3: chain', '6 by 1: stale', '7 by 2: chain'])
})

test('the faster the blocks, the more of them go stale', () => {
  const chains = intervalsSeconds.map((seconds) => reportOf(intervalRun(seconds)).chain)
  const rates = chains.map((chain) => chain?.staleRate ?? 0)
  expect(rates).toEqual(rates.toSorted((one, other) => one - other))
  expect([(rates[0] ?? 1) < 0.01, (rates.at(-1) ?? 0) > 0.25]).toEqual([true, true])
  expect(Math.round(chains[0]?.propagationSeconds.p100 ?? 0)).toBeOneOf([1, 2])
})

test('the difficulty restores ten minutes, by a factor of at most four in each two weeks', () => {
  const rounded = (factor: number) =>
    minutesPerBlock(factor).map((minutes) => Number(minutes.toFixed(1)))
  expect([0.5, 2, 10].map(rounded)).toEqual([
    [10, 10, 20, 10, 10, 10],
    [10, 10, 5, 10, 10, 10],
    [10, 10, 1, 4, 10, 10],
  ])
  expect([
    mainnet.retargetInterval,
    mainnet.retargetInterval * mainnet.targetSpacingSeconds,
  ]).toEqual([2_016, 14 * 86_400])
})
