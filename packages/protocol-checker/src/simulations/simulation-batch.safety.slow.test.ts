import { bytes, type Infer, machine, natural, type RequestId, union } from '@quorate/protocol-api'
import { defineProtocol, type ProtocolDeclaration } from '@quorate/protocols/define-protocol'
import { Experiment, planOf, type Scenario, shrink } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { drawScenario } from './scenarios.ts'
import { SimulationBatch } from './simulation-batch.ts'
import { stormText } from './simulations-report.ts'

const Message = union({ hello: {}, rumour: { hops: natural } })
const Command = union({ write: { body: bytes }, read: { body: bytes } })

/** Each node answers from its own store, so the register is not linearizable. */
class Unreplicated extends machine({
  state: {},
  message: Message,
  record: union({}),
  command: Command,
  timers: ['tick'],
  parameters: {},
}) {
  start(): void {}

  apply(): void {}

  timeout(): void {}

  propose({ kind, body }: Infer<typeof Command>, request: RequestId): void {
    const { application } = this.host
    const result = kind === 'write' ? application.apply(body) : application.query(body)
    this.host.reply(request, { kind: 'done', result })
  }

  receive(_from: number, _message: Infer<typeof Message>): void {}
}

/** After a second, a timer fires in every microsecond, so every run is cut short. */
class Spinning extends Unreplicated {
  override start(): void {
    this.host.setTimer('tick', 1_000_000)
  }

  override timeout(): void {
    this.host.setTimer('tick', 1)
  }
}

/** Relays every rumour, even one that it has relayed before. */
class Relaying extends Unreplicated {
  override start(): void {
    this.broadcast({ kind: 'rumour', hops: 0 })
  }

  override propose(): void {}

  override receive(_from: number, message: Infer<typeof Message>): void {
    this.broadcast(message)
  }
}

function define(name: string, members: Partial<ProtocolDeclaration<Unreplicated>>) {
  const declared = { family: 'crash', shape: 'none', node: Unreplicated } as const
  defineProtocol<Unreplicated>({ name, ...declared, ...members })
  return { protocol: name, parameters: {}, seed: 1 }
}

function simulated(name: string, members: Partial<ProtocolDeclaration<Unreplicated>>) {
  const batch = new SimulationBatch({ ...define(name, members), first: 0, work: 60_000 })
  while (!batch.advance());
  return batch.result()
}

test('a run that is cut short is checked for linearizability, and its scenario ends', () => {
  const { runs, cutShort, failure } = simulated('simulated-spinning', { node: Spinning })
  expect([runs, cutShort, failure?.property.name]).toEqual([1, 1, 'linearizability'])
  const scenario = failure?.scenario as Scenario
  const replayed = new Experiment(planOf(scenario))
  expect(replayed.advance(200_000)).toBe(true)
  expect(replayed.report(0).because).toMatch(/^linearizability/)
  expect(shrink(scenario, { maxEvents: 20_000 })?.property).toBe('linearizability')
})

/** A checker that finds its violation in the final state. */
function failingAtEnd(property: string, kind: 'safety' | 'liveness') {
  const violation = { property, message: 'it failed', nodes: [], events: [] }
  return {
    property,
    kind,
    violation: undefined as typeof violation | undefined,
    finished() {
      this.violation = violation
    },
  }
}

test('the final state of a run that is cut short is checked for safety, and not for liveness', () => {
  const { failure } = simulated('simulated-final-state', {
    node: Spinning,
    checkers: () => [failingAtEnd('settles', 'liveness'), failingAtEnd('balances', 'safety')],
  })
  expect(failure?.property.name).toBe('balances')
  expect(shrink(failure?.scenario as Scenario, { maxEvents: 2_000 })?.property).toBe('balances')
})

test('a stall does not hide a violation of safety in the same run', () => {
  const { failure } = simulated('simulated-stall-and-bug', {
    checkers: () => [failingAtEnd('settles', 'liveness')],
  })
  expect(failure?.property.name).toBe('linearizability')
})

test('a message storm ends its run but not its batch, and is named', () => {
  const result = simulated('simulated-storm', { node: Relaying })
  expect([result.runs, result.cutShort, result.failure]).toEqual([3, 3, undefined])
  expect(stormText({ batches: [result] })).toMatch(/'rumour' messages multiply.*quorate run/)
  const replayed = new Experiment(planOf(result.storm?.scenario as Scenario)).complete()
  expect(replayed.report(0)).toMatchObject({
    verdict: 'inconclusive',
    because: expect.stringMatching(/^the run was stopped at .*'rumour' messages multiply/),
  })
})

test('clients that read and write are paced, whatever the shape', () => {
  const subject = define('simulated-register', {})
  for (let index = 0; index < 20; index++)
    expect(drawScenario(subject, index).thinkTime).toBeDefined()
})
