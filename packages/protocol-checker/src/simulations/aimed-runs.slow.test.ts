import { bool, machine, type RequestId, union } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { floodSet } from '@quorate/protocols/define-protocol/testing/flood-set'
import { Experiment, planOf, type Scenario, shrink } from '@quorate/simulator/experiments'
import { hasLostWithSender } from '@quorate/simulator/experiments/verdict/lost-with-sender'
import { expect, test } from 'vitest'
import { AimedRuns } from './aimed-runs.ts'
import { SimulationBatch } from './simulation-batch.ts'

const run = (scenario: Scenario) => new Experiment(planOf(scenario)).complete()

/** The first of a protocol's first 100 aimed runs that has a violation. */
function failing(protocol: string): Scenario | undefined {
  let runs = 0
  for (const scenario of new AimedRuns({ protocol, parameters: {}, seed: 1 }).scenarios(0)) {
    const { verdict, outside } = run(scenario).report(0)
    expect(outside).toBeUndefined()
    if (verdict === 'violated') return scenario
    if (++runs === 100) break
  }
  return undefined
}

const shrunk = (protocol: string) => shrink(failing(protocol) as Scenario)?.scenario as Scenario
const kindsIn = ({ faults = [] }: Scenario) => faults.map((fault) => fault.split(':')[0])

test('f + 1 rounds of exactly Δ are not blamed', () => {
  expect(failing(floodSet('aimed-correct', { maxFaulty: 2 }))).toBeUndefined()
})

test('a protocol is not blamed for more crashes than brokenByFaulty allows', () => {
  const brokenByFaulty = (faulty: readonly number[]) =>
    faulty.length > 1 ? 'at most one node crashes' : undefined
  const protocol = floodSet('aimed-lowered', { maxFaulty: 2, rounds: 2 }, { brokenByFaulty })
  const batch = new SimulationBatch({ protocol, parameters: {}, seed: 1, first: 0, work: 15_000 })
  while (!batch.advance());
  expect(batch.result().failure).toBeUndefined()
  const { outside } = run({ protocol, faults: ['crash:0@1us', 'crash:1@1us'] }).report(0)
  expect(outside?.[0]).toContain('at most one node crashes')
})

test('the runs with extreme delays also get the values to try, and some go on for longer', () => {
  const node = class extends machine({
    state: {},
    message: union({ beat: {} }),
    record: union({}),
    command: union({}),
    timers: ['beat'],
    parameters: {
      size: { what: '', unit: '', initial: 9, minimum: 1, maximum: 9, valuesToTry: [2] },
    },
  }) {
    start(): void {
      this.timeout()
    }
    timeout(): void {
      this.broadcast({ kind: 'beat' })
      this.host.setTimer('beat', 1_000)
    }
    receive(): void {}
    propose(): void {}
    apply(): void {}
  }
  const { name: protocol } = defineProtocol({
    name: 'aimed-beats',
    family: 'crash',
    shape: 'none',
    synchrony: 'synchronous',
    node,
  })
  const scenarios: Scenario[] = []
  for (const one of new AimedRuns({ protocol, parameters: {}, seed: 1 }).scenarios(1_000))
    if (scenarios.push(one) === 300) break
  expect(scenarios.some(({ parameters }) => parameters?.size === 2)).toBe(true)
  expect(scenarios.some((one) => !one.chaos && planOf(one).endMicros > 500_000)).toBe(true)
})

test('f rounds are refuted by one crash in each, which cuts a broadcast short', () => {
  const scenario = shrunk(floodSet('aimed-f-rounds', { maxFaulty: 2, rounds: 2 }))
  expect(kindsIn(scenario).filter((kind) => kind === 'crash')).toHaveLength(2)
  expect(hasLostWithSender(run(scenario))).toBe(true)
})

test('messages that survive their sender are not lost, and a run that loses one is outside the model', () => {
  const protocol = floodSet('aimed-survive', { rounds: 1 }, { messagesSurviveSender: true })
  expect(failing(protocol)).toBeUndefined()
  const { outside } = run({ protocol, faults: ['crash:0@1us', 'drop-sent:0>1@1us'] }).report(0)
  expect(outside?.[0]).toContain('a message arrives even if its sender crashes')
})

test('a round that is slightly shorter than Δ is refuted, and the shrunk run needs no fault', () => {
  const scenario = shrunk(floodSet('aimed-short', { maxFaulty: 0, bounds: 0.99 }))
  expect(scenario.synchrony).toBe('sync:slow')
  expect(kindsIn(scenario)).toEqual([])
})

test('shrinking removes a loss with the sender that the violation does not need', () => {
  const protocol = floodSet('aimed-needless', { rounds: 1, bounds: 0.5 })
  const faults = ['crash:2@1us', 'drop-sent:2>0@1us']
  expect(shrink({ protocol, synchrony: 'sync:slow', faults })?.scenario.faults).toBeUndefined()
})

test('a synchronous protocol gets the losses and the drift that it declares', () => {
  expect(failing(floodSet('aimed-lossy', { maxFaulty: 0 }, { channels: 'lossy' }))).toBeDefined()
  const clocks = { largestJumpMicros: 0, largestDriftPpm: 1_000 }
  expect(kindsIn(shrunk(floodSet('aimed-drift', { maxFaulty: 0 }, { clocks })))).toEqual(['drift'])
})

/** A node that has been asked waits for the asker's verdict, as a participant of two-phase commit does. */
class Blocking extends machine({
  state: { hasAsked: bool, isWaiting: bool },
  message: union({ ask: {}, yes: {}, verdict: {} }),
  record: union({}),
  command: union({ begin: {} }),
  timers: [],
  parameters: {},
}) {
  propose(_: unknown, request: RequestId): void {
    if (this.host.self === 0 && !this.hasAsked) this.broadcast({ kind: 'ask' })
    this.hasAsked = true
    this.host.reply(request, { kind: 'done', result: new Uint8Array() })
  }

  receive(from: number, { kind }: { kind: string }): void {
    if (kind === 'yes') return this.host.send(from, { kind: 'verdict' })
    this.isWaiting = kind === 'ask'
    if (this.isWaiting) this.host.send(from, { kind: 'yes' })
  }

  start(): void {}

  timeout(): void {}

  apply(): void {}
}

test('without roles, a batch demands a goal while a node stays down from between its question and the replies', () => {
  const { name: protocol } = defineProtocol({
    name: 'aimed-blocking',
    family: 'crash',
    shape: 'none',
    node: Blocking,
    channels: 'fifo',
    crashes: 'stop',
    messagesSurviveSender: true,
    goals: [
      {
        property: 'nobody waits',
        eventually: ({ nodes }) => [...nodes.values()].every(({ isWaiting }) => !isWaiting),
      },
    ],
  })
  const batch = new SimulationBatch({ protocol, parameters: {}, seed: 1, first: 0, work: 5_000 })
  while (!batch.advance());
  expect(batch.result().failure?.scenario.faults).toContainEqual(expect.stringMatching(/^crash:0@/))
})
