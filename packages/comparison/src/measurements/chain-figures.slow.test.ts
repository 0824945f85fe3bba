import { describe, expect, test } from 'vitest'
import { chainFigures } from './chain-figures.ts'
import { chainThroughput } from './chain-throughput.ts'
import { type ComparisonSettings, defaultComparison } from './comparison-settings.ts'
import { deploymentOf } from './deployment.ts'

function throughputOf(name: string, changed: Partial<ComparisonSettings> = {}) {
  return chainThroughput(deploymentOf(name, { ...defaultComparison, nodes: 6, ...changed }))
}

describe('the throughput of a chain', () => {
  test.each([
    ['nakamoto', 'Bitcoin', 1_000_000 / 250 / 600, 250],
    ['praos', 'Cardano', 90_112 / 200 / 20, 200],
    ['gasper', 'Ethereum', 30_000_000 / 21_000 / 12, 110],
    ['snowman', 'Avalanche', 2_100_000 / 21_000, 110],
  ])('of %s is that of %s, whatever the request size', (name, system, perSecond, bytes) => {
    const { throughput, busiestNodeBytes, verdict } = throughputOf(name, { requestSize: '1MB' })
    expect(verdict).toBe('held')
    expect(throughput.perSecond / perSecond).toBeCloseTo(1, 2)
    expect(throughput.how).toContain(system)
    expect(throughput.limit).toBe('block size')
    // All nodes together send each transaction to the five others at least once.
    expect(busiestNodeBytes).toBeGreaterThan((5 / 6) * bytes)
    expect(busiestNodeBytes).toBeLessThan(10 * bytes)
  })

  test.each([
    ['nakamoto', { blockBytes: 2_000_000 }, 8_000 / 600],
    ['nakamoto', { targetSpacingSeconds: 150 }, 4_000 / 150],
    ['gasper', { maxTransactionsPerBlock: 60 }, 5],
  ])('of %s follows %j, and no longer names the real system', (name, parameters, perSecond) => {
    const { throughput } = throughputOf(name, { parameters })
    expect(throughput.perSecond).toBeCloseTo(perSecond)
    expect(throughput.how).toMatch(/^the capacity of blocks of/)
    expect(throughput.parameters).not.toHaveProperty(Object.keys(parameters))
  })

  test.each([
    ['nakamoto', '200kbit', 6.67],
    ['snowman', '300kbit', 100],
  ])('of %s is measured if %s cannot carry its blocks', (name, bandwidth, capacity) => {
    const { throughput } = throughputOf(name, { bandwidth })
    expect(throughput.perSecond).toBeLessThan(0.9 * capacity)
    expect(throughput.how).toContain('the uplinks are too slow')
    expect(throughput.limit).toBe('uplink')
  })
})

describe('the time until final', () => {
  const network = {
    regions: ['near', 'far'],
    roundTripMs: [
      [2, 3000],
      [3000, 2],
    ],
  }
  const settings = {
    ...defaultComparison,
    network,
    regions: 'near=6,far=0',
    parameters: { maxTransactionsPerBlock: 100, beta: 2 },
  }

  test('is measured for each region, if clients wait for it', () => {
    const { near, far } = chainFigures(
      deploymentOf('snowman', settings),
      settings,
    ).latencyByRegionMs
    expect(((far?.p50 ?? 0) - (near?.p50 ?? 0)) / 3000).toBeCloseTo(1, 0)
  })

  test('is the same in all regions if it is computed, and says what that assumes', () => {
    const { latencyByRegionMs, latencyMs, meanLatencyMs, finality, alone } = chainFigures(
      deploymentOf('praos', settings),
      settings,
    )
    expect(latencyByRegionMs).toEqual({ near: latencyMs, far: latencyMs })
    expect(alone).toMatchObject({
      spacingSeconds: expect.closeTo(meanLatencyMs / finality.depth / 1000),
    })
    expect(finality.note).toContain('no network delay')
  })
})
