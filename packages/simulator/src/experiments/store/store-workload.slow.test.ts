import { type StoreBug, storeBugs } from '@quorate/jobs/settings/store-bugs'
import { expect, test } from 'vitest'
import { campaignRun } from '../campaign.ts'
import { Experiment } from '../experiment.ts'
import { planOf } from '../plan/plan-of.ts'

test.each(['raft', 'multi-paxos'])('the store is correct under chaos on %s', (protocol) => {
  const plan = planOf({
    protocol,
    workload: 'store',
    chaos: true,
    nodes: 3,
    for: '8s',
    thinkTime: '20ms',
  })
  const experiment = new Experiment(plan).complete()
  const { verdict, traceHash } = experiment.report(0)
  expect(verdict).toBe('held')
  expect(experiment.clients.store?.checkers.lock.holders).toBeGreaterThan(2)
  expect(new Experiment(plan).complete().report(0).traceHash).toBe(traceHash)
})

test.each(['raft', 'multi-paxos'])(
  'on %s, bursts beyond the session table apply no write twice',
  (protocol) => {
    for (const seed of [1, 2])
      expect(campaignRun(protocol, seed, 'store+bursts').verdict).toBe('held')
  },
)

const watches = 'watches are complete, in order and once'

/**
 * Each bug has a seed that exposes it. The search starts there, and continues if a code change has moved it.
 */
const breaks: { readonly [bug in StoreBug]: readonly [property: string, seed: number] } = {
  'watch-resumes-from-now': [watches, 1],
  'watch-repeats-revision': [watches, 40],
  'compaction-hides-deletion': [watches, 2],
  'read-without-quorum': ['monotonic revisions', 2],
  'revoke-keeps-keys': ['reads match the log', 1],
  'follower-renews-lease': ['mutual exclusion', 4],
  'lease-ends-with-leader': ['mutual exclusion', 10],
  'first-request-retried': ['exactly once', 7],
  'directory-ids-ignored': ['quorum on disk', 3],
  'first-election-at-once': ['monotonic revisions', 112],
  'first-member-never-stops': ['monotonic revisions', 4],
  'first-election-by-majority': ['quorum on disk', 25],
  'first-election-unconfirmed': ['quorum on disk', 77],
}

test.each(storeBugs)('the planted bug %s is found', (bug) => {
  const [property, first] = breaks[bug]
  const seeds = Array.from({ length: 200 }, (_, index) => first + index)
  const shows = (seed: number) =>
    campaignRun('raft', seed, `store+${bug}`).properties.some(
      ({ name, witness }) => witness && name === property,
    )
  expect(seeds.some(shows)).toBe(true)
})

test('it is rejected for BFT protocols, and with listed steps', () => {
  expect(() => planOf({ protocol: 'pbft', workload: 'store' })).toThrow("has no 'store'")
  expect(() => planOf({ protocol: 'raft', workload: 'store', steps: [] })).toThrow('cannot list')
})

test('a program can query the model and feed the checkers with plain changes', () => {
  const plan = planOf({
    protocol: 'raft',
    workload: 'store',
    nodes: 3,
    for: '3s',
    thinkTime: '50ms',
  })
  const { store } = new Experiment(plan).complete().clients
  if (!store) throw new Error('the run has no store')
  const { reads, watches } = store.checkers
  const end = reads.model.revision + 1
  const changes = reads.model
    .between(2, end)
    .filter(({ key }) => key.startsWith('k'))
    .map(({ key, value, revision }) => ({ key, value, revision }))
  const put = changes.find(({ value }) => value !== undefined)
  if (!put) throw new Error('the run has no put')
  expect(reads.model.at(put.key, put.revision)).toEqual(put)
  expect(reads.model.at(put.key, 1)).toBeUndefined()

  const hearing = { client: 99, node: 0, event: 0, timeMicros: 0 }
  reads.read(hearing, put.key, put.revision, put)
  watches.began(99, 'k', 2)
  watches.told(hearing, changes, end)
  expect([reads.violation, watches.violation]).toEqual([undefined, undefined])

  reads.read(hearing, put.key, put.revision, undefined)
  watches.began(99, 'k', 2)
  watches.told(hearing, changes.slice(1), end)
  expect(reads.violation?.message).toContain('got nothing')
  expect(watches.violation?.message).toContain('was due')
})
