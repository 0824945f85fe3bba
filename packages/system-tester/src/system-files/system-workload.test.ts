import { expect, test } from 'vitest'
import type { HistoryEvent, TestSettings } from '../index.ts'
import type { System } from '../system/index.ts'
import { systemWorkload } from './system-workload.ts'

const counter: System = {
  roles: {},
  client: () => ({}),
  requests: () => () => ({ type: 'add' }),
  model: { initial: 0, step: (count) => [count + 1, count + 1] },
}

/** Checks a history in which some requests were refused, and one later request got this reply. */
function verdictAfter(refused: number, reply: number) {
  const completions = [
    ...Array.from({ length: refused }, () => ({ type: 'info', isRefused: true }) as const),
    { type: 'ok', value: reply } as const,
  ]
  const history = completions.flatMap((completion, process): HistoryEvent[] => {
    const event = { process, timeMicros: 0, node: 'n1', f: 'add', value: { id: process } }
    return [
      { ...event, index: 2 * process, type: 'invoke' },
      { ...event, index: 2 * process + 1, ...completion },
    ]
  })
  const hosts = { roles: new Map(), servers: ['n0'], clients: ['n1'] }
  const workload = systemWorkload('counter.system.ts', counter, hosts)
  return workload.check(history, { concurrency: 1 } as TestSettings).properties[0]
}

test('refused requests may have had no effect, however many there are', () => {
  expect(verdictAfter(200, 1)?.verdict).toBe('held')
})

test('refused requests may still take effect, since a client may keep an outbox', () => {
  expect(verdictAfter(2, 3)?.verdict).toBe('held')
})

test('a violation that holds for any outcome of the refused requests assumes nothing', () => {
  expect(verdictAfter(2, 4)).toMatchObject({
    verdict: 'violated',
    detail: expect.not.stringContaining('assumes'),
  })
})

test.for([
  [['n1', 'n1'], 0],
  [['n1', 'n2'], 1],
] as const)('equal final replies on %j count as %i comparisons', ([nodes, count]) => {
  const history = nodes.flatMap((node, process): HistoryEvent[] => {
    const event = { process, timeMicros: 0, node, f: 'add', value: {}, isFinal: true } as const
    return [
      { ...event, index: 2 * process, type: 'invoke' },
      { ...event, index: 2 * process + 1, type: 'ok' },
    ]
  })
  const hosts = { roles: new Map(), servers: ['n0'], clients: nodes }
  const workload = systemWorkload('counter.system.ts', { ...counter, converges: true }, hosts)
  const { properties } = workload.check(history, { concurrency: 2 } as TestSettings)
  expect(properties[1]).toMatchObject({ name: 'all clients converge', examined: { count } })
})
