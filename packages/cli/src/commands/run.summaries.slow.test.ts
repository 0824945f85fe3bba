import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'

/** What a passing command prints, after checking that it fits on one screen. */
async function screenOf(command: string): Promise<string> {
  const { exitCode, stdout, stderr } = await quorateIn(temporaryFolder(), ...command.split(' '))
  expect(exitCode, stderr).toBe(0)
  const lines = stdout.trimEnd().split('\n')
  expect(lines[0]).toMatch(/^✓ held: /)
  expect(lines.length, stdout).toBeLessThanOrEqual(16)
  expect(lines.filter(({ length }) => length > 80)).toEqual([])
  expect(stdout).toContain('sample, not a proof')
  expect(stderr).not.toContain('quorate lab')
  return stdout
}

test('a chaos run names its kinds of fault, and gives no tick to a history without reads', async () => {
  const text = await screenOf('run raft --chaos')
  expect(text).toMatch(/Faults: +[a-z-]+ \(\d+\), /)
  expect(text).toContain('– linearizability: barely exercised (no reads and')
  expect(text).toMatch(/Decisions: .*Outage: .*Latency: .*Not tried: +reads \(--reads 0.5\)/s)
  expect(text).not.toContain('electionTimeoutMs')
})

test('a chain says how to exercise the double spend', async () => {
  const text = await screenOf('run nakamoto --nodes 8 --until 20')
  expect(text).toMatch(/– no double spend among final payments: not exercised/)
  expect(text).toMatch(/Interval: .*Stale: .*reorg: .*\(--workload payments\)/s)
  expect(await screenOf('run nakamoto --nodes 4 --until 20 --workload payments')).not.toContain(
    '--workload',
  )
})

test.for([
  'run paxos',
  'run pbft --chaos',
  'run tendermint --for 5s',
  'run gasper --chaos',
  'run nakamoto --chaos --seed 3',
  'run raft --for 9s --rate 100 --clients 1 --network wan --fault disk-loss:1@1s',
  'sweep nakamoto --vary nodes=3,5 --until 20 --runs 2 --threads 1',
])('%s fits on one screen', async (command) => {
  expect(await screenOf(command)).toContain('Add --details')
})

test('a sweep says how far its sample goes, and which faults it injected', async () => {
  const text = await screenOf('sweep raft --chaos --runs 5 --threads 1')
  expect(text).toContain('raft passed 5 runs (seeds 1-5)')
  expect(text).toContain('up to 43% of all seeds may fail')
  expect(text).toMatch(/Faults: +[a-z-]+, /)
})

test('a sweep gives no tick to a property that every run barely exercised', async () => {
  const text = await screenOf(
    'sweep raft --for 5s --think-time 50ms --reads 0 --runs 2 --threads 1',
  )
  expect(text).toContain('– linearizability: barely exercised')
})

test('a sweep with many points shows those that fit, and counts the others', async () => {
  const vary = '--vary nodes=3,4,5,6,7,8,9 --vary network=lan,wan'
  const text = await screenOf(`sweep paxos ${vary} --runs 1 --threads 1`)
  const hidden = Number(/(\d+) more points/.exec(text)?.[1])
  expect(text.match(/^ {2}nodes \d, network \w+: +latency p50/gm)).toHaveLength(14 - hidden)
})

test('--details has every property, the drawn settings and the replay command', async () => {
  const { stdout } = await quorateIn(temporaryFolder(), 'run', 'raft', '--chaos', '--details')
  expect(stdout).toMatch(/✓ safety +log matching: .*trace hash .*replay .*swarm /s)
})
