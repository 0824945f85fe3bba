import { BlockHeader, fast } from '@quorate/core/bitcoin-rules'
import { BlockEntry } from '@quorate/core/protocols/nakamoto'
import { expect, test } from 'vitest'
import { SeededRandom } from '../node/seeded-random.ts'
import { paceOf } from './pace.ts'

/** The share of blocks just before which the pace is called slow, if blocks take this long on average. */
function shareCalledSlow(meanSeconds: number): number {
  const random = new SeededRandom('pace')
  const { header } = fast.genesis
  let tip = new BlockEntry(header, undefined)
  let slow = 0
  while (tip.height < 1_000) {
    const time = tip.header.time - Math.round(meanSeconds * Math.log(1 - random.next()))
    slow += Number(
      paceOf({ chain: fast, tip, nextBits: header.bits, nowSeconds: time, sinceSeconds: 0 }).isSlow,
    )
    tip = new BlockEntry(new BlockHeader({ ...header, previous: tip.id, time }), tip)
  }
  return slow / tip.height
}

test('a chain at its target pace is seldom called slow, and the loss of two miners in three nearly always is', () => {
  expect(shareCalledSlow(10)).toBeLessThan(0.002)
  expect(shareCalledSlow(30)).toBeGreaterThan(0.95)
})
