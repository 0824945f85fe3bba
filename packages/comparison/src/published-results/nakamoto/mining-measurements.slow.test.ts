import { longUnless } from '@quorate/primitives/testing/long-tier'
import { bitcoin } from '@quorate/simulator/simulation/network/profiles'
import { describe, expect, test } from 'vitest'
import { chainGrowth } from './backbone.ts'
import { measureChainShare } from './chain-share-measurement.ts'
import { forkProbability } from './forks.ts'
import { nakamotoReproductions } from './index.ts'
import { attackersNetwork, miningSimulator } from './mining-simulator.ts'
import { averagePropagation } from './propagation-average.ts'
import { eyalSirerRevenue, eyalSirerThreshold } from './selfish-mining.ts'

describe('formulas', () => {
  test('of Eyal and Sirer give the values that others quote', () => {
    expect(eyalSirerRevenue(0.4, 0)).toBeCloseTo(0.48372, 5)
    expect(eyalSirerRevenue(0.4, 0.5)).toBeCloseTo(0.52558, 5)
    expect([0, 0.5, 1].map(eyalSirerThreshold)).toEqual([1 / 3, 1 / 4, 0])
    for (const gamma of [0, 0.3, 0.5, 0.9]) {
      const threshold = eyalSirerThreshold(gamma)
      expect(eyalSirerRevenue(threshold, gamma)).toBeCloseTo(threshold, 12)
    }
  })

  test('of forks and of growth', () => {
    expect(forkProbability(11.37, 633.68)).toBeCloseTo(0.0178, 4)
    expect(chainGrowth(1, 0)).toBe(1)
    expect(chainGrowth(1, 1)).toBe(0.5)
  })
})

describe('a simulation of miners', () => {
  test('finds blocks at the total hash rate, in proportion to each miner’s share', () => {
    const simulator = miningSimulator({ hashShares: [0.25, 0.75] }, 1)
    const found = [0, 0]
    simulator.onOutput = (node, output) => {
      if (output.kind === 'mined') found[node] = (found[node] as number) + 1
    }
    simulator.start()
    simulator.advance(600 * 2_000 * 1_000_000)
    const [few, many] = found as [number, number]
    expect(few + many).toBeGreaterThan(1_850)
    expect(few + many).toBeLessThan(2_150)
    expect(few / (few + many)).toBeGreaterThan(0.21)
    expect(few / (few + many)).toBeLessThan(0.29)
    expect(simulator.violation).toBeUndefined()
  })

  test('gives the attacker the lowest latency to every node', () => {
    const { latency } = attackersNetwork(3)
    expect(latency[0]?.[1]).toEqual({ kind: 'constant', micros: 1 })
    expect(latency[2]?.[0]).toEqual({ kind: 'constant', micros: 1 })
    expect(latency[1]?.[2]).toEqual({ kind: 'constant', micros: 1_000 })
  })
})

describe('selfish mining, measured', () => {
  for (const [hashShare, gamma] of [
    [0.4, 0],
    [0.4, 0.5],
    [0.2, 0.75],
  ] as const)
    test(
      `earns the revenue that the formula predicts for α = ${hashShare}, γ = ${gamma}`,
      longUnless(gamma === 0.5),
      () => {
        const { share, standardError } = measureChainShare(
          'selfish-mining',
          hashShare,
          gamma,
          'quick',
        )
        const exact = eyalSirerRevenue(hashShare, gamma)
        expect(Math.abs(share - exact)).toBeLessThan(4 * standardError)
        expect(standardError / exact).toBeLessThan(0.06)
      },
    )
})

test('larger blocks spread more slowly', () => {
  const config = { network: bitcoin, nodes: 30, miners: 30, spacingSeconds: 600 }
  const sizes = [10_000, 1_000_000].map((bytes) => ({
    blockBytes: bytes,
    compactBlockBytes: bytes,
    compactBlockUsage: 1,
  }))
  const [light, heavy] = sizes.map((size) => averagePropagation({ ...config, ...size }, 40, 2))
  expect(light?.blocks).toBe(80)
  expect(heavy?.meanDelaySeconds).toBeGreaterThan((light?.meanDelaySeconds ?? 0) * 2)
  const { half, ninety, all } = heavy?.reachedSeconds ?? { half: 0, ninety: 0, all: 0 }
  expect(half).toBeGreaterThan(0)
  expect(ninety).toBeGreaterThan(half)
  expect(all).toBeGreaterThan(ninety)
})

test('the reproductions have unique names, and cite their sources', () => {
  const names = nakamotoReproductions.map(({ name }) => name)
  expect(new Set(names).size).toBe(names.length)
  for (const { name, title, source } of nakamotoReproductions) {
    expect(name).toMatch(/^[a-z-]+$/)
    expect(title.length * source.length).toBeGreaterThan(0)
  }
})
