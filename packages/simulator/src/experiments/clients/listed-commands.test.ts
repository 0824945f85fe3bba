import {
  type OfficeDeclaration,
  SoldOutOffice,
  type TicketOffice,
  ticketOffice,
  ticketSessions,
} from '@quorate/protocols/define-protocol/testing/ticket-office'
import { describe, expect, test } from 'vitest'
import { Experiment } from '../experiment.ts'
import { planOf } from '../plan/plan-of.ts'
import { formatListedCommand } from '../scenario/command-spec.ts'
import type { Scenario } from '../scenario/scenario.ts'

function run(declared: OfficeDeclaration, more: Partial<Scenario>) {
  const plan = planOf({ protocol: ticketOffice(declared).name, for: '70s', ...more })
  const experiment = new Experiment(plan).complete()
  const office = experiment.world.alive().get(0) as unknown as TicketOffice
  return { office, report: experiment.report(0) }
}

describe('clients with listed commands', () => {
  test('begin only those, finish their sessions, and may then rest', () => {
    const commands = ['0>0:take@10ms', '1>2:take@69s']
    const { office, report } = run(ticketSessions, { commands })
    expect([office.issued, office.returned, report.verdict]).toEqual([2, [1, 2], 'held'])
  })

  test('skip a command that the protocol’s clients would not send', () => {
    const { office } = run(ticketSessions, { commands: ['0>0:giveBack@1ms', '0>0:take@10ms'] })
    expect([office.requests.length, office.returned]).toEqual([2, [1]])
  })

  test('draw the fields of a command from its seed', () => {
    const ticketOf = (seed: number, at: string) =>
      run({}, { commands: [`0>0:giveBack#${seed}@${at}`] }).office.returned[0]
    const seeds = [0, 1, 2, 3, 4, 5]
    const tickets = seeds.map((seed) => ticketOf(seed, '1ms'))
    expect(new Set(tickets).size).toBeGreaterThan(1)
    expect(seeds.map((seed) => ticketOf(seed, '2s'))).toEqual(tickets)
  })

  test('stall only if they keep trying', () => {
    const declared = { ...ticketSessions, node: SoldOutOffice }
    const takes = ['1s', '2s', '3s', '4s'].map((at) => `0>0:take@${at}`)
    expect(run(declared, { commands: takes }).report.verdict).toBe('held')
    const { report } = run(declared, { commands: [...takes, '0>0:*@5s'] })
    expect(report.because).toMatch(/^progress: /)
  })

  test('are written as they are read', () => {
    const commands = ['0>2:take@12ms', '1>0:giveBack#3@1s', '0>1@512ms', '2>0:*@5s']
    const plan = planOf({ protocol: ticketOffice().name, commands })
    expect(plan.commands?.map(formatListedCommand)).toEqual(commands)
  })

  test.each([
    [{ commands: ['take@1s'] }, /such as 0>2:lock@12ms/],
    [{ commands: ['0>0:buy@1s'] }, /'buy' is not a kind of command: there are take, giveBack/],
    [{ commands: ['3>0:take@1s'] }, /no client 3: set clients to at least 4/],
    [{ commands: ['0>3:take@1s'] }, /no node 3/],
    [{ commands: ['0>0:take@1s'], workload: 'none' }, /only the workload commands/],
    [{ commands: ['0>0:take@1s'], steps: [] }, /remove one of the two/],
    [{ steps: ['ask:0.1>0:buy@1s'] }, /'buy' is not a kind of command/],
  ])('are refused in %j', (more, message) => {
    expect(() => planOf({ protocol: ticketOffice().name, ...more })).toThrow(message)
  })
})

describe('clients whose commands are steps', () => {
  const take = ['ask:0.1>0:take@1ms+1ms', 'answer:0>0@2ms+1ms']
  const giveBack = 'ask:0.2>0:giveBack@5ms+1ms'

  test('send a follow-up only after the result that it needs', () => {
    expect(run(ticketSessions, { steps: [...take, giveBack] }).office.returned).toEqual([1])
    expect(run(ticketSessions, { steps: [take[0] as string, giveBack] }).office.returned).toEqual(
      [],
    )
  })

  test('repeat a request only if the protocol’s clients retry', () => {
    const steps = ['ask:0.1>0:take@1ms+1ms', 'ask:0.1>0:take@5ms+1ms']
    expect(run(ticketSessions, { steps }).office.issued).toBe(1)
    expect(run({ ...ticketSessions, retries: true }, { steps }).office.issued).toBe(2)
  })
})
