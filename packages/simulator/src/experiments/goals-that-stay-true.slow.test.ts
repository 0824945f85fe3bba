import { Exploration, worldOptions } from '@quorate/model-checker'
import { DeepSearch } from '@quorate/model-checker/deep/deep-search'
import { GoalCheck } from '@quorate/model-checker/liveness/goal-check'
import { type LivenessGoal, machine, natural, type Protocol, union } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol/define-protocol'
import { expect, test } from 'vitest'
import { Experiment, planOf } from './index.ts'

/** `phase` runs through 0, 1 and 2 for ever. `age` stops at 5. */
class Counter extends machine({
  state: { phase: natural, age: natural },
  message: union({}),
  record: union({}),
  command: union({}),
  timers: ['tick'],
  parameters: {},
}) {
  start() {
    this.host.setTimer('tick', 1_000_000)
  }
  timeout() {
    this.phase = (this.phase + 1) % 3
    this.age = Math.min(this.age + 1, 5)
    this.start()
  }
  receive() {}
  apply() {}
  propose() {}
}

const ofFirstNode =
  (holds: (node: Counter) => boolean): LivenessGoal<Counter>['eventually'] =>
  ({ nodes }) =>
    holds(nodes.get(0) as Counter)

/** The messages of the simulator, the model checker and the deep search. */
function violationsOf(conditions: Omit<LivenessGoal<Counter>, 'property'>) {
  const goals = [{ property: 'settles', ...conditions }]
  const declaration = { name: 'counter', family: 'crash', shape: 'none' } as const
  const protocol = defineProtocol({ ...declaration, node: Counter, goals }) as unknown as Protocol
  const run = new Experiment(planOf({ protocol, nodes: 2, for: '3s' }))
  while (!run.advance(10_000));
  const simulated = run.report(0).properties.find(({ name }) => name === 'settles')
  const options = worldOptions(protocol, { name: 'small', nodes: 2, bounds: { timeouts: 2 } })
  const exploration = new Exploration(options)
  while (exploration.advance(1_000));
  const check = new GoalCheck(exploration, protocol, protocol.goals![0]!)
  while (check.advance(1_000));
  const deep = new DeepSearch(options, { seed: 1, steps: 20_000, liveness: true })
  while (deep.advance(20_000));
  expect([simulated?.undecided, check.result().stepLimit]).toEqual([undefined, undefined])
  return [simulated?.witness, check.result().violation, deep.result().violation].map(
    (one) => one?.message,
  )
}

const none = [undefined, undefined, undefined]
const relapses = Array(3).fill(expect.stringMatching(/false again/))
const recurs = ofFirstNode(({ phase }) => phase < 2)

test('a condition that only recurs satisfies a goal, unless the goal must stay true', () => {
  expect(violationsOf({ eventually: recurs })).toEqual(none)
  expect(violationsOf({ eventually: recurs, staysTrue: true })).toEqual(relapses)
})

test('a condition may become false a few times before it stays true', () => {
  const eventually = ofFirstNode(({ age }) => age % 2 === 1)
  expect(violationsOf({ eventually, staysTrue: true })).toEqual(none)
})

test('a condition that becomes false for good violates the goal', () => {
  const eventually = ofFirstNode(({ age }) => age < 5)
  expect(violationsOf({ eventually, staysTrue: true })).toEqual(
    Array(3).fill(expect.stringMatching(/became false again 1 time|false for good/)),
  )
})

test("the condition must stay true only after 'whenever' has held", () => {
  const goal = { eventually: recurs, staysTrue: true }
  expect(violationsOf({ ...goal, whenever: ofFirstNode(({ age }) => age === 1) })).toEqual(relapses)
  expect(violationsOf({ ...goal, whenever: () => false })).toEqual(none)
})
