import { Random } from '@quorate/primitives/random'
import { HistoryRecorder } from '@quorate/properties/history'
import type { KeyValueCommand, KeyValueResult } from '@quorate/state-machines/key-value-command'
import { describe, expect, test } from 'vitest'
import { Answers } from '../../simulation/workload/answers.ts'
import type { KeyValueWorkload } from '../../simulation/workload/key-value.ts'
import { Experiment } from '../experiment.ts'
import { planOf } from '../plan/plan-of.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { ClientHistoryCheck } from './client-history-check.ts'

/** Clients that concurrently write small numbers to one key, and read values that no single order allows. */
function confusedClients(operations: number) {
  const history = new HistoryRecorder<KeyValueCommand, KeyValueResult>()
  const random = new Random(1)
  for (let i = 0; i < operations; i++) {
    const value = `${random.below(3)}`
    const command: KeyValueCommand = random.bernoulli(0.5)
      ? { kind: 'put', key: 'a', value }
      : { kind: 'compareAndSwap', key: 'a', expected: value, value: `${random.below(3)}` }
    history.return(
      history.call(i, i, command),
      i + 60 + random.below(60),
      command.kind === 'put' ? { kind: 'put' } : { kind: 'compareAndSwap', swapped: true },
    )
  }
  return { history, answers: new Answers() }
}

const limits = { maxStates: 1_000_000, maxBytes: 1 << 26, maxSteps: 100_000_000 }

describe('the check of the client history', () => {
  const run = (scenario: Scenario) => new Experiment(planOf(scenario)).complete()

  test.each(['raft', 'multi-paxos', 'pbft', 'tendermint', 'hotstuff'])(
    'needs no search if the log of %s gives a linearization, for any number of clients',
    (protocol) => {
      const experiment = run({ protocol, network: 'wan', clients: 300, for: '3s' })
      const { points } = experiment.clients.keyValue as KeyValueWorkload
      expect(points.holds).toBe(true)
      points.holds = false
      const parts = new Set<string>()
      while (!experiment.decide()) parts.add(experiment.deciding)
      // One slice for each of the twenty keys.
      expect([...parts].filter((part) => !part.endsWith('of 20 keys checked'))).toEqual([])
      expect(experiment.properties()).toContainEqual({
        name: 'linearizability',
        kind: 'safety',
        held: true,
        examined: {
          count: experiment.clients.keyValue?.completed,
          text: expect.stringMatching(/reads and .* writes$/),
        },
      })
    },
  )

  test('returns at once if the run has proved linearizability, even with abandoned writes', () => {
    const faults = ['isolate:0,1@2s+30s', 'loss:60%@3s+30s']
    const experiment = run({ protocol: 'raft', network: 'wan', clients: 30, for: '40s', faults })
    const open = experiment.clients.keyValue?.history.history().filter(({ result }) => !result)
    expect(open?.length).toBeGreaterThan(30)
    expect(experiment.decide()).toBe(true)
  })

  test('runs once, and again only if the history has grown', () => {
    const experiment = new Experiment(
      planOf({ protocol: 'raft', clients: 3, thinkTime: '5ms', for: '3s' }),
    )
    const linearizability = () =>
      experiment.properties().find(({ name }) => name === 'linearizability')
    experiment.advance(1_000)
    const first = linearizability()
    expect(linearizability()).toBe(first)
    experiment.complete()
    expect(linearizability()).not.toBe(first)
  })

  test('is inconclusive if interrupted, and reports why', () => {
    const experiment = run({ protocol: 'raft', clients: 30, thinkTime: '50ms', for: '3s' })
    ;(experiment.clients.keyValue as KeyValueWorkload).points.holds = false
    experiment.decide()
    experiment.decide()
    experiment.leaveUndecided()
    expect(experiment.decide()).toBe(true)
    expect(experiment.report(0)).toMatchObject({
      verdict: 'inconclusive',
      because: 'linearizability: interrupted: 1 of 20 keys checked',
    })
    const decided = run({ protocol: 'raft', thinkTime: '50ms', for: '3s' })
    while (!decided.decide());
    decided.leaveUndecided()
    expect(decided.report(0).verdict).toBe('held')
  })

  test('respects its limits, and names the one that it reached', () => {
    const clients = confusedClients(400)
    const why = (changed: Partial<typeof limits>) => {
      const check = new ClientHistoryCheck(clients, undefined, { ...limits, ...changed })
      while (!check.advance());
      return check.report?.undecided ?? check.report?.witness?.message
    }
    expect(why({ maxSteps: 60_000 })).toContain('within the 60,000 steps allowed')
    expect(why({ maxStates: 1_000 })).toContain('1000 states allowed')
  })
})
