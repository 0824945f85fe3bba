import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import { describe, expect, test } from 'vitest'
import { checkComparison } from './check-comparison.ts'
import { compared } from './comparison.ts'
import { defaultComparison } from './comparison-settings.ts'
import { decisionCostOf } from './decision-cost.ts'
import { finalityByDepth } from './finality.ts'
import { sampleProtocols, testDeclaredAxes } from './testing/declared-axes.ts'

const settings = { ...defaultComparison, nodes: 4, network: 'lan', clients: [4, 32] }

describe('one write at a time', () => {
  test('matches the published message counts and delays', () => {
    // 2(n − 1), and heartbeats; 2n(n − 1) with the pre-prepares among them.
    for (const [protocol, messages, delays] of [
      ['raft', 6, 2],
      ['pbft', 24, 3],
      ['tendermint', 24, 3],
    ] as const) {
      const alone = decisionCostOf(protocol, 4, 1)
      expect(alone.verdict).toBe('held')
      expect(alone.messagesPerDecision / messages).toBeGreaterThan(0.99)
      expect(alone.messagesPerDecision / messages).toBeLessThan(1.3)
      expect(alone.messageDelays).toBeCloseTo(delays, 1)
    }
  })
})

describe('finality', () => {
  const nakamoto = planOf({ protocol: 'nakamoto' })

  test('is as many blocks deep as the risk requires', () => {
    // Rosenfeld 2012: less than 0.1% from 6 blocks on at q = 0.1, 13 at 0.2, 32 at 0.3.
    for (const [attackerShare, depth] of [
      [0.1, 6],
      [0.2, 13],
      [0.3, 32],
    ] as const) {
      const finality = finalityByDepth(nakamoto, { risk: 0.001, attackerShare }, 600)
      expect(finality?.depth).toBe(depth)
      expect(finality?.risk).toBeLessThan(0.001)
    }
  })

  test('has the latency of randomly arriving blocks', () => {
    // The median of the sum of six exponential intervals is 5.67 times their mean, and the 99th percentile is
    // 13.1.
    const { secondsP50 = 0, secondsP99 = 0 } =
      finalityByDepth(nakamoto, defaultComparison, 600) ?? {}
    expect(secondsP50 / 600).toBeCloseTo(5.67, 2)
    expect(secondsP99 / 600).toBeCloseTo(13.11, 2)
  })
})

describe('a comparison', () => {
  test('of a log protocol reports load, outages and a verdict, deterministically', () => {
    const column = compared('raft', settings)
    expect(column.verdict).toBe('held')
    expect(column.tolerance.maximumFaulty).toBe(1)
    const [few, many] = column.load
    expect(many?.perSecond).toBeGreaterThan(2 * (few?.perSecond ?? 0))
    expect(column.leaderCrash.secondsWithoutProgress).toBeGreaterThan(0.5)
    expect(column.leaderCrash.usualSeconds).toBeLessThan(0.2)
    expect(column.partition.what).toBe('1 of 4 nodes are partitioned off, the leader among them')
    expect(column.finality).toMatchObject({ kind: 'immediate', depth: 0 })
    expect(compared('raft', settings)).toEqual(column)
  })

  test('of a chain reports blocks, and survives a crash and a partition', () => {
    const column = compared('nakamoto', { ...settings, nodes: 5 })
    expect(column.verdict).toBe('held')
    expect(column.finality.depth).toBe(6)
    expect(column.throughput.perSecond).toBeCloseTo(6.67, 2)
    expect(column.partition.what).toContain('both sides keep mining')
    // A block is one megabyte, and is sent to four other nodes.
    expect(column.alone.bytesPerDecision).toBeGreaterThan(3.9e6)
  })

  test.each([
    [{ protocols: [] }, 'nothing to compare'],
    [{ protocols: ['raft', 'raft'] }, "'raft' is named twice"],
    [{ protocols: ['paxos'] }, 'Paxos cannot be compared: it does not replicate a log'],
    [{ protocols: ['raft'], nodes: 2 }, 'Raft (n > 2f) tolerates no fault among 2 nodes'],
    [{ protocols: ['zab'] }, "unknown protocol 'zab'"],
  ])('with invalid options is rejected before anything runs: %j', (changed, reason) => {
    expect(() => checkComparison({ ...settings, ...changed })).toThrow(reason)
  })

  test('can be checked without client counts', () => {
    const given = { protocols: ['raft'], nodes: 3, network: 'lan', seed: 1 }
    expect(() => checkComparison(given as never)).not.toThrow()
  })
})

testDeclaredAxes(sampleProtocols)
