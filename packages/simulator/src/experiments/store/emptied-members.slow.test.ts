import { expect, test } from 'vitest'
import { campaignScenario } from '../campaign.ts'
import { Experiment } from '../experiment.ts'
import { planOf } from '../plan/plan-of.ts'
import type { Scenario } from '../scenario/scenario.ts'

const workload = 'store+emptied-members'

/** The report of a run, and how many of its faults have a description that contains a text. */
function run(scenario: Scenario) {
  const faults: string[] = []
  const onContent = (_event: number, content: unknown) => {
    if (typeof content === 'string') faults.push(content)
  }
  const experiment = new Experiment(planOf(scenario), { recordCauses: true, onContent }).complete()
  const count = (text: string) => faults.filter((fault) => fault.includes(text)).length
  return { ...experiment.report(0), count }
}

/** A cluster that has grown from node 0, in which only that node is emptied. */
const grown = {
  protocol: 'raft',
  workload,
  nodes: 3,
  for: '20s',
  thinkTime: '50ms',
  parameters: { initialVoters: 1, electionTimeoutMs: 150, electionSpreadMs: 150, heartbeatMs: 30 },
}

test.each(['raft', 'multi-paxos'])(
  'on %s under chaos, emptied members exit, and the store stays correct',
  (protocol) => {
    const runs = [1, 2, 7, 12, 14].map((seed) =>
      run(campaignScenario(protocol, seed, { workload })),
    )
    expect(runs.map(({ verdict }) => verdict)).toEqual(runs.map(() => 'held'))
    expect(runs.some(({ count }) => count('exits: lost') > 1)).toBe(true)
  },
)

test('an emptied first member exits at every restart, and the run is reproducible', () => {
  const { verdict, count, traceHash } = run(grown)
  expect(verdict).toBe('held')
  expect(count('loses its data directory')).toBeGreaterThan(1)
  expect(count('exits: address taken')).toBeGreaterThan(count('loses its data directory'))
  expect(run(grown).traceHash).toBe(traceHash)
})

test('a first member that no peer can reach gets its directory back before it founds a cluster', () => {
  const { verdict, count } = run({ ...grown, faults: ['partition:0|1,2@2s+12s'], seed: 2 })
  expect(verdict).toBe('held')
  expect(count('loses its data directory')).toBeGreaterThan(10)
})

test('without directory ids, clients lose acknowledged writes', () => {
  const settled = { workload: 'store+directory-ids-ignored' }
  const seeds = Array.from({ length: 300 }, (_, index) => 25 + index)
  const losesWrites = (seed: number) =>
    run({ ...campaignScenario('raft', seed, settled), properties: ['monotonic revisions'] })
      .verdict === 'violated'
  expect(seeds.some(losesWrites)).toBe(true)
})

const staggered = {
  ...grown,
  for: '8s',
  seed: 3,
  parameters: { ...grown.parameters, initialVoters: 0 },
}

test('with the unanimous first election, members may be emptied before all have met', () => {
  const workload = 'store+unanimous-first-election'
  const runs = [
    run({ ...staggered, workload, for: '20s' }),
    ...[25, 77, 87].map((seed) => run(campaignScenario('raft', seed, { workload }))),
  ]
  for (const { verdict, count } of runs) {
    expect(verdict).toBe('held')
    expect(count('is off the network')).toBeGreaterThan(1)
    expect(count('loses its data directory')).toBeGreaterThan(0)
  }
  expect(() => planOf({ protocol: 'multi-paxos', workload })).toThrow('only Raft has')
})

test.each(['by-majority', 'unconfirmed'])(
  'with the bug first-election-%s, clients lose acknowledged writes',
  (bug) => {
    const scenario = { ...staggered, workload: `store+first-election-${bug}` }
    const losesWrites = (seed: number) => {
      const { verdict, count } = run({ ...scenario, seed, properties: ['monotonic revisions'] })
      // Later, the directory that was given back could be the cause.
      return verdict === 'violated' && count('gets its data directory back') === 0
    }
    expect(Array.from({ length: 100 }, (_, index) => 3 + index).some(losesWrites)).toBe(true)
  },
)

// The shrinker tries such lengths.
test('a staggered start ends in time if the faults end between two microseconds', () => {
  const workload = 'store+unanimous-first-election'
  const { count } = run({ ...staggered, workload, for: '200.001ms' })
  expect(count('all nodes are on the network')).toBe(1)
})
