import { Random } from '@quorate/primitives/random'
import { scaled } from '@quorate/primitives/testing/scaled'
import { expect, test } from 'vitest'
import { explicitScenario, withoutEmptySettings } from '../../shrinking/explicit-scenario.ts'
import { recordedSteps } from '../../shrinking/recorded-steps.ts'
import type { Step } from '../../simulation/steps/step.ts'
import { formatStep } from '../../simulation/steps/step-spec.ts'
import { campaignScenario } from '../campaign.ts'
import { Experiment } from '../experiment.ts'
import { planOf } from '../plan/plan-of.ts'
import type { Scenario } from '../scenario/scenario.ts'

/** Protocols that stay safe if messages and timeouts are late, although they may lose liveness. */
const asynchronousEnough = [
  'paxos',
  'multi-paxos',
  'raft',
  'ben-or',
  'ben-or-byzantine',
  'dls',
  'pbft',
  'tendermint',
  'hotstuff',
  'lamport-clocks',
  'vector-clocks',
  'failure-detector',
]

/** A chaos run of one second, with everything that was drawn for it written into its scenario. */
function recorded(protocol: string, seed: number): { run: Experiment; scenario: Scenario } {
  const drawn = campaignScenario(protocol, seed)
  // The drawn settings may last minutes, and have an administrator. Its attempts that never arrived
  // are not listed, so that later ones would get other numbers.
  const { membershipChanges: _, ...rest } = drawn
  const chaos = new Experiment(planOf({ ...rest, for: '1s' })).complete()
  const scenario = explicitScenario(chaos)
  const options = { recordTrace: true, recordCauses: true, recordSendings: true }
  return { run: new Experiment(planOf({ ...scenario, for: '1s' }), options).complete(), scenario }
}

function stepsOf(run: Experiment): Step[] {
  return recordedSteps(run).map(({ step }) => step)
}

function withSteps(run: Experiment, scenario: Scenario, steps: readonly Step[]): Scenario {
  return withoutEmptySettings({ ...scenario, for: '1s', steps: steps.map(formatStep) }, run.plan)
}

/**
 * Returns the events of each node and client, in order. Lost messages are omitted, because no node sees them.
 */
function eventsByProcess({ world: simulator }: Experiment): { [who: string]: string[] } {
  const lives: { [who: string]: string[] } = {}
  for (let event = 0; event < simulator.trace.length; event++) {
    const { kind, node, peer, detail, payload, timeMicros } = simulator.trace.at(event)
    if (kind === 'fault' || kind === 'lost') continue
    const who = kind === 'reply' ? `client ${peer}` : `node ${node}`
    lives[who] ??= []
    lives[who].push(`${timeMicros} ${kind} ${peer} ${detail} ${payload}`)
  }
  return lives
}

test.each(['paxos', 'multi-paxos', 'raft', 'dls', 'ben-or', 'failure-detector'])(
  'replaying only the recorded steps of %s gives every node and client the same run',
  (protocol) => {
    for (const seed of [1, 2, 3]) {
      const { run, scenario } = recorded(protocol, seed)
      const again = new Experiment(planOf(withSteps(run, scenario, stepsOf(run)))).complete()
      expect(Object.keys(eventsByProcess(again)).length).toBeGreaterThan(1)
      for (const [who, life] of Object.entries(eventsByProcess(run))) {
        // Two events in the same microsecond may be swapped.
        expect(eventsByProcess(again)[who]?.sort(), `${who}, seed ${seed}`).toEqual(life.sort())
      }
    }
  },
)

test.each(asynchronousEnough)(
  'withholding any steps from a run of %s violates no safety property',
  (protocol) => {
    for (let seed = 1; seed <= scaled(2); seed++) {
      const { run, scenario } = recorded(protocol, seed)
      const steps = stepsOf(run)
      const random = new Random(seed)
      for (const share of [1, 0.95, 0.8, 0.5, 0.2, 0]) {
        const left = steps.filter(() => random.bernoulli(share))
        const withheld = new Experiment(planOf(withSteps(run, scenario, left))).complete()
        const report = withheld.report(0)
        expect(report.verdict, `seed ${seed}, ${share}: ${report.because}`).not.toBe('violated')
      }
    }
  },
)

test('only the listed steps happen', () => {
  const scenario: Scenario = {
    protocol: 'raft',
    nodes: 3,
    clients: 1,
    steps: ['ask:0.1>2:put k1 v1@1s+1ms', 'answer:2>0@1001ms+2ms', 'timeout:0:election@2s'],
  }
  const experiment = new Experiment(planOf(scenario), { recordTrace: true }).complete()
  const { trace } = experiment.world
  const events = Array.from({ length: trace.length }, (_, event) => trace.at(event))
  expect(events.map(({ kind, node, timeMicros }) => `${kind} ${node} ${timeMicros}`)).toEqual([
    'start 0 0',
    'start 1 0',
    'start 2 0',
    'propose 2 1001000',
    'reply 2 1003000',
    'timeout 0 2000000',
  ])
  expect(experiment.report(0).because).toMatch(/^no correct node ever commits/)
})

test('an operation that was always rejected had no effect, and an unanswered one may have', () => {
  const steps = [
    'ask:0.1>0:put k1 v1@1s+1ms',
    'answer:0>0@1001ms+1ms',
    'ask:0.1>2:put k1 v1@2s+1ms',
  ]
  const scenario = (listed: string[]): Scenario => ({
    protocol: 'raft',
    nodes: 3,
    clients: 1,
    steps: listed,
  })
  const operations = (listed: string[]) =>
    new Experiment(planOf(scenario(listed))).complete().clients.listed?.history.history().length
  expect(operations(steps)).toBe(1)
  expect(operations([...steps, 'answer:2>0@2001ms+1ms'])).toBe(0)
  expect(operations(steps.slice(0, 2))).toBe(0)
  expect(operations(steps.slice(0, 1))).toBe(1)
})

test('a listed timer fires only if it is due', () => {
  const timeouts = (at: string) => {
    const scenario = { protocol: 'raft', nodes: 3, clients: 0, steps: [`timeout:0:election@${at}`] }
    const run = new Experiment(planOf(scenario), { recordTrace: true }).complete()
    return run.world.trace.length - 3
  }
  expect(timeouts('1us')).toBe(0)
  expect(timeouts('10s')).toBe(1)
})

test.each([
  [
    { chaos: true },
    'steps: listed steps cannot be combined with chaos: remove one of the two settings',
  ],
  [{ protocol: 'nakamoto' }, 'steps: Nakamoto consensus needs every message to arrive in time'],
  [{ steps: ['timeout:9:election@1s'] }, "step 'timeout:9:election@1s': there is no node 9"],
  [{ steps: ['ask:0.1>0:jump@1s'] }, "step 'ask:0.1>0:jump@1s': 'jump' is not a request"],
  [
    { steps: ['ask:0.1>0:propose x@1s'] },
    "step 'ask:0.1>0:propose x@1s': Raft has no such command",
  ],
] as const)('%o is rejected with a reason', (changes, why) => {
  const scenario = { protocol: 'raft', steps: ['timeout:0:election@1s'], ...changes }
  expect(() => planOf(scenario)).toThrow(why)
})
