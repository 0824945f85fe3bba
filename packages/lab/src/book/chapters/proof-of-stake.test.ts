import { planOf } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { positionsAt } from '../../families/slots/slots-at.ts'
import { type Moment, momentsOf } from '../testing/moment.ts'
import { chainBySlot } from './pictures/chain-by-slot.ts'
import { nothingAtStake, stakeLottery } from './proof-of-stake.ts'

/** All blocks but the first, which nobody made. */
function blocksOf({ recording, micros }: Moment) {
  return chainBySlot(recording, micros, 100).blocks.slice(1)
}

function headCount({ recording, micros }: Moment): number {
  const positions = positionsAt(recording, micros)
  return new Set([1, 2].map((node) => positions.get(node)?.head)).size
}

test('the nodes make blocks roughly in proportion to their stakes', () => {
  const at = momentsOf(stakeLottery)
  expect(blocksOf(at('Every second'))).toEqual([])
  expect(blocksOf(at('slot 31'))).toMatchObject([{ slot: 31, proposer: 0 }])
  const blocks = blocksOf(at('Of 16 blocks'))
  expect(
    [0, 1, 2, 3].map((node) => blocks.filter(({ proposer }) => proposer === node).length),
  ).toEqual([9, 5, 1, 1])
})

test('an attacker keeps two branches level until a correct node wins', () => {
  const at = momentsOf(nothingAtStake)
  expect(blocksOf(at('slot 22'))).toMatchObject(
    [0, 1].map((row) => ({ slot: 22, proposer: 0, row })),
  )
  expect(headCount(at('stay divided'))).toBe(2)
  const blocks = blocksOf(at('Node 2 wins'))
  expect(blocks.map(({ proposer }) => proposer)).toEqual([...Array(10).fill(0), 2])
  expect(blocks.filter(({ status }) => status === 'stale')).toHaveLength(5)
  expect(headCount(at('Node 2 wins'))).toBe(1)
})

test('the constants and the depth that the text gives', () => {
  const { protocol, parameters } = planOf({ protocol: 'praos' })
  expect(parameters).toMatchObject({
    slotMs: 1_000,
    activeSlotCoefficient: 1 / 20,
    k: (12 * 3_600) / 20,
    epochSlots: 5 * 24 * 3_600,
  })
  expect(protocol.safeDepth?.(0.1, 0.001, parameters)).toMatchObject({ confirmations: 15 })
})

test('splitting a stake does not change the chance of winning a slot', () => {
  const chanceOf = (share: number) => 1 - (1 - 1 / 20) ** share
  expect(1 - (1 - chanceOf(0.001)) ** 100).toBeCloseTo(chanceOf(0.1), 12)
})
