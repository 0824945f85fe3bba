import { describe, expect, test } from 'vitest'
import { checkComparison } from './check-comparison.ts'
import type { Compared } from './compared.ts'
import { compared, comparisonOf } from './comparison.ts'
import { type ComparisonSettings, defaultComparison } from './comparison-settings.ts'
import { deployedPlan } from './deployed-plan.ts'
import { deploymentOf, withLeaderIn } from './deployment.ts'
import { measureLatency } from './latency.ts'
import { measureLoad } from './load.ts'
import { startRun } from './placed-leader.ts'
import { safetyOf } from './run-verdict.ts'

/** The witness's region, Middle, would be the best for a leader. */
const network = {
  regions: ['East', 'Middle', 'West', 'Far'],
  roundTripMs: [
    [2, 30, 70, 160],
    [30, 2, 40, 140],
    [70, 40, 2, 110],
    [160, 140, 110, 2],
  ],
}

function settingsWith(changed: Partial<ComparisonSettings>): ComparisonSettings {
  const base = { protocols: ['raft'], network, disk: 'none', clients: [4] }
  return { ...defaultComparison, ...base, ...changed }
}

/** Expects these medians, within 3 per cent. */
function expectMedians(
  measured: Compared['latencyByRegionMs'] | null | undefined,
  expectedMs: { [region: string]: number },
): void {
  expect(Object.keys(measured ?? {}).sort()).toEqual(Object.keys(expectedMs).sort())
  for (const [region, timeMs] of Object.entries(expectedMs))
    expect(Math.abs((measured?.[region]?.p50 ?? 0) / timeMs - 1), region).toBeLessThan(0.03)
}

// Spanner's documentation ("Region types"): a multi-region configuration has two read-write regions with two replicas
// each, and a witness region. If all replicas in the leader's region are lost, the other read-write region takes over.
// Google's "Demystifying Cloud Spanner multi-region configurations" recommends it for surviving the failure of a region.
describe('two regions with two voters each, and a witness in a third', () => {
  const settings = settingsWith({ regions: 'East=2,West=2', witnesses: 'Middle=1' })

  test('is never led by the witness, and survives the loss of any region', () => {
    const column = compared('raft', settings)
    const { East, Middle, West } = column.regionLoss
    expect(column.verdict).toBe('held')
    expect(column.tolerance.maximumFaulty).toBe(2)
    expect(Object.keys(column.leader?.meanLatencyByRegionMs ?? {})).toEqual(['East', 'West'])
    expect([East?.leader, Middle?.leader, West?.leader]).toEqual(['West', 'East', 'East'])
    // A write takes the round trip to the leader, and then that to the farthest node of its nearest quorum.
    expectMedians(column.latencyByRegionMs, { East: 2 + 30, West: 70 + 30 })
    expectMedians(East?.latencyByRegionMs, { East: 70 + 40, West: 2 + 40 })
    expectMedians(Middle?.latencyByRegionMs, { East: 2 + 70, West: 70 + 70 })
    expectMedians(West?.latencyByRegionMs, { East: 2 + 30, West: 70 + 30 })
    const { nodes, placement, assumptions } = comparisonOf(settings, [column], 0)
    expect([nodes, placement]).toEqual([5, ['East', 'East', 'West', 'West', 'Middle']])
    expect(assumptions.witnesses).toEqual({ Middle: 1 })
  })

  test('a witness that wins an election transfers the leadership to a voter', () => {
    const witness = 4
    const leadersBySeed = [1, 2, 3, 4, 5, 6, 7, 8].map((seed) => {
      const deployment = deploymentOf('raft', { ...settings, seed })
      const run = { faults: ['crash:0,1@3s'], rate: 10, for: '10s' }
      const experiment = startRun(deployedPlan(deployment, run))
      const { world: simulator, plan } = experiment
      const leaders: number[] = []
      simulator.deliveryListeners.push((to) => {
        const node = simulator.hosts[to]?.node
        if (node && plan.protocol.roleOf(node) === 'leader' && leaders.at(-1) !== to)
          leaders.push(to)
      })
      expect(safetyOf(experiment.complete()).verdict).toBe('held')
      return leaders
    })
    expect(leadersBySeed.flat()).toContain(witness)
    for (const leaders of leadersBySeed) expect([2, 3]).toContain(leaders.at(-1))
  })

  test('a witness serves no reads', () => {
    const reads = { clientsIn: 'Middle', reads: 1, readFrom: 'nearest' } as const
    const light = measureLatency(deploymentOf('raft', { ...settings, ...reads }))
    expectMedians(light.latencyByRegionMs, { Middle: 30 })
    expect(light).not.toHaveProperty('readLatencyByRegionMs')
  })

  test('a lease saves a read the round trip to the quorum', () => {
    const lightWith = (readFrom: 'quorum' | 'lease') =>
      measureLatency(deploymentOf('raft', { ...settings, reads: 0.9, readFrom }))
    const lease = lightWith('lease')
    expectMedians(lightWith('quorum').readLatencyByRegionMs, { East: 2 + 30, West: 70 + 30 })
    expectMedians(lease.readLatencyByRegionMs, { East: 2, West: 70 })
    expectMedians(lease.writeLatencyByRegionMs, { East: 2 + 30, West: 70 + 30 })
  })
})

