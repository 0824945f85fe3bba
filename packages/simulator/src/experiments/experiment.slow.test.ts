import { memoized } from '@quorate/primitives/testing/memoized'
import { describe, expect, test } from 'vitest'
import { hunt } from './campaign.ts'
import { Experiment, type ExperimentOptions } from './experiment.ts'
import { planOf } from './plan/plan-of.ts'
import type { RunReport } from './report.ts'
import type { Scenario } from './scenario/scenario.ts'

/** Runs a scenario to its end, in slices of `slice` events. */
function run(scenario: Scenario, slice = 1e9, options: ExperimentOptions = {}): RunReport {
  const experiment = new Experiment(planOf(scenario), options)
  while (!experiment.advance(slice));
  return experiment.report(0)
}

/** The report of an unsliced run, for the tests that compare another run with it. */
const reportOf = memoized((scenario: Scenario) => run(scenario))

const quiet: Scenario = { protocol: 'raft', nodes: 3, for: '3s', clients: 2, thinkTime: '20ms' }
const chaotic: Scenario = { ...quiet, nodes: 5, chaos: true, membershipChanges: true, seed: 4 }
const chain: Scenario = {
  protocol: 'nakamoto',
  nodes: 6,
  chaos: true,
  workload: 'payments',
  for: '300s',
  parameters: { blockBytes: 0, compactBlockBytes: 0, targetSpacingSeconds: 10 },
}

const property = (report: RunReport, name: string) =>
  report.properties.find((known) => known.name === name)

describe('a run', () => {
  test.each([
    ['raft', chaotic],
    ['nakamoto', chain],
  ])('of %s is deterministic, and differs between seeds', (_, scenario) => {
    const report = reportOf(scenario)
    expect(report.metrics.faults).toBeGreaterThan(0)
    expect(report.metrics.decisions).toBeGreaterThan(10)
    expect(run(scenario)).toEqual(report)
    expect(run({ ...scenario, seed: 5 }).traceHash).not.toBe(report.traceHash)
  })

  test('does not depend on slicing, with or without interventions', () => {
    const interventions = [
      { event: 0, fault: 'delay:5ms@0s+500ms' },
      { event: 700, fault: 'crash:leader@0s+200ms' },
      { event: 700, fault: 'isolate:random@0s+300ms' },
      { event: 1_200, fault: 'loss:20%@0s+200ms' },
      { event: 90_000_000, fault: 'crash:all@0s' },
    ]
    for (const scenario of [chaotic, { ...chaotic, chaos: false, interventions }, chain]) {
      const whole = reportOf(scenario)
      for (const slice of [1, 7, 1_000]) expect(run(scenario, slice)).toEqual(whole)
    }
  })

  test.each([
    ['raft', chaotic],
    ['nakamoto', chain],
  ])('of %s is the same whether messages pass by reference, frozen or encoded', (_, scenario) => {
    const { traceHash, verdict } = reportOf(scenario)
    for (const passing of ['frozen', 'encoded'])
      expect(run({ ...scenario, passing })).toMatchObject({ traceHash, verdict })
  })

  test('of an honest protocol changes no durable field without a record', () => {
    const plain = reportOf(chaotic)
    const verified = run(chaotic, 1e9, { verifyFold: true })
    expect(verified.properties.filter(({ held }) => !held)).toEqual([])
    expect(verified.traceHash).toBe(plain.traceHash)
  })

  test('uses a separate random stream per fault, so adding a fault changes nothing before it', () => {
    const record = (faults: string[]) => {
      const experiment = new Experiment(planOf({ ...quiet, faults }), { recordTrace: true })
      while (!experiment.advance(1e9));
      return experiment.world.trace
    }
    const plain = record([])
    const faulty = record(['crash:leader@2s'])
    let same = 0
    while (plain.at(same).payload === faulty.at(same).payload) same++
    expect(faulty.at(same)).toMatchObject({ kind: 'fault', timeMicros: 2_000_000 })
  })

  test('ends after the requested number of decisions', () => {
    const report = run({ ...quiet, until: 37, for: '60s' })
    expect(report).toMatchObject({ verdict: 'held', metrics: { decisions: 37 } })
    const blocks = run({ ...chain, chaos: false, until: 12 })
    expect(blocks.chain?.height).toBe(12)
    expect(blocks.metrics.decisions).toBe(12)
  })
})

