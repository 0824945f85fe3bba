import type { Observation } from '@quorate/model-checker/world/history'
import { SpecificationHistory } from '@quorate/model-checker/world/specification-history'
import { toHex } from '@quorate/primitives/hex'
import { MonitorChecker } from '@quorate/properties/specification/monitor-checker'
import {
  bytes,
  encode,
  type Monitor,
  machine,
  natural,
  type Protocol,
  union,
} from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol/define-protocol'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { CommandWorkload } from '../../simulation/workload/commands.ts'
import {
  initialStateOf,
  interpret,
  isLinearizable,
  mayWait,
  type Request,
  type States,
} from '../testing/naive-interpreter.ts'
import {
  type ModelCommand,
  modelCommands,
  modelDescriptions,
  modelOf,
  type RandomModel,
} from '../testing/random-models.ts'
import { ClientHistoryCheck } from './client-history-check.ts'

class Idle extends machine({
  state: {},
  message: union({}),
  record: union({}),
  command: union({ run: { procedure: natural, key: natural, value: natural, data: bytes } }),
  timers: [],
  parameters: {},
}) {
  start() {}
  receive() {}
  timeout() {}
  apply() {}
  propose() {}
}

function protocolWith(specification: object): Protocol {
  const declaration = { name: 'idle', family: 'crash', shape: 'none', result: natural } as const
  return defineProtocol({ ...declaration, node: Idle, ...specification }) as unknown as Protocol
}

/** The requests take effect in this order. Each is called up to `early` places before, and returns `late` after. */
const drawnRequests = fc.array(
  fc.record({
    command: modelCommands,
    early: fc.nat(2),
    late: fc.nat(2),
    fate: fc.constantFrom('right', 'right', 'right', 'right', 'right', 'pending', 'lost', 'wrong'),
  }),
  { minLength: 3, maxLength: 6, size: 'max' },
)

type DrawnRequests = typeof drawnRequests extends fc.Arbitrary<infer T> ? T : never

/** No two times are equal. A pending request has taken effect, and a lost request has not. */
function historyOf(model: RandomModel, drawn: DrawnRequests): Request[] {
  let states: States = []
  return drawn.map(({ command, early, late, fate }, i) => {
    const next = fate === 'lost' ? undefined : interpret(model, states, command)
    states = next?.states ?? states
    const call = 20 * (i + 2 - early) + i
    if (fate === 'pending' || (!next && fate !== 'wrong'))
      return { command, call, return: undefined, result: undefined }
    const result = (next?.result ?? 0) + Number(next !== undefined && fate === 'wrong')
    return { command, call, return: 20 * (i + 2 + late) + 10 + i, result }
  })
}

/** Each request has a client of its own. */
function workloadAfter(protocol: Protocol, requests: readonly Request[]): CommandWorkload {
  const workload = new CommandWorkload(protocol, { clients: requests.length, thinkMicros: 0 })
  const { history, model } = workload
  for (const [client, { command, call, return: returned, result }] of requests.entries()) {
    const operation = history.call(client, call, model!.commandKey(structuredClone(command)))
    if (returned !== undefined) history.return(operation, returned, toHex(encode(natural, result!)))
  }
  return workload
}

const world = { nodes: [0], byzantine: [], trueMicros: undefined }
const quietStep: Observation = { node: 0, received: undefined, sent: [], outputs: [], replies: [] }

function stepsOf(requests: readonly Request[]): Observation[] {
  const timed = requests.flatMap(({ command, call, return: returned, result }, client) => {
    const request = { client, sequence: 1 }
    const invocation = { time: call, invoked: request, command: structuredClone(command) }
    if (returned === undefined) return [invocation]
    const outcome = { kind: 'done', result: encode(natural, result!) } as const
    return [invocation, { time: returned, replies: [{ request, outcome }] }]
  })
  return timed.sort((a, b) => a.time - b.time).map((step) => ({ ...quietStep, ...step }))
}

/** Tests a verdict on several histories of each model, and that both answers are common. */
function compare(
  quorate: (protocol: Protocol, requests: readonly Request[], command: ModelCommand) => boolean,
  naive: (model: RandomModel, requests: readonly Request[], command: ModelCommand) => boolean,
): void {
  const answers: boolean[] = []
  const histories = fc.array(fc.tuple(drawnRequests, modelCommands), { minLength: 1, maxLength: 5 })
  fc.assert(
    fc.property(modelDescriptions, histories, (description, cases) => {
      const protocol = protocolWith({ model: modelOf(description) })
      const model = modelOf(description)
      for (const [drawn, command] of cases) {
        const requests = historyOf(model, drawn)
        answers.push(naive(model, requests, command))
        expect(quorate(protocol, requests, command)).toBe(answers.at(-1))
      }
    }),
    { numRuns: 300 },
  )
  for (const answer of [true, false])
    expect(answers.filter((one) => one === answer).length).toBeGreaterThan(50)
}

test("the simulator's verdict on linearizability is that of the naive interpreter", () => {
  compare((protocol, requests) => {
    const check = new ClientHistoryCheck(workloadAfter(protocol, requests), undefined)
    while (!check.advance());
    return check.report?.held === true
  }, isLinearizable)
})

test("the model checker's verdict on linearizability is that of the naive interpreter", () => {
  compare((protocol, requests) => {
    const history = new SpecificationHistory(protocol, world, {
      hasClients: true,
      checksModel: true,
    })
    const last = stepsOf(requests).reduce(history.after, history.initial)
    return history.always.every(({ broken }) => !broken(last))
  }, isLinearizable)
})

test('a command has to wait exactly if it has to in the naive interpreter', () => {
  compare((protocol, requests, command) => {
    const { model, history } = workloadAfter(protocol, requests)
    return model!.makesWait(structuredClone(command), requests.length, history.history())
  }, mayWait)
})

test('a monitor computes the same in the simulator, the model checker and the naive interpreter', () => {
  const orders = fc
    .array(modelCommands, { minLength: 4, maxLength: 5 })
    .chain((all) => fc.array(fc.shuffledSubarray(all, { minLength: 4 }), { minLength: 4 }))
  fc.assert(
    fc.property(modelDescriptions, orders, (description, runs) => {
      const { initial, step } = modelOf(description)
      let results: unknown[] = []
      const monitor: Monitor = {
        property: 'p',
        initial,
        output(state, { output }) {
          if (output.kind === 'custom') results.push(step(state, output.value)?.[1])
        },
      }
      const protocol = protocolWith({ monitors: [monitor] })
      const history = new SpecificationHistory(protocol, world, {
        hasClients: false,
        checksModel: false,
      })
      // The model checker continues from the first state that it has seen among equal ones.
      const seen = [history.initial]
      for (const commands of runs) {
        const state = initialStateOf(modelOf(description))
        const expected = commands.map((command) => step(state, structuredClone(command))?.[1])
        const outputs = commands.map((value) => ({ kind: 'custom', name: 'run', value }) as const)
        const before = structuredClone(outputs)

        results = []
        const checker = new MonitorChecker(protocol.monitors![0]!, protocol, {
          nodes: [0],
          byzantine: new Set(),
        })
        for (const output of outputs) checker.output(0, output, { event: 0, timeMicros: 0 })
        expect(results).toEqual(expected)

        results = []
        let current = history.initial
        for (const output of outputs) {
          const next = history.after(current, { ...quietStep, outputs: [output] })
          current = seen.find((one) => history.identity.equal(one, next)) ?? next
          if (current === next) seen.push(next)
        }
        expect(results).toEqual(expected)
        expect(outputs).toEqual(before)
      }
    }),
    { numRuns: 150 },
  )
})
