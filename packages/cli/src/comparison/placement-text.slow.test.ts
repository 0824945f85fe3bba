import { stripVTControlCharacters } from 'node:util'
import { comparisonPage } from '@quorate/comparison/compare/comparison-page'
import type { Compared } from '@quorate/comparison/measurements/compared'
import type { ComparisonOptions } from 'quorate/engines'
import { expect, test } from 'vitest'
import { engines } from '../testing/bundled-engines.ts'
import { briefText } from './comparison-text.ts'

async function reportOf(options: ComparisonOptions) {
  const comparison = await engines.compare({ protocols: ['raft'], ...options })
  const screen = stripVTControlCharacters(briefText(comparison, Number.POSITIVE_INFINITY))
  const lines = screen.trimEnd().split('\n')
  expect(lines.length).toBeLessThanOrEqual(40)
  expect(lines.filter((line) => line.length > 80)).toEqual([])
  return { comparison, screen, text: screen.replace(/\s+/g, ' ') }
}

test('the advice says where the leader must stay, and the page agrees with it', async () => {
  const { comparison, screen, text } = await reportOf({
    place: 5,
    clientsIn: 'Tokyo=3,Dallas',
    clients: [8, 32],
  })
  const [{ leader, meanLatencyMs, load }] = comparison.protocols as [
    (typeof comparison.protocols)[0],
  ]
  expect(text).toMatch(/^Place Raft’s 5 nodes like this: /)
  expect(text).toContain(`Keep the leader in ${leader?.region}.`)
  expect(text).toMatch(/With the worst leader, in \w+, the mean latency is \d+ ms\./)
  expect(screen).toMatch(/^the leader +[\d.]+ s +[\d.]+ to \d+ ms$/m)
  expect(screen).toMatch(/^another node in Tokyo +none /m)
  for (const point of load)
    expect((point.meanLatencyMs as number) / meanLatencyMs).toBeCloseTo(1, 1)
  const page = comparisonPage(comparison, 'the command')
  const order = ['Where the nodes and the clients are', 'if you lose', 'Latency against throughput']
  expect(
    order.map((part) => page.indexOf(part)).filter((at, i, all) => at > (all[i - 1] ?? 0)),
  ).toHaveLength(3)
})

test('three zones are not called three regions', { tags: 'long' }, async () => {
  const network = {
    regions: ['az1', 'az2', 'az3'],
    roundTripMs: [
      [0.2, 3, 20],
      [3, 0.2, 20],
      [20, 20, 0.2],
    ],
  }
  const options = { network, regions: 'az1=2,az2=2,az3=1', clients: [1] }
  const [plain, zoned] = await Promise.all([
    reportOf(options),
    reportOf({ ...options, zones: 'Seattle=az1+az2' }),
  ])
  expect(plain.text).toContain(
    'any one of these 3 locations, or of any one node. If some locations are zones',
  )
  expect(plain.text).toContain('with too few clients')
  expect(zoned.text).toContain('! The loss of Seattle halts Raft.')
  expect(zoned.text).toContain('survives the loss of any one node or zone.')
})

test('local reads do not hide the writes, and the page says what is not modelled', {
  tags: 'long',
}, async () => {
  const { comparison, text } = await reportOf({
    protocols: ['consul'],
    regions: 'Frankfurt=1,London=1,Madrid=1',
    zones: 'West=London',
    leader: 'Madrid',
    reads: 0.8,
    readFrom: 'nearest',
    rate: 200,
    clients: [12, 24],
  })
  const [{ meanLatencyMs, load, atRate }] = comparison.protocols as [
    (typeof comparison.protocols)[0],
  ]
  for (const point of [...load, atRate])
    expect((point?.meanLatencyMs as number) / meanLatencyMs).toBeCloseTo(1, 1)
  expect(text).toContain('assume that Raft’s leader stays in Madrid')
  expect(text).toContain('That assumes that Frankfurt and Madrid are regions of their own')
  expect(text).toContain('mean at 200/s')
  expect(comparisonPage(comparison, '')).toMatch(
    /consul uses raft.*Not modelled.*median time of a write/s,
  )
})

const threeZones = {
  regions: ['az1', 'az2', 'az3'],
  roundTripMs: [
    [0.2, 1, 9],
    [1, 0.2, 9],
    [9, 9, 0.2],
  ],
}

test('a system’s name sets its pause and its reads, and the report says so', async () => {
  const { comparison, text } = await reportOf({
    protocols: ['yugabytedb'],
    network: threeZones,
    regions: 'az1=1,az2=1,az3=1',
    clientsIn: 'az3',
    reads: 0.5,
    clients: [1],
  })
  const [{ leaderCrash, readLatencyByRegionMs }] = comparison.protocols as [Compared]
  expect(leaderCrash.secondsWithoutProgress).toBeGreaterThan(2.5)
  expect(readLatencyByRegionMs?.az3?.p50).toBeLessThan(1)
  expect(text).toContain('Keep the leader in az3. To do that, run yb-admin set_preferred_zones.')
  const defaults =
    'The name yugabytedb sets electionTimeoutMs=3000, heartbeatMs=500 and lease reads.'
  expect(text).toContain(defaults)
  expect(comparisonPage(comparison, '')).toContain(defaults)
})

test('in one region, the advice leads to a placement across zones', { tags: 'long' }, async () => {
  const options = { network: threeZones, zones: 'home=az1+az2+az3', clients: [1] }
  const given = await reportOf({ ...options, protocols: ['vault'], regions: 'az1=2,az3=1' })
  expect(given.text).toContain('Raft needs 3 regions, but the network has 1 region.')
  expect(given.text).toContain('survives the loss of a zone, give --place N')
  expect(given.text).toMatch(
    /below 8 ms between the nodes, but the round trip between az1 and az3 takes 9/,
  )
  const placed = await reportOf({ ...options, protocols: ['nomad'], place: 3 })
  expect(placed.text).toContain('so the nodes were placed to survive the loss of a zone')
  expect(placed.text).toContain('survives the loss of any one node or zone.')
  expect(placed.text).not.toContain('does not support')
})
