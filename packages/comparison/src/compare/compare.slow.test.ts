import { runJob } from '@quorate/jobs/job'
import { expect, test } from 'vitest'
import { assumptionRows } from './assumption-rows.ts'
import { compareAll, prepareComparison } from './compare.ts'
import { comparisonCsv } from './comparison-csv.ts'
import { leaderSentence } from './region-sentences.ts'

test('systems with the same protocol each get a column with their own timeouts and reads', async () => {
  const options = {
    protocols: ['etcd', 'cockroachdb'],
    regions: 'Dallas=1,Toronto=2',
    reads: 0.9,
    clients: 1,
  }
  const comparison = await runJob({}, async (job) =>
    compareAll(await prepareComparison(options, job.notify), job, 'without region loss'),
  )
  expect(comparison.protocols).toMatchObject([
    { protocol: 'raft', name: 'etcd', title: 'Raft (etcd)' },
    { protocol: 'raft', name: 'cockroachdb', title: 'Raft (cockroachdb)' },
  ])
  const each = <T>(of: (column: (typeof comparison.protocols)[number]) => T) =>
    comparison.protocols.map(of)
  const gapsSeconds = each(({ leaderCrash }) => leaderCrash.secondsWithoutProgress)
  expect(gapsSeconds.map((seconds) => seconds > 2)).toEqual([false, true])
  const [quorumMs = 0, leaseMs = 0] = each(({ meanLatencyMs }) => meanLatencyMs)
  expect(leaseMs).toBeLessThan(quorumMs)
  expect(each((column) => leaderSentence(comparison, column).join())).toEqual([
    expect.not.stringContaining('lease_preferences'),
    expect.stringContaining('lease_preferences'),
  ])
  expect(assumptionRows(comparison).join()).toContain('except for the lease reads of cockroachdb')
  expect(comparisonCsv(comparison)).toMatch(/,name\r?\n.*,etcd\r?\n.*,cockroachdb\r?\n$/)
})
