import {
  type Counterexample,
  explore,
  replayCounterexample,
  worldOptions,
} from '@quorate/model-checker'
import { bool, durable, machine, natural, type RequestId, union } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { Experiment, planOf } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { recordCounterexample } from './counterexample-recording.ts'
import type { RecordedField } from './field-recording.ts'
import { MonitorFields } from './monitor-fields.ts'
import { Recorder } from './recorder.ts'
import type { Recording } from './recording.ts'

/** A lock that is never released. A restart forgets that it is held. */
class Lock extends machine({
  state: { grants: durable(natural), isHeld: bool },
  message: union({}),
  record: union({ granted: {} }),
  command: union({ acquire: {} }),
  timers: [],
  parameters: {},
}) {
  propose(_command: unknown, request: RequestId) {
    if (this.isHeld)
      return this.host.reply(request, { kind: 'refused', reason: 'busy', leader: undefined })
    this.isHeld = true
    this.record({ kind: 'granted' })
    this.host.reply(request, { kind: 'done', result: new Uint8Array() })
  }

  apply() {
    this.grants += 1
  }

  start() {}
  receive() {}
  timeout() {}
}

const protocol = defineProtocol({
  name: 'forgetful-lock',
  family: 'crash',
  shape: 'none',
  node: Lock,
  roles: { lock: {} },
  commands: [{ kind: 'acquire' }],
  monitors: [
    {
      property: 'one holder',
      initial: { holders: 0 },
      replied: (state) => (++state.holders > 1 ? 'two clients hold the lock' : undefined),
    },
  ],
})

const scenario = { protocol, faults: ['crash:0@1s+10ms'], for: '5s' }
const textsOf = (field: RecordedField | undefined) => field?.values.map(({ text }) => text)

function windowsOf(eventsInWindow: number): Recording[] {
  const recorder = new Recorder(planOf(scenario), { eventsInWindow })
  const windows: Recording[] = []
  while (!windows.at(-1)?.isOver) if (recorder.advance(1_000)) windows.push(recorder.takeWindow())
  return windows
}

/** The run and the counterexample both grant the lock, restart, and grant it again. */
function expectTwoGrants({ fields, steps }: Recording): void {
  expect(fields?.nodes[0]?.map(textsOf)).toEqual([
    ['0', '1', '2'],
    ['false', 'true', 'false', 'true'],
  ])
  expect(textsOf(fields?.monitors[0]?.fields[0])).toEqual(['0', '1', '2'])
  expect(steps.find(({ title }) => title === 'Lock restarts')?.changes).toEqual([
    { field: 'isHeld', before: 'true', after: 'false' },
  ])
  const grants = fields?.clientMessages.filter(({ kind }) => kind === 'reply') ?? []
  expect(grants).toHaveLength(2)
  for (const { client, step } of grants) {
    expect(steps[step]?.details).toContain(`Lock replies to client ${client}: done`)
    expect(steps.map(({ title }) => title)).toContain(`Lock receives acquire from client ${client}`)
  }
}

test('a run without a presentation has its fields, its monitors and the reply that ends it', () => {
  const [recording] = windowsOf(10_000) as [Recording]
  expectTwoGrants(recording)
  expect(recording.traceHash).toBe(new Experiment(planOf(scenario)).complete().world.trace.hash)
})

test('a window starts with the latest values, and with each client’s latest request', () => {
  const [first, second] = windowsOf(12).map(({ fields }) => fields)
  expect(second?.nodes[0]?.map(({ values }) => values[0])).toEqual([
    { step: -1, text: '1' },
    { step: -1, text: 'true' },
  ])
  const carried = second?.clientMessages.filter(({ kind, step }) => kind === 'request' && step < 0)
  expect(new Set(carried?.map(({ client }) => client))).toEqual(
    new Set(first?.clientMessages.map(({ client }) => client)),
  )
})

test('a counterexample without a presentation has the same, and its explanation', () => {
  const commands = [0, 1].map(() => ({ command: { kind: 'acquire' } }))
  const world = { name: 'a crash', nodes: 1, commands, bounds: { crashes: 1 } }
  const { violation } = explore(worldOptions(protocol, world))
  const found = {
    ...violation,
    protocol: protocol.name,
    world,
    steps: violation?.path,
  } as unknown as Counterexample
  const recording = recordCounterexample(found, replayCounterexample(found))
  expectTwoGrants(recording)
  expect(recording.explanation?.property).toBe('one holder')
})

test('a protocol with a presentation is recorded without fields', () => {
  const recorder = new Recorder(planOf({ protocol: 'paxos' }))
  recorder.advance(10)
  expect(recorder.takeWindow()).not.toHaveProperty('fields')
})

test('a monitor’s collections are shown by their elements or, if they are large, by their size', () => {
  const monitor = new MonitorFields({ property: 'seen', initial: new Map() })
  monitor.observe(new Map([[7, new Set([1, 2])]]), 0)
  monitor.observe(new Map(Array.from({ length: 500 }, (_, key) => [key, 0])), 1)
  expect(textsOf(monitor.recorded.fields[0])).toEqual(['()', '(7:\u00a0[1, 2])', '500 entries'])
})
