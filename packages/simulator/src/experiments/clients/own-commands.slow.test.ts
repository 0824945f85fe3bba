import type { GoalView } from '@quorate/protocol-api'
import {
  type OfficeDeclaration,
  type TicketOffice,
  ticketOffice,
  ticketSessions,
} from '@quorate/protocols/define-protocol/testing/ticket-office'
import { describe, expect, test } from 'vitest'
import { Experiment } from '../experiment.ts'
import { planOf } from '../plan/plan-of.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { decodeTraceFile, encodeTraceFile } from '../trace-file/trace-file.ts'
import { upgradeTrace } from '../trace-file/upgrade-trace.ts'

const badNetwork = ['loss:20%@0s+8s', 'duplicate:30%@0s+8s']

function run(declared: OfficeDeclaration, more: Partial<Scenario> = {}) {
  const plan = planOf({ protocol: ticketOffice(declared).name, for: '10s', ...more })
  const experiment = new Experiment(plan, { recordTrace: true }).complete()
  const office = experiment.world.alive().get(0) as unknown as TicketOffice
  const ids = office.requests.map(({ client, sequence }) => `${client} ${sequence}`)
  return { experiment, office, ids, report: experiment.report(0) }
}

describe('clients that send a protocol’s own commands', () => {
  test('draw every kind from the schema', () => {
    const { office } = run({})
    expect(office.issued).toBeGreaterThan(10)
    expect(new Set(office.returned)).toEqual(new Set([0, 1, 2, 3]))
  })

  test('act on their last reply, and follow refusals to the leader', () => {
    const { office, report } = run(ticketSessions)
    expect(office.returned.length).toBeGreaterThanOrEqual(office.issued - 3)
    expect(new Set(office.returned).size).toBe(office.returned.length)
    expect(report).toMatchObject({ verdict: 'held', metrics: { givenUp: 0 } })
  })

  test('send each request at most once, whatever the network does', () => {
    const { ids, report } = run(ticketSessions, { faults: badNetwork })
    expect(report.metrics.givenUp).toBeGreaterThan(0)
    expect(new Set(ids).size).toBe(ids.length)
    expect(report.verdict).toBe('held')
  })

  test('with retries, repeat a request under its id, which this protocol runs twice', () => {
    const { ids, report } = run({ ...ticketSessions, retries: true }, { faults: badNetwork })
    expect(new Set(ids).size).toBeLessThan(ids.length)
    expect(report.because).toMatch(
      /^linearizability: client \d sent take at .* the model gives \d+$/,
    )
  })

  test('finish their sessions while a run waits for a goal', () => {
    const eventually: NonNullable<OfficeDeclaration['goals']>[number]['eventually'] = ({ nodes }) =>
      nodes.get(0)?.returned.length === nodes.get(0)?.issued
    const goals = [{ property: 'all tickets come back', eventually }]
    const { office, report } = run({ ...ticketSessions, goals }, { clients: 20, for: '2s' })
    expect(report.virtualSeconds).toBeGreaterThan(2)
    expect([report.verdict, office.returned.length]).toEqual(['held', office.issued])
  })

  test('need no result once they have stopped for a goal', () => {
    const goals = [{ property: 'never', eventually: () => false }]
    const faults = ['loss:60%@0s+9s']
    const { report } = run({ ...ticketSessions, goals }, { faults, clients: 10 })
    expect(report.properties.filter(({ witness }) => witness).map(({ name }) => name)).toEqual([
      'never',
    ])
  })

  test('do not wait again for a goal that was reached', () => {
    const inPhase = (phase: number) => ({
      property: `phase ${phase}`,
      eventually: ({ nodes }: GoalView) =>
        Math.floor((nodes.get(0)?.host.now() ?? 0) / 1e6) % 2 === phase,
    })
    const { report } = run({ ...ticketSessions, goals: [inPhase(0), inPhase(1)] })
    expect(report.verdict).toBe('held')
    expect(report.virtualSeconds).toBeLessThan(12)
  })

  test('are reported if they never send a kind', () => {
    const { report } = run({ ...ticketSessions, nextCommand: () => undefined })
    expect(report).toMatchObject({ verdict: 'held', unexercised: ["the command 'giveBack'"] })
  })
})

describe('a trace of such a protocol', () => {
  test('replays with its clients', () => {
    const { experiment } = run({}, { for: '1s' })
    const { scenario } = experiment.plan
    const recorded = decodeTraceFile(encodeTraceFile(scenario, experiment.world.trace, true))
    expect(recorded.scenario).toEqual(scenario)
  })

  test('from version 0.5 replays without clients, and does not wait for a goal', () => {
    const { name } = ticketOffice({ eventually: { property: 'never', reached: () => false } })
    const plan = planOf(upgradeTrace({ protocol: name, for: '1s' }, {}))
    const { virtualSeconds, metrics } = new Experiment(plan).complete().report(0)
    // The only events are the starts of the nodes.
    expect([virtualSeconds, metrics.events]).toEqual([1, 3])
  })
})