describe('a report', () => {
  test('has the metrics of the run', () => {
    const experiment = new Experiment(planOf(quiet))
    while (!experiment.advance(1e9));
    const report = experiment.report(0.5)
    const { metrics } = report
    expect(report).toMatchObject({
      schema: 'quorate.run/2',
      protocol: 'raft',
      nodes: 3,
      seed: 1,
      scenario: quiet,
      virtualSeconds: 3,
      verdict: 'held',
      traceHash: experiment.world.trace.hash,
      replay: 'quorate run raft --nodes 3 --for 3s --clients 2 --think-time 20ms',
    })
    expect(report.because).toBeUndefined()
    expect(report.asExpected).toBeUndefined()
    expect(report.chain).toBeUndefined()
    expect(metrics.messagesPerDecision).toBeCloseTo(metrics.messages / metrics.decisions)
    expect(metrics).toMatchObject({
      faults: 0,
      events: experiment.world.trace.length,
      wallSeconds: 0.5,
      eventsPerSecond: metrics.events * 2,
    })
    const { p50, p99, max } = metrics.latencyMs ?? { p50: 0, p99: 0, max: 0 }
    expect(p50).toBeGreaterThan(0)
    expect(p99).toBeGreaterThanOrEqual(p50)
    expect(max).toBeGreaterThanOrEqual(p99)
    // Half of the operations are writes, and each of these is a decision; a few are still in progress.
    expect(experiment.clients.keyValue?.completed).toBeGreaterThan(metrics.decisions)
    expect(property(report, 'linearizability')?.held).toBe(true)
    expect(property(report, 'progress')?.held).toBe(true)
  })

  test('counts a value as one decision, however many nodes decide it', () => {
    const { metrics, decided } = run({ protocol: 'paxos', nodes: 4 })
    expect(decided?.map(({ nodes }) => nodes)).toEqual([[0, 1, 2, 3]])
    expect(metrics).toMatchObject({ decisions: 1, messagesPerDecision: metrics.messages })
  })

  test('has nulls where there is nothing to count', () => {
    const { metrics } = run({ ...quiet, workload: 'none' })
    expect(metrics).toMatchObject({ decisions: 0, messagesPerDecision: null, latencyMs: null })
  })

  test('of a single-decree protocol gives the decision, and ends when every client has learned it', () => {
    for (const protocol of ['paxos', 'ben-or', 'byzantine-generals', 'dls']) {
      const report = run({ protocol })
      const nodes = Array.from({ length: report.nodes }, (_, node) => node)
      expect(report).toMatchObject({ verdict: 'held', decided: [{ nodes }] })
      expect(report.virtualSeconds).toBeLessThan(1)
      // A client gets its reply once its node has decided, which takes time.
      expect(report.metrics.latencyMs?.max).toBeGreaterThan(0.5)
    }
    expect(run(quiet).decided).toBeUndefined()
  })

  test('lists each decided value and its nodes if agreement is violated', () => {
    const { decided, properties } = run({
      protocol: 'dls',
      nodes: 6,
      seed: 2,
      byzantine: ['4=false-decision', '5=false-decision'],
      allowExcessFaults: true,
    })
    expect(properties.find(({ name }) => name === 'agreement')?.held).toBe(false)
    expect(decided?.length).toBeGreaterThan(1)
    // The decisions of Byzantine nodes are not counted.
    for (const { nodes } of decided ?? []) for (const node of nodes) expect(node).toBeLessThan(4)
  })

  test('of a chain has its metrics and its forks', () => {
    const { chain: figures, metrics } = run({
      ...chain,
      parameters: { ...chain.parameters, targetSpacingSeconds: 1 },
      for: '60s',
      network: 'wan',
    })
    expect(figures?.height).toBe(metrics.decisions)
    expect(figures?.blocks).toBeGreaterThanOrEqual(figures?.height as number)
    const shares = figures?.minerShares ?? []
    expect(shares).toHaveLength(6)
    expect(shares.reduce((sum, share) => sum + share, 0)).toBeCloseTo(1)
    expect(figures?.propagationSeconds.p50).toBeLessThanOrEqual(
      figures?.propagationSeconds.p100 as number,
    )
  })

  test('of a planted bug is violated, and names the property, the nodes and the events', () => {
    const report = hunt('raft+vote-not-persisted', 50).found as RunReport
    expect(report.verdict).toBe('violated')
    const broken = report.properties.filter(({ witness }) => witness)
    expect(report.because).toBe(`${broken[0]?.name}: ${broken[0]?.witness?.message}`)
    expect(broken[0]?.held).toBe(false)
    expect(broken[0]?.witness?.nodes.length).toBeGreaterThan(0)
    expect(broken[0]?.witness?.events.length).toBeGreaterThan(0)
    // If a violation ended the run, progress is inconclusive.
    expect(property(report, 'progress')?.witness).toBeUndefined()
    expect(report.replay).toMatch(/^quorate run raft\+vote-not-persisted .*--chaos/)
  })
})

