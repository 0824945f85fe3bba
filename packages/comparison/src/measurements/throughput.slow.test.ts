import { longUnless } from '@quorate/primitives/testing/long-tier'
import { describe, expect, test } from 'vitest'
import { figuresOf, testScaledRuns } from './testing/throughput-tests.ts'

describe('the throughput and its limit', () => {
  // Another test below covers the limit by a window.
  for (const [protocol, changed, limit, perSecond] of [
    // 12.5 MB per second, for three copies of 512 bytes and an entry's header.
    ['raft', { bandwidth: '100Mbit' }, 'uplink', 12_500_000 / (3 * 520)],
    // 5 µs to handle a request, and 80 µs to verify its signature.
    ['pbft', { network: 'lan' }, 'processor', 1_000_000 / 85],
    // 1 GB per second.
    [
      'raft',
      { network: 'lan', bandwidth: '100Gbit', requestSize: '100kB', clients: [16, 64, 256] },
      'disk',
      10_000,
    ],
    // Two batches of 100 for the three message delays of 50 ms that a batch takes.
    [
      'pbft',
      {
        network: { regions: ['one'], roundTripMs: [[100]] },
        parameters: { maxBatch: 100 },
        requestSize: '32B',
      },
      'window',
      200 / 0.15,
    ],
    // Eight clients, each of which waits for two round trips.
    ['raft', { network: { regions: ['one'], roundTripMs: [[100]] }, clients: [8] }, 'clients', 40],
  ] as const)
    test(
      `of ${protocol} with ${JSON.stringify(changed)}: ${limit}`,
      longUnless(limit !== 'window'),
      () => {
        const { throughput, verdict } = figuresOf(protocol, changed)
        expect(verdict).toBe('held')
        expect(throughput.limit).toBe(limit)
        expect(throughput.perSecond / perSecond).toBeGreaterThan(0.92)
        expect(throughput.perSecond / perSecond).toBeLessThan(1.02)
      },
    )

  test('does not count requests that only a quorum keeps up with', () => {
    const settings = {
      network: {
        regions: ['near', 'far'],
        roundTripMs: [
          [1, 200],
          [200, 1],
        ],
      },
      regions: 'near=2,far=1',
      leader: 'near',
      parameters: { maxBytesInFlight: 100_000, maxBytesPerAppend: 10_000, trailingEntries: 1e9 },
      clients: [16],
    }
    const { perSecond, limit } = figuresOf('raft', settings).throughput
    expect(limit).toBe('window')
    // The far follower gets at most 100 kB per round trip. The near one could take a hundred times as much.
    expect(perSecond).toBeLessThan(1.2 * (100_000 / 512 / 0.2))
    expect(perSecond).toBeGreaterThan(0)
  })

  test('of a majority in one region is that of the uplink, since the others get wide windows', () => {
    const changed = { regions: 'Frankfurt=2,Sydney=1', bandwidth: '100Mbit' }
    const { throughput, load } = figuresOf('raft', changed)
    expect(throughput.perSecond / (12_500_000 / (2 * 520))).toBeCloseTo(1, 1)
    const halfLoaded = load.find(({ perSecond }) => perSecond > throughput.perSecond / 2)
    expect(halfLoaded?.p50Ms).toBeLessThan(30)
  })

  test('leaves a given parameter as it is', () => {
    const { throughput } = figuresOf('raft', {
      clients: [64],
      parameters: { maxEntriesPerAppend: 3 },
    })
    expect(throughput.parameters).not.toHaveProperty('maxEntriesPerAppend')
  })
})

describe('a run at a smaller scale agrees with the full run within 5%', () => {
  testScaledRuns([
    ['pbft', 1024, 90, { network: 'zones' }],
    ['pbft', 8, 1_200, { requestSize: '128kB', bandwidth: '20Mbit' }],
  ])
})
