import { expect, test } from 'vitest'
import { recordRun } from '../testing/record-run.ts'
import { type BlockAt, type ChainAt, chainAt } from './chain-at.ts'
import { nodesWithout, whyNoRisk } from './reversal-at.ts'

const minutes = 60_000_000

test('a hidden branch is marked, and its miners work on it', () => {
  const recording = recordRun({
    protocol: 'nakamoto',
    nodes: 10,
    seed: 18,
    until: 12,
    byzantine: ['0=double-spend'],
    hashPower: [30, 14, 12, 10, 9, 8, 6, 5, 4, 2],
    parameters: { attackConfirmations: 3 },
  })
  const at = chainAt(recording, 92 * minutes, 5)
  expect(at?.tip).toMatchObject({ height: 10, state: 'chain' })
  expect(at?.works.map(({ on, share }) => [on.state, Math.round(100 * share)])).toEqual([
    ['chain', 70],
    ['hidden', 30],
  ])
  expect(at?.blocks.filter(({ state }) => state === 'hidden')).toMatchObject([
    { height: 7, miner: 0, tipOf: [] },
  ])
})

test('during a partition, each side has a chain, and only the longer one confirms a payment', () => {
  const recording = recordRun({
    protocol: 'nakamoto',
    nodes: 10,
    seed: 2,
    faults: ['partition:0,1,2,3|4,5,6,7,8,9@1h+5h'],
    for: '5h',
  })
  const at = chainAt(recording, recording.toMicros, 9)
  const forks = at?.blocks.filter(({ state, tipOf }) => state === 'fork' && tipOf.length > 0)
  expect(forks).toMatchObject([{ tipOf: [0, 1, 2, 3] }])
  // Every other node is on the chain, at its end or one block before.
  expect(at?.tip.tipOf.every((node) => node > 3)).toBe(true)

  const whole = chainAt(recording, recording.toMicros) as ChainAt
  expect(whyNoRisk(forks?.[0] as BlockAt)).toContain('has no confirmations')
  expect(whyNoRisk(whole.tip)).toBeUndefined()
  expect(nodesWithout(whole.tip, whole)).toEqual([0, 1, 2, 3])
  expect(nodesWithout(whole.blocks[1] as BlockAt, whole)).toEqual([])
})