describe('the latency of a run', () => {
  const outage = (changes: Partial<Scenario>) =>
    run({ protocol: 'raft', nodes: 3, clients: 2, ...changes }).metrics

  test('includes operations that timed out, and the report counts them', () => {
    const { latencyMs, givenUp } = outage({
      thinkTime: '50ms',
      for: '60s',
      faults: ['crash:0,1@5s+25s'],
    })
    expect(latencyMs?.max).toBeGreaterThan(10_000)
    expect(givenUp).toBeGreaterThan(0)
  })

  test('includes clients that still wait, with the time until the end', () => {
    const open = { for: '7s', thinkTime: '50ms', faults: ['pause:all@2s'] }
    const { latencyMs, stillWaiting } = outage(open)
    expect(stillWaiting).toBe(2)
    expect(latencyMs?.max).toBeGreaterThan(4_900)
    // Operations still become due at the same rate.
    const due = outage({ for: '10s', rate: 100, faults: ['pause:all@5s'] })
    expect(due.stillWaiting).toBeGreaterThan(250)
    expect(due.latencyMs?.p50).toBeGreaterThan(10)
  })

  test('equals the reply latency if nothing fails', () => {
    expect(outage({ for: '10s', thinkTime: '50ms', seed: 2 })).toMatchObject({
      givenUp: 0,
      stillWaiting: 0,
    })
  })
})

describe('a verdict is inconclusive', () => {
  const because = (scenario: Partial<Scenario>) => {
    const report = run({ ...quiet, nodes: 5, ...scenario })
    expect(report.verdict).toBe('inconclusive')
    return report.because
  }

  test('while more nodes are down than the protocol tolerates', () => {
    expect(because({ faults: ['crash:majority@1s'] })).toBe(
      'progress: 3 of 5 nodes are down or faulty, and Raft guarantees progress with at most 2',
    )
    expect(because({ byzantine: ['0=silent', '1=silent', '2=silent'] })).toContain('3 of 5 nodes')
    expect(because({ faults: ['pause:0,1,2@1s'] })).toContain('3 of 5 nodes')
  })

  test('while the network still has a fault', () => {
    expect(because({ faults: ['partition:0,1|2,3|4@1s'] })).toBe(
      'progress: the network still has a fault at the end',
    )
  })

  test('if the run ended before its last disruption, or too soon after it', () => {
    expect(because({ faults: ['crash:majority@1s+1990ms'] })).toBe(
      'progress: the run ended too soon after the last fault: 2 of 2 clients had no answer; run it with --for 63s to decide',
    )
    expect(because({ faults: ['crash:0@1s+5s'] })).toBe(
      'progress: the run ended before the last fault',
    )
    expect(because({ for: '10ms' })).toBe(
      'progress: the run ended too soon after the start: 2 of 2 clients had no answer; run it with --for 60s to decide',
    )
    for (const chaos of [false, true]) {
      const last = 'progress: the run ended before the network became timely'
      expect(because({ synchrony: 'partial:36525d', chaos })).toBe(last)
    }
  })

  test('if there are fewer decisions than requested', () => {
    const report = run({ ...quiet, until: 1_000_000 })
    expect(report.verdict).toBe('inconclusive')
    expect(report.because).toMatch(/^the run ended after \d+ of 1000000 decisions$/)
    expect(run({ ...chain, chaos: false, until: 500 }).because).toMatch(/of 500 blocks$/)
  })

  test('if its clients reached the limit of operations, however the run is sliced', () => {
    const [report, same] = [1e9, 7].map((slice) => run(quiet, slice, { maxOperations: 50 }))
    expect(report?.verdict).toBe('inconclusive')
    expect(report?.because).toMatch(/^the run ended at [\d.]+m?s, at its limit of 50 operations$/)
    expect(same).toEqual(report)
    expect(run(quiet, 1e9, { maxOperations: 5_000 }).verdict).toBe('held')
  })

  test('if a resource limit ended the run, which the report names', () => {
    const experiment = new Experiment(planOf(quiet))
    experiment.advance(500)
    experiment.halt('there is no more room')
    expect(experiment.advance(500)).toBe(true)
    expect(experiment.isOver).toBe(false)
    expect(experiment.report(0).because).toMatch(
      /^the run was stopped at .*: there is no more room$/,
    )
    const whole = new Experiment(planOf(quiet)).complete()
    whole.halt('too late')
    expect(whole.report(0).verdict).toBe('held')
  })

  test('if the run was interrupted', () => {
    const experiment = new Experiment(planOf({ ...quiet, until: 5_000 }))
    experiment.advance(500)
    const report = experiment.report(0)
    expect(report.verdict).toBe('inconclusive')
    expect(report.because).toMatch(/^interrupted at [\d.]+(s|ms|us), before the run was over$/)
    expect(report.metrics.events).toBeGreaterThanOrEqual(500)
  })
})

