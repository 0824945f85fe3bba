import { longUnless } from '@quorate/primitives/testing/long-tier'
import { expect, test } from 'vitest'
import { compared } from './comparison.ts'
import { type ComparisonSettings, defaultComparison } from './comparison-settings.ts'
import { figuresOf } from './testing/throughput-tests.ts'

const network = {
  regions: ['Frankfurt', 'Washington', 'Tokyo', 'Paris, France'],
  roundTripMs: [
    [0, 100, 240, 10],
    [100, 0, 170, 90],
    [240, 170, 0, 230],
    [10, 90, 230, 0],
  ],
}
const columnOf = (protocol: string, changed: Partial<ComparisonSettings>) =>
  compared(protocol, { ...defaultComparison, network, clients: [1], ...changed })
const near = (expected: number) => ({
  asymmetricMatch: (value: number) => Math.abs(value / expected - 1) < 0.02,
})

test('a majority in one region is lost with it', () => {
  const { regionLoss, verdict } = columnOf('raft', { regions: 'Washington=3,Frankfurt=1,Tokyo=1' })
  expect(regionLoss).toMatchObject({
    Washington: { continues: false, gapMs: null, latencyByRegionMs: null },
    Frankfurt: {
      continues: true,
      leader: 'Washington',
      latencyByRegionMs: { Tokyo: { p50: near(170) } },
    },
  })
  expect(verdict).toBe('held')
})

test('without the leader’s region, there is an election, and then the quorum is further away', () => {
  const { Washington: lost, Tokyo: other } = columnOf('raft', {
    regions: 'Frankfurt=2,Washington=2,Tokyo=1',
    leader: 'Washington',
  }).regionLoss
  expect(lost?.gapMs).toBeGreaterThan(1_000)
  expect(other?.gapMs).toBeLessThan(300)
  expect(lost?.latencyByRegionMs?.Washington?.p50).toEqual(
    near(240 + (lost?.leader === 'Tokyo' ? 170 : 100)),
  )
})

test('a rotating leader is slower for as long as a region is down, and the typed order changes nothing', {
  tags: 'long',
}, () => {
  const column = columnOf('hotstuff', {
    regions: 'Frankfurt=1,Washington=1,Tokyo=1,Paris, France=1',
  })
  expect(column.regionLoss.Tokyo?.meanLatencyMs).toBeGreaterThan(1.5 * column.meanLatencyMs)
  expect(
    columnOf('hotstuff', { regions: 'Tokyo=1,Frankfurt=1,Paris, France=1,Washington=1' }),
  ).toEqual(column)
})

test('the clients’ weights move the leader', () => {
  const regions = 'Frankfurt=1,Washington=1,Tokyo=1'
  const column = columnOf('raft', { regions, clientsIn: 'Tokyo=9,Paris, France' })
  expect(column).toMatchObject({
    leader: { region: 'Tokyo' },
    meanLatencyMs: near(170 + 0.1 * 230),
    latencyMs: { p50: near(170) },
  })
  expect(Object.keys(column.latencyByRegionMs)).toEqual(['Paris, France', 'Tokyo'])
})

for (const timeoutMs of [20, 60, 120])
  test(
    `an election timeout of ${timeoutMs} ms decides the gap, and the clients’ retries do not`,
    longUnless(timeoutMs === 20),
    () => {
      const parameters = { heartbeatMs: 5, electionTimeoutMs: timeoutMs, electionSpreadMs: 20 }
      const { leaderCrash, faultTimeouts } = columnOf('raft', {
        network: 'lan',
        nodes: 3,
        parameters,
      })
      expect(1_000 * leaderCrash.secondsWithoutProgress - timeoutMs).toSatisfy(
        (moreMs: number) => moreMs > -5 && moreMs < 30,
      )
      expect(faultTimeouts).toMatchObject({ parameters, clientRetryMs: 5 })
    },
  )

test('more cores verify more signatures, and a rate beyond the throughput overloads', () => {
  const [one, four] = [1, 4].map((cores) =>
    figuresOf('pbft', { network: 'lan', nodes: 4, clients: [64, 1024], cores, rate: 20_000 }),
  )
  // 5 µs for a request, and 80 µs for its signature.
  expect(
    (four?.throughput.perSecond as number) / (one?.throughput.perSecond as number),
  ).toBeCloseTo(85 / 25, 0)
  expect(one?.atRate).toEqual({ perSecond: 20_000, latencyMs: null })
  expect(four?.atRate?.latencyMs?.p50).toBeGreaterThan(four?.latencyMs.p50 as number)
})
