import { defineProtocol } from '@quorate/protocols/define-protocol/define-protocol'
import { pbft } from '@quorate/protocols/pbft/pbft.declaration'
import { describe, expect, test } from 'vitest'
import { defaultComparison } from './comparison-settings.ts'
import { deploymentOf, withLeaderIn } from './deployment.ts'
import { chooseLeader, type LightLoad, measureIdleLatency, measureLatency } from './latency.ts'

const network = {
  regions: ['Frankfurt', 'Virginia', 'Singapore', 'Sydney'],
  roundTripMs: [
    [1.2, 92, 160, 250],
    [96, 1.1, 215, 200],
    [160, 211, 1.3, 94],
    [250, 200, 94, 1],
  ],
}

/** A write goes from the client to the leader, on to the nearest majority, and back. */
function expectedMs(placement: readonly string[], leader: string, client: string): number {
  const cell = (from: string, to: string) =>
    network.roundTripMs[network.regions.indexOf(from)]?.[network.regions.indexOf(to)] as number
  const roundTripMs = (other: string) => (cell(leader, other) + cell(other, leader)) / 2
  const followers = placement.toSpliced(placement.indexOf(leader), 1).map(roundTripMs)
  const needed = Math.floor(placement.length / 2)
  return roundTripMs(client) + (followers.sort((a, b) => a - b)[needed - 1] as number)
}

describe.each(['raft', 'multi-paxos'])('the latency of %s under light load', (protocol) => {
  test.each([
    ['Frankfurt=2,Virginia=2,Singapore=1', 'default'],
    ['Sydney=1,Virginia=5,Singapore=5', 'default'],
    // With a majority in one region, an fsync would be a tenth of the latency there.
    ['Frankfurt=3,Virginia=1,Singapore=1,Sydney=0', 'none'],
  ])('follows from the table within 2 per cent, for every leader: %s', (regions, disk) => {
    const deployment = deploymentOf(protocol, { ...defaultComparison, network, regions, disk })
    const placement = deployment.regionOfNode.map((region) => deployment.regions[region] as string)
    for (const leader of new Set(placement)) {
      const { latencyByRegionMs, verdict } = measureLatency(withLeaderIn(deployment, leader))
      expect(verdict).toBe('held')
      expect(Object.keys(latencyByRegionMs)).toEqual(deployment.regions)
      for (const [client, { p50, p99 }] of Object.entries(latencyByRegionMs)) {
        const error = Math.abs(p50 / expectedMs(placement, leader, client) - 1)
        expect(error, `from ${client} to a leader in ${leader}`).toBeLessThan(0.02)
        expect(p99).toBeGreaterThan(p50)
      }
    }
  })
})

test.each(['raft', 'multi-paxos', 'pbft'])(
  'the best leader of %s is near the clients, unless another is given',
  (protocol) => {
    const regions = 'Frankfurt=1,Singapore=5,Sydney=1'
    const deployment = deploymentOf(protocol, { ...defaultComparison, network, regions })
    const best = chooseLeader(deployment, undefined)
    expect(best.region).toBe('Singapore')
    expect(Object.keys(best.meanLatencyByRegionMs)).toEqual(['Frankfurt', 'Singapore', 'Sydney'])
    expect(chooseLeader(deployment, 'frankfurt')).toEqual({
      region: 'Frankfurt',
      meanLatencyByRegionMs: { Frankfurt: best.meanLatencyByRegionMs.Frankfurt },
    })
  },
)

describe('a client that has been idle', () => {
  // Every message takes 50 ms, and little else takes any time.
  const uniform = { regions: ['one'], roundTripMs: [[100]], jitter: 0 }
  const settings = { ...defaultComparison, network: uniform, nodes: 4, disk: 'none' }
  const delaysOf = (light: LightLoad | undefined) => Math.round((light?.latencyMs.p50 ?? 0) / 50)

  const usersProtocol = defineProtocol({ ...pbft, name: 'users-pbft' }).name

  test.each(['pbft', usersProtocol])('waits twice for the five message delays of %s', (name) => {
    // With the default window, a request would often wait for those of other clients.
    const deployment = deploymentOf(name, { ...settings, parameters: { maxInFlight: 64 } })
    const idle = measureIdleLatency(deployment)
    expect(idle?.verdict).toBe('held')
    expect([delaysOf(measureLatency(deployment)), delaysOf(idle)]).toEqual([5, 10])
  })

  test('does not confirm its session before a read', () => {
    const deployment = deploymentOf('pbft', { ...settings, reads: 1 })
    expect(delaysOf(measureIdleLatency(deployment))).toBe(delaysOf(measureLatency(deployment)))
  })

  test('has no latency of its own if it does not sign its requests', () => {
    expect(measureIdleLatency(deploymentOf('raft', settings))).toBeUndefined()
  })
})

test('a longer fsync and a slower uplink add their time', () => {
  const medianMs = (changed: object) =>
    measureLatency(
      deploymentOf('raft', { ...defaultComparison, network: 'lan', nodes: 3, ...changed }),
    ).latencyMs.p50
  // The second fastest of three disks.
  expect(medianMs({ disk: '20ms' })).toBeCloseTo(20, -0.5)
  // 8 ms to reach the leader, and 8 ms for each of the two copies that are ahead of the reply on its uplink.
  expect(medianMs({ disk: 'none', requestSize: '100kB', bandwidth: '100Mbit' })).toBeCloseTo(24, 0)
})

test('a network with round trips of seconds still elects its leader', () => {
  const slow = {
    regions: ['Earth', 'Moon'],
    roundTripMs: [
      [1, 2600],
      [2600, 1],
    ],
  }
  const settings = { ...defaultComparison, network: slow, regions: 'Earth=1,Moon=2' }
  const { latencyByRegionMs, verdict } = measureLatency(deploymentOf('raft', settings))
  expect(verdict).toBe('held')
  expect((latencyByRegionMs.Moon?.p50 ?? 0) / 5200).toBeCloseTo(1, 1)
})
