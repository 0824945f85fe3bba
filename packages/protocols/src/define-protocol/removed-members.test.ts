// oxlint-disable vocabulary/no-retired-words -- the names that are refused

import { explore, worldOptions } from '@quorate/model-checker'
import { checkLinearizability, registerModel } from '@quorate/properties/linearizability'
import { diagramOfRun } from '@quorate/simulator/diagram/run-diagram'
import { Experiment, planOf, shrink } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { raft } from '../raft/raft.declaration.ts'
import { Raft } from '../raft/raft.ts'
import { defineProtocol } from './define-protocol.ts'
import { FirstCome } from './testing/first-come.ts'

const smallWorld = raft.worlds![0]!
const declare = (members: object) =>
  defineProtocol({ name: 'old', family: 'crash', shape: 'decision', node: FirstCome, ...members })

test.for([
  ['usualNodes', 'defaultNodes'],
  ['usualParameters', 'defaultParameters'],
  ['foundingRecords', 'bootstrapRecords'],
  ['standIn', 'fastPath'],
  ['beyond', 'brokenAssumptions'],
  ['variety', 'swarmSettings'],
  ['looks', 'presentation'],
] as const)('a declaration with %s is refused', ([member, replacement]) => {
  const error = new RangeError(`old: ${member} has been removed: use ${replacement}`)
  expect(() => declare({ [member]: () => 7 })).toThrow(error)
  // A copy of a built-in protocol has the replacement too.
  const protocol = { ...raft, name: 'old', [member]: () => 7 }
  expect(() => planOf({ protocol } as never)).toThrow(error.message)
  expect(() => explore(worldOptions(protocol, smallWorld))).toThrow(`use ${replacement}`)
})

test.for([
  ['mayAnswerAtOnce', 'canServeLeaseRead'],
  ['showsAll', 'hasApplied'],
  ['askToTakeOver', 'sendTimeoutNow'],
] as const)('a subclass of Raft that overrides %s is refused', ([method, replacement]) => {
  class Overriding extends Raft {
    [method]() {}
  }
  const message = `old: ${method} has been removed: use ${replacement}`
  const variant = { ...raft.mutants[0], node: Overriding }
  const attack = { name: 'overriding', node: Overriding }
  for (const members of [{ node: Overriding }, { mutants: [variant] }, { attacks: [attack] }])
    expect(() => defineProtocol({ ...raft, name: 'old', ...members } as never)).toThrow(message)
  expect(() => explore(worldOptions(raft, smallWorld, Overriding))).toThrow(`use ${replacement}`)
  // Another class may use the name for a method of its own.
  class Unrelated extends FirstCome {
    [method]() {}
  }
  expect(declare({ node: Unrelated }).node).toBe(Unrelated)
})

test('a removed member that is null or undefined counts as left out', () => {
  expect(declare({ usualNodes: undefined, looks: null }).defaultNodes).toBe(3)
})

test.for([
  ['glance', 'summary'],
  ['hearsay', 'relayedOrders'],
  ['tell', 'caption'],
] as const)('a presentation with %s is refused', ([member, replacement]) => {
  expect(() => declare({ presentation: { ...raft.presentation, [member]: () => [] } })).toThrow(
    `old: ${member} has been removed: use ${replacement}`,
  )
})

test('a summary with a removed field is refused when it is returned', () => {
  const { presentation } = declare({
    presentation: {
      summary: () => ({ standing: 'leads', role: 'leads' }),
      message: () => ({ sense: 'asks', text: 'asks' }),
      caption: () => ({ title: '', reason: '' }),
    },
  })
  expect(() => presentation?.summary({} as FirstCome)).toThrow(
    /^old: presentation.summary failed: standing has been removed: use status/,
  )
  expect(() => presentation?.message({})).toThrow(
    /^old: presentation.message failed: sense has been removed: use kind/,
  )
})

test('a presentation may be an instance of a class', () => {
  class Shown {
    readonly #role = 'waits'
    summary() {
      return { role: this.#role }
    }
    message() {
      return { text: this.#role }
    }
    caption() {
      return { title: 'A title.', reason: '' }
    }
  }
  const protocol = declare({ presentation: new Shown() })
  expect(protocol.presentation?.summary({} as FirstCome)).toEqual({ role: 'waits' })
  expect(protocol.narrate(new Map())).toBe('A title.')
})

test.for([
  ['follow', 'beginSearch'],
  ['likeness', 'equivalenceClass'],
] as const)('a specification with %s is refused', ([member, replacement]) => {
  const model: typeof registerModel = {
    ...registerModel,
    partition: (history) => registerModel.partition(history),
    specify: (operations) =>
      Object.assign(registerModel.specify(operations), { [member]: () => 0 }),
  }
  const command = { kind: 'write', register: 'x', value: '1' } as const
  const history = [{ client: 0, command, result: { kind: 'write' }, call: 0, return: 1 }] as const
  expect(() => checkLinearizability(history, model)).toThrow(
    `${member} has been removed: use ${replacement}`,
  )
})

test('a removed option is refused', () => {
  const scenario = { protocol: 'raft', for: '1s' }
  const plan = planOf(scenario)
  expect(() => new Experiment(plan, { mostOperations: 5 } as never)).toThrow('use maxOperations')
  expect(() => new Experiment(plan, { standIn: false } as never)).toThrow('use fastPath')
  expect(() => shrink(scenario, { maximumEvents: 1 } as never)).toThrow('use maxEvents')
  expect(() => diagramOfRun(new Experiment(plan), { most: 1 } as never)).toThrow('use maxEvents')
})
