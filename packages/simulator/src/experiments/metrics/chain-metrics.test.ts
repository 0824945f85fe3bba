import type { Output } from '@quorate/protocol-api'
import { describe, expect, test } from 'vitest'
import { ChainMetrics } from './chain-metrics.ts'

const mined = (block: string, height: number): Output => ({ kind: 'mined', block, height })
const adopted = (height: number, disconnected: number, ...connected: string[]): Output => ({
  kind: 'adopted',
  tip: connected.at(-1) ?? '',
  height,
  disconnected,
  connected,
})

/** Three nodes that mine a, then b and the competing c, then d on c, at times in seconds. */
function figures(): ChainMetrics {
  const chain = new ChainMetrics(3)
  const at = (seconds: number, node: number, ...outputs: Output[]) => {
    for (const output of outputs) chain.output(node, output, seconds * 1e6)
  }
  at(10, 0, mined('a', 1), adopted(1, 0, 'a'))
  at(11, 1, adopted(1, 0, 'a'))
  at(14, 2, adopted(1, 0, 'a'))
  at(20, 0, mined('b', 2), adopted(2, 0, 'b'))
  at(20, 2, mined('c', 2), adopted(2, 0, 'c'))
  at(21, 1, adopted(2, 0, 'b'))
  at(30, 2, mined('d', 3), adopted(3, 0, 'd'))
  at(32, 0, adopted(3, 1, 'c', 'd'))
  at(33, 1, adopted(3, 1, 'c', 'd'))
  return chain
}

describe('the metrics of a chain', () => {
  test('count mined and stale blocks, and the deepest reorg', () => {
    const report = figures().report(['a', 'c', 'd'])
    expect(report).toMatchObject({ height: 3, blocks: 4, maxReorgDepth: 1 })
    expect(report.staleRate).toBeCloseTo(1 / 4)
    expect(report.minerShares).toEqual([1 / 3, 0, 2 / 3])
  })

  test('report how long blocks took to reach 50%, 90% and all of the nodes', () => {
    const { propagationSeconds } = figures().report(['a', 'c', 'd'])
    // Two nodes are half of three, rounded up. The blocks reach two nodes after 1, 12 and 2 s, and all three
    // after 4, 13 and 3 s. The metric is the median.
    expect(propagationSeconds).toEqual({ p50: 2, p90: 4, p100: 4 })
  })

  test('count a node once, even if it reorganizes away from a block and back', () => {
    const chain = figures()
    chain.output(0, adopted(2, 2, 'b'), 40e6)
    chain.output(0, adopted(3, 1, 'c', 'd'), 41e6)
    chain.output(0, mined('e', 4), 50e6)
    for (const seconds of [50, 51, 52]) chain.output(0, adopted(4, 0, 'e'), seconds * 1e6)
    // One node of three has e: it has not reached the others.
    expect(chain.report(['e']).propagationSeconds).toEqual({ p50: 0, p90: 0, p100: 0 })
    chain.output(1, adopted(4, 0, 'e'), 53e6)
    chain.output(2, adopted(4, 0, 'e'), 54e6)
    expect(chain.report(['e']).propagationSeconds).toEqual({ p50: 3, p90: 4, p100: 4 })
  })

  test('show each fork with its winning and stale blocks', () => {
    expect(figures().report(['a', 'c', 'd']).lastForks).toEqual([
      { height: 2, chain: { block: 'c', miner: 2 }, stale: [{ block: 'b', miner: 0 }] },
    ])
    expect(figures().report(['a']).lastForks).toEqual([
      {
        height: 2,
        chain: null,
        stale: [
          { block: 'b', miner: 0 },
          { block: 'c', miner: 2 },
        ],
      },
      { height: 3, chain: null, stale: [{ block: 'd', miner: 2 }] },
    ])
  })

  test('are all zero for a chain on which nothing happened', () => {
    expect(new ChainMetrics(2).report([])).toEqual({
      height: 0,
      blocks: 0,
      staleRate: 0,
      maxReorgDepth: 0,
      minerShares: [0, 0],
      lastForks: [],
      propagationSeconds: { p50: 0, p90: 0, p100: 0 },
    })
  })
})
