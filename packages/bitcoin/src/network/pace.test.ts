import { BlockHeader, fast } from '@quorate/bitcoin-rules'
import { BlockEntry } from '@quorate/protocols/nakamoto'
import { expect, test } from 'vitest'
import { SeededRandom } from '../node/seeded-random.ts'
import { paceOf } from './pace.ts'

const sinceGenesis = { sinceSeconds: 0, sinceHeight: 0 }

/** The share of blocks just before which the pace is called slow, if blocks take this long on average. */
function shareCalledSlow(meanSeconds: number): number {
  const random = new SeededRandom('pace')
  const { header } = fast.genesis
  let tip = new BlockEntry(header, undefined)
  let slow = 0
  while (tip.height < 1_000) {
    const time = tip.header.time - Math.round(meanSeconds * Math.log(1 - random.next()))
    slow += Number(
      paceOf({ chain: fast, tip, nextBits: header.bits, nowSeconds: time, ...sinceGenesis }).isSlow,
    )
    tip = new BlockEntry(new BlockHeader({ ...header, previous: tip.id, time }), tip)
  }
  return slow / tip.height
}

test('a chain at its target pace is seldom called slow, and the loss of two miners in three nearly always is', () => {
  expect(shareCalledSlow(10)).toBeLessThan(0.002)
  expect(shareCalledSlow(30)).toBeGreaterThan(0.95)
})

test('the blocks that a node had at its start say nothing about the pace', () => {
  const { header } = fast.genesis
  let tip = new BlockEntry(header, undefined)
  while (tip.height < 10)
    tip = new BlockEntry(
      new BlockHeader({ ...header, previous: tip.id, time: header.time + 1 }),
      tip,
    )
  const since = { sinceSeconds: header.time, sinceHeight: 10 }
  const { pace } = paceOf({
    chain: fast,
    tip,
    nextBits: header.bits,
    nowSeconds: header.time + 2,
    ...since,
  })
  expect(pace.recentSpacingSeconds).toBeUndefined()
})
