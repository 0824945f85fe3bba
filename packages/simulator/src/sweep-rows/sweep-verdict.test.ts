import { defineProtocol } from '@quorate/protocols/define-protocol/define-protocol'
import { ChoosesAgain, FirstCome } from '@quorate/protocols/define-protocol/testing/first-come'
import { PrimaryCopy } from '@quorate/protocols/define-protocol/testing/primary-copy'
import { describe, expect, test } from 'vitest'
import { planOf } from '../experiments/plan/plan-of.ts'
import type { Scenario } from '../experiments/scenario/scenario.ts'
import { rowFrom, sweepRun } from './run-row.ts'
import { shrunkRun } from './shrunk-row.ts'
import { SweepPlan } from './sweep.ts'
import { sweepReport } from './sweep-report.ts'

function swept(scenario: Scenario) {
  const plan = new SweepPlan({ scenario, vary: {}, seeds: '1-3' })
  const rows = [0, 1, 2].map((run) => sweepRun(run, plan.scenarioOf(run)))
  return sweepReport(plan, JSON.parse(JSON.stringify(rows)).map(rowFrom))
}

function counts(scenario: Scenario) {
  return Object.fromEntries(swept(scenario).evidence?.map(({ name, runs }) => [name, runs]) ?? [])
}

const decision = { family: 'crash', shape: 'decision' } as const

describe('the evidence of a sweep', () => {
  test('counts the decisions that follow a timeout or a restart', () => {
    expect(counts({ protocol: 'raft', for: '3s', thinkTime: '200ms' })).toEqual({
      'a decision': 3,
      'a decision after a timeout': 3,
      'a decision after a restart': 0,
    })
    const restarting = {
      protocol: 'raft',
      for: '3s',
      thinkTime: '200ms',
      faults: ['crash:0@0s+1ms'],
    }
    expect(counts(restarting)['a decision after a restart']).toBe(3)
  })

  test('does not count a restart that follows the decision', () => {
    defineProtocol({ ...decision, name: 'early', node: FirstCome })
    expect(counts({ protocol: 'early', faults: ['crash:1@1s+1ms'] })).toEqual({
      'a decision': 3,
      'a decision after a restart': 0,
    })
  })

  test.for([
    ['0=twins', 2],
    ['0=delayed:1ms', 0],
  ] as const)('with the primary %s, %i runs have conflicting messages', ([strategy, runs]) => {
    const scenario = { protocol: 'pbft', for: '300ms', thinkTime: '20ms', byzantine: [strategy] }
    expect(counts(scenario)['conflicting messages from a Byzantine node']).toBe(runs)
  })
})

describe('a sweep whose runs all held', () => {
  const chosen = (count: number) => ({
    property: `${count} have chosen`,
    holds: ({ nodes }: { readonly nodes: ReadonlyMap<number, FirstCome> }) =>
      [...nodes.values()].filter((node) => node.chosen).length === count,
  })
  defineProtocol({
    ...decision,
    name: 'counted',
    node: FirstCome,
    sometimes: [chosen(2), chosen(4)],
  })

  test('is inconclusive if a condition was never reached', () => {
    expect(swept({ protocol: 'counted' })).toMatchObject({
      verdict: 'inconclusive',
      because: "no run reached '4 have chosen'",
      verdicts: { held: 3 },
      evidence: expect.arrayContaining([{ name: '2 have chosen', reached: true, runs: 3 }]),
    })
    expect(swept({ protocol: 'counted', nodes: 4 }).verdict).toBe('held')
    const properties = ['agreement', '2 have chosen']
    expect(swept({ protocol: 'counted', properties }).verdict).toBe('held')
  })

  test('is inconclusive if clients wrote and nothing was decided', () => {
    const cut = { protocol: 'raft', for: '1s', faults: ['partition:0|1|2@0s'], nodes: 3 }
    const safety = { ...cut, properties: ['election safety'] }
    expect(swept(safety)).toMatchObject({
      verdict: 'inconclusive',
      because: "no run reached 'a decision'",
      verdicts: { held: 3 },
    })
    // No timer fires in the first second.
    expect(swept({ ...safety, workload: 'none' }).because).toMatch(/exercised none of the chosen/)
    expect(swept({ ...safety, workload: 'none', for: '5s' }).verdict).toBe('held')
    expect(swept({ ...safety, reads: 1 }).verdict).toBe('held')
  })
})

describe('a scenario that names its properties', () => {
  /** Decides its client's value, and then that of every other node. */
  class Fickle extends ChoosesAgain {
    override propose({ value }: { readonly value: Uint8Array }): void {
      this.choose(value)
      this.broadcast({ kind: 'chosen', value })
    }

    override receive(_from: number, { value }: { readonly value: Uint8Array }): void {
      if (this.chosen) this.choose(value)
    }
  }
  defineProtocol({ ...decision, name: 'fickle', node: Fickle })

  test.for(['agreement', 'integrity'])('reports and shrinks only %s', (property) => {
    const scenario = { protocol: 'fickle', seed: 2, properties: [property] }
    expect(sweepRun(0, scenario).violated).toEqual([property])
    expect(shrunkRun(0, scenario)).toMatchObject({ property, scenario: { properties: [property] } })
  })

  test('is inconclusive if a node throws', () => {
    class Throws extends FirstCome {
      override choose(): void {
        throw new Error('no choice')
      }
    }
    defineProtocol({ ...decision, name: 'throws', node: Throws })
    expect(sweepRun(0, { protocol: 'throws', properties: ['agreement'] })).toMatchObject({
      verdict: 'inconclusive',
      because: expect.stringContaining('the run ended early: node 0 threw an exception: no choice'),
    })
  })

  test('is refused if one is unknown', () => {
    expect(() => planOf({ protocol: 'fickle', properties: ['speed'] })).toThrow(
      "property: there is no 'speed': this run has validity, agreement, integrity, replies match the decision, termination,",
    )
  })
})

test('the clients of a log without reads write', () => {
  const requests = { write: (body: Uint8Array) => ({ kind: 'write', body }) }
  defineProtocol({ name: 'writes', family: 'crash', shape: 'log', node: PrimaryCopy, requests })
  const report = swept({ protocol: 'writes', for: '200ms', thinkTime: '10ms' })
  expect(report.verdict).toBe('held')
  expect(report.evidence?.[0]).toEqual({ name: 'a decision', reached: true, runs: 3 })
  expect(() => planOf({ protocol: 'writes', reads: 0.5 })).toThrow(
    'reads: writes has no read command: leave it out',
  )
})
