import { expect, test } from 'vitest'
import { compared, comparisonOf } from './comparison.ts'
import { defaultComparison } from './comparison-settings.ts'

const raft = { ...defaultComparison, protocols: ['raft'], clients: [1] }
/** An fsync and the jitter add a little to the round trips. */
const near = (expectedMs: number) => ({
  asymmetricMatch: (valueMs: number) => valueMs >= 0.98 * expectedMs && valueMs < expectedMs + 1.5,
})

// TiDB's manual, "Three Availability Zones in Two Regions Deployment".
test('TiDB’s 2 + 2 + 1 survives the loss of any zone, but not that of Seattle', () => {
  const settings = {
    ...raft,
    network: {
      regions: ['az1', 'az2', 'az3'],
      roundTripMs: [
        [1, 3, 20],
        [3, 1, 22],
        [20, 22, 1],
      ],
    },
    regions: 'az1=2,az2=2,az3=1',
    zones: 'Seattle=az1+az2,San Francisco=az3',
    clientsIn: 'az1',
  }
  const column = compared('raft', settings)
  const both = (timeMs: number) => ({ best: near(timeMs), worst: near(timeMs) })
  expect(column.losses).toMatchObject([
    {
      kind: 'node',
      name: 'az1',
      role: 'voter',
      hasLeader: true,
      meanLatencyMs: { best: near(1 + 3), worst: near(20 + 22) },
      leaders: { best: 'az1', worst: 'az3' },
    },
    { kind: 'node', name: 'az1', hasLeader: false, meanLatencyMs: both(1 + 3) },
    { kind: 'node', name: 'az2', hasLeader: false, meanLatencyMs: both(1 + 3) },
    { kind: 'node', name: 'az3', hasLeader: false, meanLatencyMs: both(1 + 3) },
    {
      kind: 'zone',
      name: 'az1',
      nodes: 2,
      meanLatencyMs: { best: near(3 + 22), worst: near(20 + 22) },
      leaders: { best: 'az2', worst: 'az3' },
    },
    { kind: 'zone', name: 'az2', continues: true, meanLatencyMs: both(1 + 20) },
    { kind: 'zone', name: 'az3', continues: true, meanLatencyMs: both(1 + 3) },
    { kind: 'region', name: 'Seattle', nodes: 4, continues: false, gapMs: null },
    { kind: 'region', name: 'San Francisco', nodes: 1, continues: true },
  ])
  expect(Object.keys(column.regionLoss)).toEqual(['az1', 'az2', 'az3'])
  expect(column.verdict).toBe('held')
  expect(comparisonOf(settings, [column], 0).zones).toEqual({
    Seattle: ['az1', 'az2'],
    'San Francisco': ['az3'],
  })
})

const twoSites = {
  ...raft,
  network: {
    regions: ['A', 'B'],
    roundTripMs: [
      [1, 30],
      [30, 1],
    ],
  },
  regions: 'A=3,B=2',
  clientsIn: 'A',
}

// etcd's FAQ, "What is failure tolerance?": five members tolerate the loss of two.
test('etcd’s 3 + 2 survives the loss of any node and of the smaller site, but not that of the larger', () => {
  expect(compared('raft', twoSites).losses).toMatchObject([
    { kind: 'node', name: 'A', meanLatencyMs: { best: near(1 + 30), worst: near(30 + 30) } },
    { kind: 'node', name: 'A', meanLatencyMs: { worst: near(1 + 30) } },
    { kind: 'node', name: 'B', meanLatencyMs: { worst: near(1 + 1) } },
    { kind: 'region', name: 'A', hasLeader: true, continues: false, meanLatencyMs: null },
    { kind: 'region', name: 'B', hasLeader: false, meanLatencyMs: { worst: near(1 + 1) } },
  ])
})