describe('progress', () => {
  test('is violated if it exceeds its time bound', () => {
    // Elections never succeed: a candidate waits far less than a message takes.
    const report = run({
      protocol: 'raft',
      nodes: 3,
      network: 'wan',
      for: '70s',
      parameters: { electionTimeoutMs: 10, electionSpreadMs: 1, heartbeatMs: 5 },
      clients: 2,
    })
    expect(report.verdict).toBe('violated')
    expect(report.because).toMatch(
      /^progress: 2 of 2 clients had no answer within 1min after the start; client 0 has waited since 48us, .* sent request 13 of id 2 \(get k6\) to node 2 at /,
    )
  })

  test('is awaited beyond the end of a chaos run', () => {
    const ends = [1, 2, 3, 4, 5, 6, 7, 8].map((seed) => {
      const report = run({ ...quiet, nodes: 5, network: 'wan', chaos: true, for: '800ms', seed })
      expect(report.verdict).toBe('held')
      return report.virtualSeconds
    })
    expect(Math.max(...ends)).toBeGreaterThan(0.8)
  })

  test('is required again after an intervention', () => {
    const broken = run({ ...quiet, interventions: [{ event: 600, fault: 'crash:majority@0s' }] })
    expect(broken.because).toContain('2 of 3 nodes are down')
    const passing = { event: 600, fault: 'crash:majority@0s+300ms' }
    // Clients wait two seconds before they retry.
    expect(run({ ...quiet, for: '8s', interventions: [passing] }).verdict).toBe('held')
    const late = { event: 600, fault: 'crash:majority@0s+1h' }
    expect(run({ ...quiet, interventions: [late] }).because).toContain('2 of 3 nodes are down')
  })
})

describe('the expectation of a scenario', () => {
  const expecting = (expected: NonNullable<Scenario['expect']>, changes: Partial<Scenario> = {}) =>
    run({ ...quiet, ...changes, expect: expected }).asExpected

  test('applies to the verdict, and to the property if it names one', () => {
    expect(expecting({ verdict: 'held' })).toBe(true)
    expect(expecting({ verdict: 'held', property: 'log matching' })).toBe(true)
    expect(expecting({ verdict: 'held', property: 'assertion' })).toBe(true)
    expect(expecting({ verdict: 'violated' })).toBe(false)
    expect(expecting({ verdict: 'inconclusive' })).toBe(false)
    const stuck = { faults: ['crash:majority@1s'] }
    expect(expecting({ verdict: 'inconclusive' }, stuck)).toBe(true)
    expect(expecting({ verdict: 'inconclusive', property: 'progress' }, stuck)).toBe(true)
    expect(expecting({ verdict: 'inconclusive', property: 'linearizability' }, stuck)).toBe(false)
    expect(expecting({ verdict: 'held', property: 'linearizability' }, stuck)).toBe(false)
  })
})
