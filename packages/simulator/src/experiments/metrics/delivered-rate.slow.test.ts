import { expect, test } from 'vitest'
import { Experiment } from '../experiment.ts'
import { planOf } from '../plan/plan-of.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { decodeTraceFile, encodeTraceFile } from '../trace-file/trace-file.ts'
import { upgradeTrace } from '../trace-file/upgrade-trace.ts'

const wide = { protocol: 'raft', network: 'wan', nodes: 5, rate: 200, for: '10s' }

const reportOf = (scenario: Scenario) => new Experiment(planOf(scenario)).complete().report(0)

test('a run takes the clients that its rate needs', () => {
  const { verdict, rate, metrics } = reportOf(wide)
  expect({ verdict, reached: rate?.reached }).toEqual({
    verdict: 'held',
    reached: true,
  })
  expect(rate?.completedPerSecond).toBeCloseTo(200, -1)
  expect(metrics.latencyMs?.p50).toBeLessThan(200)
})

test('a client that gave up during the first election, and has nothing to send, is no stall', () => {
  const { verdict, metrics } = reportOf({ ...wide, for: '5s' })
  expect(metrics.givenUp).toBeGreaterThan(0)
  expect(verdict).toBe('held')
})

test.for<[Partial<Scenario>, RegExp]>([
  [{ clients: 5 }, /only 5 clients.*--clients \d+/],
  [{ for: '4s', faults: ['pause:all@2s'] }, /faults/],
  [{ network: 'lan', for: '2s', bandwidth: '1Mbit', requestSize: '4kB' }, /overloaded/],
  [{ rate: 10, for: '1500ms' }, /first answer took/],
  [
    {
      protocol: 'tendermint',
      network: 'lan',
      nodes: 4,
      rate: 2,
      for: '4s',
      faults: ['crash:0,1@0s'],
    },
    /faults/,
  ],
  [{ rate: 10_000, for: '800ms' }, /5,000 clients may be too few.*--clients/],
])('with %o the rate is not reached, and the report names the cause', ([changes, cause]) => {
  expect(reportOf({ ...wide, ...changes }).rate).toMatchObject({
    reached: false,
    remark: expect.stringMatching(cause),
  })
})

test('a missed rate is explained by its counts, since the completed rate may exceed the offered one', () => {
  const { rate } = reportOf({ protocol: 'raft', nodes: 3, rate: 20, for: '2s' })
  expect(rate?.completedPerSecond).toBeGreaterThan(20)
  expect(rate?.remark).toMatch(
    /^The clients completed \d+ requests, and \d+ timed out or were overdue at the end\./,
  )
})

test('requests that are under way at the end of a healthy run are no failure', () => {
  const scenario = { protocol: 'pbft', network: 'wan', rate: 50, for: '1s' }
  const { rate } = reportOf(scenario)
  expect(rate?.reached).toBe(true)
  expect(rate?.remark).toBeUndefined()
})

test('the report says that the latencies include the wait for the first election', () => {
  expect(reportOf({ ...wide, rate: 20, for: '4s' }).rate?.remark).toMatch(
    /^The first answer took [\d.]+ s, .* queued meanwhile.*--for.*compare --rate/,
  )
})

test('a rate takes at most 5,000 clients, unless the clients are given', () => {
  expect(planOf({ ...wide, rate: 1_000_000, clients: 3 }).clients).toBe(3)
  expect(planOf({ ...wide, rate: 1_000_000 }).clients).toBe(5_000)
})

test('a trace replays with the clients of its rate, and one of version 0.5 with five', () => {
  const scenario = { ...wide, for: '2s' }
  const { world: simulator } = new Experiment(planOf(scenario), { recordTrace: true }).complete()
  const recorded = decodeTraceFile(encodeTraceFile(scenario, simulator.trace, true))
  expect(reportOf(recorded.scenario).traceHash).toBe(recorded.traceHash)
  expect(upgradeTrace(scenario, {}).clients).toBe(5)
})
