import {
  type OfficeDeclaration,
  SoldOutOffice,
  ticketOffice,
  ticketSessions,
} from '@quorate/protocols/define-protocol/testing/ticket-office'
import { describe, expect, test } from 'vitest'
import { Experiment } from '../experiments/experiment.ts'
import { planOf } from '../experiments/plan/plan-of.ts'
import type { Scenario } from '../experiments/scenario/scenario.ts'
import { type Shrunk, shrink } from './shrinking.ts'

/** The office forgets its tickets in a crash. The other faults only disturb the clients. */
const faults = ['pause:0@200ms+300ms', 'crash:1@600ms+1s', 'crash:0@2s+10ms']

function shrunkRun(declared: OfficeDeclaration, more: Partial<Scenario>): Shrunk {
  const { name } = ticketOffice({ ...ticketSessions, ...declared })
  return shrink({ protocol: name, for: '5s', thinkTime: '200ms', ...more }) as Shrunk
}

function violates(scenario: Scenario, property: string): boolean {
  const properties = new Experiment(planOf(scenario)).complete().properties()
  return properties.some(({ name, witness }) => name === property && witness)
}

describe('a run with a protocol’s own commands', () => {
  test.each([
    ['steps', {}],
    ['commands', { channels: 'fifo' }],
  ] as const)('is shrunk to 1-minimal %s and faults', (setting, declared) => {
    const { scenario, to, property } = shrunkRun(declared, { faults })
    expect([property, to.faults]).toEqual(['linearizability', 1])
    expect(scenario.faults?.[0]).toMatch(/^crash:0@/)
    expect(scenario[setting]?.filter((one) => one.includes('take'))).toHaveLength(2)
    expect(violates(scenario, property)).toBe(true)
    for (const field of [setting, 'faults'] as const) {
      const list = scenario[field] ?? []
      // A reply goes only with its request.
      for (const index of [...list.keys()].filter((i) => !list[i]?.startsWith('answer')))
        expect(violates({ ...scenario, [field]: list.toSpliced(index, 1) }, property)).toBe(false)
    }
  })

  test('keeps the commands that a stall needs, and no fault', () => {
    const declared = { node: SoldOutOffice, retries: true, nextCommand: () => undefined }
    const more = { faults: ['crash:1@100ms+1s'], for: '70s', properties: ['progress'] }
    const { scenario, property } = shrunkRun(declared, more)
    expect([property, scenario.faults]).toEqual(['progress', undefined])
    expect(scenario.commands?.length).toBeLessThanOrEqual(4)
  })

  test('loses the faults of chaos that a missed goal does not need', () => {
    const goals: OfficeDeclaration['goals'] = [
      { property: 'nothing is issued', eventually: ({ nodes }) => nodes.get(0)?.issued === 0 },
    ]
    const more = { chaos: true, properties: ['nothing is issued'] }
    const { scenario, from, to } = shrunkRun({ goals }, more)
    expect(from.faults).toBeGreaterThan(5)
    expect([to.faults, scenario.chaos, scenario.commands?.length]).toEqual([0, undefined, 1])
  })
})
