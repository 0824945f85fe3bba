import { expect, test } from 'vitest'
import type { Report } from './report.ts'
import { runCalibration } from './testing/run-calibration.ts'

const tiny = ['--seconds', '1', '--clients', '6']

test('it measures Raft with the leader at node 0, and reports every region as JSON', () => {
  const { status, stdout, stderr } = runCalibration('--protocols', 'raft', ...tiny, '--json')
  expect(status, stderr).toBe(0)
  const { deployments, protocols, reads } = JSON.parse(stdout) as Report
  expect(protocols.map(({ protocol }) => protocol)).toEqual(['raft'])
  expect(reads.map(({ experiment }) => experiment)).toEqual(['leaseReads', 'nonVoter'])
  for (const result of reads)
    expect(Object.keys(result.reads.medianByRegionMs)).toEqual(deployments.leaseReads.regions)
  for (const { latency, regionLoss, throughput } of protocols) {
    expect(Object.keys(latency.medianByRegionMs)).toEqual(deployments.latency.regions)
    expect(regionLoss?.lostRegion).toBe('Virginia')
    expect(['Frankfurt', 'Singapore']).toContain(regionLoss?.leaderRegion)
    expect(Object.keys(regionLoss?.medianByRegionMs ?? {})).toEqual(deployments.regionLoss.regions)
    const figures = [latency.medianMs, ...Object.values(latency.medianByRegionMs)]
    for (const { predicted, measured, ratio } of [...figures, throughput.perSecond])
      expect(ratio).toBe(measured / predicted)
    expect(throughput.clients).toBe(6)
    // Only the leader sends the entries, and it sends them through its uplink.
    const [ofLeader = 0, ...ofFollowers] = throughput.uplinkUtilisation
    expect(ofFollowers.filter((share) => share < ofLeader)).toHaveLength(3)
  }
})

test('it measures a Byzantine protocol, and prints Markdown tables', () => {
  const { status, stdout, stderr } = runCalibration('--protocols', 'mysticeti', ...tiny)
  expect(status, stderr).toBe(0)
  expect(stdout).toMatch(/^\| Mysticeti( \| \d+ \/ \d+ \(\d+\.\d\d\)){4} \| (yes|no: .+) \|$/m)
  expect(stdout).toMatch(/^\| Mysticeti \| 6 \| \d+ \/ \d+ \(\d+\.\d\d\) \|.* (yes|no) \|$/m)
  expect(stdout).toContain('load average')
})

test.each([
  [['--protocols', 'paxos'], "--protocols has 'paxos': choose among raft,"],
  [['--seconds', '0'], "--seconds is '0': it must be a positive integer"],
  [['--only-reads', '--protocols', 'pbft'], '--only-reads measures Raft'],
  [['--fast'], "'--fast': --help lists the flags"],
])('it refuses %j in one line', (flags, message) => {
  const { status, stdout, stderr } = runCalibration(...flags)
  expect({ status, stdout }).toEqual({ status: 2, stdout: '' })
  expect(stderr.trimEnd().split('\n')).toEqual([expect.stringContaining(message)])
})
