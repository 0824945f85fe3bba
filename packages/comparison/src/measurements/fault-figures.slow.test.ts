import { describe, expect, test } from 'vitest'
import { type ComparisonSettings, defaultComparison } from './comparison-settings.ts'
import { deploymentOf, withLeaderIn } from './deployment.ts'
import { faultFigures } from './fault-figures.ts'
import { nodesByRegion, withAddedVoter } from './fault-targets.ts'
import { declaredFinality, type Finality } from './finality.ts'

const immediate = declaredFinality('immediate', 0.1)
const finalAfter = (p50: number) => declaredFinality('delayed', 0.1, { p50, p99: p50 })

function figuresOf(name: string, finality: Finality, changed: Partial<ComparisonSettings> = {}) {
  return faultFigures(deploymentOf(name, { ...defaultComparison, ...changed }), finality).figures
}

describe('the faults of a log', () => {
  test('last equally long, and the outage is the longest gap in the timeline', () => {
    const figures = figuresOf('raft', immediate)
    expect(Object.values(figures)).toMatchObject(
      new Array(5).fill({ lastingSeconds: 10, verdict: 'held' }),
    )
    const { timeline, bucketSeconds, struckSeconds, secondsWithoutProgress, usualSeconds } =
      figures.leaderCrash
    const marks = timeline.slice(struckSeconds / bucketSeconds).map((count) => (count ? '|' : '.'))
    const gaps = marks.join('').split('|')
    const emptyBuckets = gaps.reduce((max, { length }) => Math.max(max, length), 0)
    expect(secondsWithoutProgress).toBeGreaterThan(1)
    expect(Math.abs(secondsWithoutProgress / bucketSeconds - emptyBuckets)).toBeLessThan(2)
    expect(usualSeconds).toBeLessThan(0.3)
    // Each outage is the median of several seeds, so the two may come from different runs.
    expect(figures.partition.usualSeconds).toBeLessThan(0.3)
  })

  test('do not count the time in which no client waits', () => {
    const { leaderCrash } = figuresOf('raft', immediate, { network: 'lan', nodes: 3 })
    expect(leaderCrash.usualSeconds).toBeGreaterThan(0)
    expect(leaderCrash.usualSeconds).toBeLessThan(0.002)
  })

  test('are longer if it recovers slowly', () => {
    const parameters = { electionTimeoutMs: 12_000 }
    const { leaderCrash, offline } = figuresOf('raft', immediate, { nodes: 5, parameters })
    expect(leaderCrash.secondsWithoutProgress).toBeGreaterThan(12)
    expect(leaderCrash.lastingSeconds).toBeGreaterThan(2 * leaderCrash.secondsWithoutProgress)
    expect(offline).toMatchObject({ lastingSeconds: leaderCrash.lastingSeconds, finalises: true })
  })

  test('hit the same regions wherever the leader is', () => {
    const regions = 'Frankfurt=2,London=2,Tokyo=1,Sydney=0'
    const deployment = deploymentOf('raft', { ...defaultComparison, regions })
    for (const leader of ['Frankfurt', 'London', 'Tokyo']) {
      const placed = withLeaderIn(deployment, leader)
      const even = withAddedVoter(placed)
      const names = nodesByRegion(even).map(
        (node) => even.regions[even.regionOfNode[node] as number],
      )
      expect(names.join()).toBe('Frankfurt,Frankfurt,London,London,Tokyo,Tokyo')
      expect(faultFigures(placed, immediate).figures).toMatchObject({
        offline: { finalises: true },
        split: {
          sides: [
            { nodes: 3, finalises: true },
            { nodes: 2, includes: false },
          ],
        },
        evenSplit: { nodes: 6, sidesIncluding: 0, verdict: 'held' },
      })
    }
  })
})

describe('the faults of a chain', () => {
  test('show that one crash delays the finality of Snowman', { tags: 'long' }, () => {
    const { leaderCrash, offline } = figuresOf('snowman', finalAfter(3_700))
    expect(leaderCrash.verdict).toBe('held')
    // Without a fault, every slot of two seconds makes something final.
    expect(leaderCrash.usualSeconds).toBeLessThan(2.5)
    expect(leaderCrash.secondsWithoutProgress).toBeGreaterThan(2 * leaderCrash.usualSeconds)
    expect(offline).toMatchObject({ includes: false, finalises: false, lastingSeconds: 80 })
  })

  test('show that Gasper finalises once per epoch, and only includes without two thirds', () => {
    const { leaderCrash, offline, evenSplit } = figuresOf('gasper', finalAfter(240_000), {
      parameters: { slotsPerEpoch: 8 },
    })
    expect(leaderCrash.usualSeconds).toBeCloseTo(8 * 12, 0)
    expect(offline).toMatchObject({ includes: true, finalises: false })
    expect(evenSplit).toMatchObject({ sidesIncluding: 2, sidesFinalising: 0 })
  })

  test('leave the clients of Nakamoto consensus with replies on both sides', () => {
    const figures = figuresOf('nakamoto', { ...immediate, depth: 6 }, { nodes: 11 })
    expect(Object.values(figures)).toMatchObject(
      new Array(5).fill({ lastingSeconds: 40 * 600, verdict: 'held' }),
    )
    expect(figures.offline.finalises).toBe(true)
    expect(figures.evenSplit.sidesFinalising).toBe(2)
    expect(figures.evenSplit.undoneBlocks).toBeGreaterThan(6)
  })

  test('are inconclusive if nothing was final before them', () => {
    // The faults start after 20 slots, and the first epoch takes 32.
    const figures = figuresOf('gasper', finalAfter(Number.NaN), { nodes: 4 })
    expect(Object.values(figures)).toMatchObject(
      new Array(5).fill({
        verdict: 'inconclusive',
        because: 'no client got a final reply before the fault',
      }),
    )
  })
})