// Consul's documentation ("Enhanced Read Scalability with Read Replicas"): such servers get the replicated data, but are
// no part of the quorum. They scale reads without making writes slower.
describe('three voters, and non-voters near clients that mostly read', () => {
  const settings = settingsWith({
    regions: 'East=1,Middle=1,West=1',
    nonVoters: 'Far=4',
    reads: 0.95,
    readFrom: 'nearest',
  })

  test('reads are local, and the loss of most nodes costs no quorum if they do not vote', () => {
    const column = compared('raft', settings)
    expect(column.verdict).toBe('held')
    // The reads are as fast with any leader, so the writes decide.
    expect(column.leader?.region).toBe('Middle')
    expectMedians(column.readLatencyByRegionMs, { East: 2, Middle: 2, West: 2, Far: 2 })
    const writesMs = { East: 30 + 30, Middle: 2 + 30, West: 40 + 30, Far: 140 + 30 }
    expectMedians(column.writeLatencyByRegionMs, writesMs)
    expect(column.meanLatencyMs).toBeCloseTo(0.95 * 2 + (0.05 * (60 + 32 + 70 + 170)) / 4, 0)
    const { Far } = column.regionLoss
    expect(Far).toMatchObject({ continues: true, nodes: 4, leader: 'Middle' })
    expectMedians(Far?.latencyByRegionMs, { East: 2, Middle: 2, West: 2, Far: 110 })
    expect(column.tolerance.maximumFaulty).toBe(1)
    expect(column.partition.what).toContain('1 of 3 voting nodes')
    expect(column.offline).toMatchObject({ offlineNodes: 1, finalises: true })
    expect(column.evenSplit).toMatchObject({ nodes: 4, sidesIncluding: 0 })
  })

  test('the throughput of a closed loop includes the time that its writes take', () => {
    const deployment = deploymentOf('raft', { ...settings, clientsIn: 'Far' })
    const load = { clients: 256, pipelinedShare: 1, expectedMicros: 2_000, isHeavy: false }
    const { perSecond } = measureLoad(withLeaderIn(deployment, 'Middle'), load)
    const byLittlesLaw = (256 * 1_000) / (0.95 * 2 + 0.05 * 170)
    expect(Math.abs(perSecond / byLittlesLaw - 1)).toBeLessThan(0.15)
  })
})

const voters = { regions: 'East=2,West=2' }

test.each<[Partial<ComparisonSettings>, string]>([
  [{ ...voters, witnesses: 'Middle=1', protocols: ['raft', 'pbft'] }, 'only raft has witnesses'],
  [{ ...voters, nonVoters: 'Far=1', protocols: ['multi-paxos'] }, 'only raft has non-voters'],
  [{ reads: 0.9, readFrom: 'lease', protocols: ['pbft'] }, 'only raft has lease reads'],
  [{ readFrom: 'nearest' }, 'readFrom: it has no effect without reads'],
  [{ reads: 0.9, readFrom: 'nearest', place: 3 }, 'readFrom: --place assumes'],
  [{ witnesses: 'Middle=1' }, 'witnesses: they are added to the voters of --regions'],
  [{ nonVoters: 'Far=1', place: 3 }, 'nonVoters: --place chooses only voters'],
  [{ regions: 'East=1', witnesses: 'Middle=2' }, 'a quorum without a node that can lead'],
  [{ regions: 'East=2', nonVoters: 'Far=3' }, 'non-voters do not count'],
  [{ ...voters, witnesses: 'Middle=1', leader: 'Middle' }, 'leader: Middle has no voter'],
  [{ ...voters, nonVoters: 'Far=1,Far=1' }, "nonVoters: 'Far' is named twice"],
  [{ ...voters, nonVoters: 'Far=1', parameters: { initialVoters: 3 } }, 'leave that parameter out'],
])('%j is refused', (changed, message) => {
  expect(() => checkComparison(settingsWith(changed))).toThrow(message)
})
