import { describe, expect, test } from 'vitest'
import { withoutNodes } from '../shrinking/fewer-nodes.ts'
import { shrink } from '../shrinking/shrinking.ts'
import { type Sweep, SweepPlan } from '../sweep-rows/sweep.ts'
import { sweepReport } from '../sweep-rows/sweep-report.ts'
import { Experiment } from './experiment.ts'
import { planOf } from './plan/plan-of.ts'
import { withDrawnSettings } from './scenario/drawn-settings.ts'
import { replayCommand } from './scenario/replay-command.ts'
import type { Scenario } from './scenario/scenario.ts'

const own = {
  network: 'wan',
  regions: 'Tokyo=3,Dallas=3',
  requestSize: '200B',
  bandwidth: '100Mbit',
} as const

function placementOf(scenario: Scenario): readonly string[] | undefined {
  return new Experiment(planOf(scenario)).report(0).placement
}

test('a report has the placement unless the network has one region', () => {
  const scenario = { protocol: 'raft', network: 'wan', regions: { tokyo: 1, Dallas: 2 } }
  expect(placementOf(scenario)).toEqual(['Tokyo', 'Dallas', 'Dallas'])
  expect(placementOf({ protocol: 'nakamoto', nodes: 20 })).toHaveLength(20)
  expect(placementOf({ protocol: 'raft' })).toBeUndefined()
})

test.each(['raft', 'pbft', 'multi-paxos', 'raft+vote-not-persisted'])(
  'chaos draws settings for %s that fit the regions, and its command needs none of them',
  (protocol) => {
    for (let seed = 1; seed <= 20; seed++) {
      const scenario = withDrawnSettings({ protocol, seed, chaos: true, ...own })
      expect(scenario.parameters).toBeDefined()
      expect(planOf(scenario)).toMatchObject({ nodes: 6, requestBytes: 200 })
      expect(replayCommand(scenario)).toContain('--regions Tokyo=3,Dallas=3')
      expect(replayCommand(scenario)).not.toMatch(/--param|--clients/)
    }
  },
)

test('nodes keep their regions when others are removed', () => {
  const fewer = withoutNodes(planOf({ protocol: 'raft', ...own }), new Set([0, 1, 4]))
  expect(placementOf(fewer)).toEqual(['Tokyo', 'Dallas', 'Dallas'])
})

test('a failing run with regions shrinks to fewer nodes, without the settings that it does not need', () => {
  const given = { protocol: 'raft+two-votes-in-a-term', seed: 1, chaos: true, ...own }
  const shrunk = shrink(withDrawnSettings(given))
  expect(shrunk?.to.nodes).toBeLessThan(6)
  for (const setting of Object.keys(own)) expect(shrunk?.scenario).not.toHaveProperty(setting)
})

describe('a sweep', () => {
  const reportOf = (scenario: Scenario, more: Partial<Sweep> = {}) =>
    sweepReport(new SweepPlan({ scenario, vary: {}, seeds: '1-10', ...more }), [])
  const chaos = { protocol: 'raft', chaos: true }

  test('reports the placement that its runs have', () => {
    const scenario = { protocol: 'raft', network: 'zones', nodes: 4 }
    expect(reportOf(scenario).placement).toEqual(placementOf(scenario))
    expect(reportOf({ ...chaos, ...own }, { drawSettings: true }).placement).toHaveLength(6)
    expect(reportOf({ protocol: 'raft' })).not.toHaveProperty('placement')
  })

  test('reports none that depends on the seed', () => {
    expect(reportOf({ protocol: 'nakamoto' }).placement).toBeNull()
    expect(reportOf({ ...chaos, network: 'wan' }, { drawSettings: true }).placement).toBeNull()
  })

  test('tells maps of regions apart by their order', () => {
    const regions = [
      { Tokyo: 1, Dallas: 1 },
      { Dallas: 1, Tokyo: 1 },
    ]
    const { placement, points } = reportOf(
      { protocol: 'raft', network: 'wan' },
      { vary: { regions } },
    )
    expect(placement).toBeNull()
    expect(points[1]).toMatchObject({
      label: 'regions Dallas=1,Tokyo=1',
      placement: ['Dallas', 'Tokyo'],
    })
  })
})
