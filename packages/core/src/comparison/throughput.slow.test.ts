import { describe, expect, test } from 'vitest'
import { type ComparisonSettings, defaultComparison } from './comparison-settings.ts'
import { deploymentOf, withLeaderIn } from './deployment.ts'
import { measureLoad } from './load.ts'
import { logFigures } from './log-figures.ts'

const isLong = Boolean(process.env.QUORATE_LONG_TESTS)
const logs = [
  'raft',
  'multi-paxos',
  'pbft',
  'tendermint',
  'hotstuff',
  'simplex',
  'minimmit',
  'mysticeti',
]

function figuresOf(protocol: string, changed: Partial<ComparisonSettings>) {
  const settings = { ...defaultComparison, nodes: protocol === 'minimmit' ? 6 : 4, ...changed }
  const deployment = deploymentOf(protocol, settings)
  const { leader } = settings
  return logFigures(leader ? withLeaderIn(deployment, leader) : deployment, settings, () => {})
}

describe('the throughput and its limit', () => {
  test.each([
    // 12.5 MB per second, for three copies of 512 bytes and an entry's header.
    ['raft', { bandwidth: '100Mbit' }, 'uplink', 12_500_000 / (3 * 520)],
    // 5 µs to handle a request, and 80 µs to verify its signature.
    ['pbft', { network: 'lan' }, 'processor', 1_000_000 / 85],
    // 1 GB per second.
    ['raft', { network: 'lan', bandwidth: '100Gbit', requestSize: '100kB' }, 'disk', 10_000],
    // Two batches of 100 for the three message delays of 50 ms that a batch takes.
    [
      'pbft',
      { network: { regions: ['one'], roundTripMs: [[100]] }, parameters: { maxBatch: 100 } },
      'window',
      200 / 0.15,
    ],
    // Eight clients, each of which waits for two round trips.
    ['raft', { network: { regions: ['one'], roundTripMs: [[100]] }, clients: [8] }, 'clients', 40],
  ] as const)('of %s with %j: %s', (protocol, changed, limit, perSecond) => {
    const { throughput, verdict } = figuresOf(protocol, changed)
    expect(verdict).toBe('held')
    expect(throughput.limit).toBe(limit)
    expect(throughput.perSecond / perSecond).toBeGreaterThan(0.92)
    expect(throughput.perSecond / perSecond).toBeLessThan(1.02)
  })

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
  const cases = [
    ['raft', 2048, 500, { bandwidth: '50Mbit' }],
    ['hotstuff', 1024, 1_000, { bandwidth: '20Mbit' }],
    ['pbft', 1024, 90, { network: 'zones' }],
    ['pbft', 8, 1_200, { requestSize: '128kB', bandwidth: '20Mbit' }],
    ...(isLong ? logs.map((name) => [name, 8192, 800, {}] as const) : []),
    // With 8,192 clients Raft is at three quarters of its maximum.
    ...(isLong ? ([['raft', 32_768, 800, {}]] as const) : []),
  ] as const
  test.each(cases)(
    '%s with %i clients, about %i ms and %j',
    (protocol, clients, latencyMs, changed) => {
      const nodes = protocol === 'minimmit' ? 6 : 4
      const deployment = deploymentOf(protocol, { ...defaultComparison, nodes, ...changed })
      const load = { clients, pipelinedShare: 1, expectedMicros: 1_000 * latencyMs, isHeavy: true }
      const [scaled, full] = [true, false].map((isScaled) =>
        measureLoad(deployment, load, isScaled),
      )
      expect(scaled).not.toEqual(full)
      expect((scaled?.perSecond ?? 0) / (full?.perSecond ?? 0)).toBeCloseTo(1, 1)
    },
  )
})

describe('four times or a quarter of a tuned parameter adds at most 10%', () => {
  const deployments = [{}, { bandwidth: '20Mbit' }, { network: 'zones', disk: '5ms', reads: 0.5 }]
  const cases = logs.flatMap((protocol) =>
    deployments.map((changed) => [protocol, changed] as const),
  )
  test.runIf(isLong).each(cases)('%s with %j', { timeout: 900_000 }, (protocol, changed) => {
    const { perSecond, parameters } = figuresOf(protocol, changed).throughput
    expect(Object.keys(parameters)).not.toEqual([])
    for (const [name, value] of Object.entries(parameters)) {
      const { maximum = Number.POSITIVE_INFINITY } =
        deploymentOf(protocol, defaultComparison).protocol.node.schema.parameters[name] ?? {}
      for (const other of [Math.ceil(value / 4), Math.min(maximum, 4 * value)]) {
        const { throughput } = figuresOf(protocol, { ...changed, parameters: { [name]: other } })
        expect(throughput.perSecond / perSecond, `${name}=${other}`).toBeLessThan(1.1)
      }
    }
  })
})
