import { ProtocolError } from '@quorate/protocol-api/contract/protocol-error'
import { Experiment, planOf } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { TicketOffice, ticketOffice } from './testing/ticket-office.ts'

const replied = () => undefined
const reached = () => true

type Count = Record<string, number>

test.for<[object, string]>([
  [{ commands: [] }, 'commands needs at least one example'],
  [{ commands: [{ kind: 'tak' }] }, 'commands[0]'],
  [{ commands: [{ kind: 'giveBack' }] }, 'commands[0].ticket is undefined'],
  [{ result: { ticket: 1 } }, 'result must be a schema type'],
  [{ model: { initial: 0 } }, 'model.step must be a function'],
  [{ model: { initial: new Date(0), step: replied } }, 'an instance of Date is not plain data'],
  [{ monitors: [{ property: 'p' }] }, "the monitor 'p' observes nothing"],
  [{ monitors: [{ property: 'p', initial: 0, replied }] }, 'use an object, such as { count: 0 }'],
  [
    { goals: [{ property: 'p', whenever: reached }] },
    "eventually() of the goal 'p' must be a function",
  ],
  [
    { monitors: [{ property: 'p', replied }], goals: [{ property: 'p', eventually: reached }] },
    "two properties have the name 'p'",
  ],
  [
    { shape: 'decision', goals: [{ property: 'termination', eventually: reached }] },
    "add replaces: 'termination'",
  ],
  [
    { shape: 'decision', goals: [{ property: 'p', replaces: 'terminaton', eventually: reached }] },
    "there is no standard property 'terminaton' to replace",
  ],
])('the declaration %j is refused', ([members, message]) => {
  expect(() => ticketOffice(members)).toThrow(message)
})

test.for<[string, object, string]>([
  [
    'a drawn command is not in the schema',
    { commands: () => ({ kind: 'tak' }) },
    'commands failed',
  ],
  ['nextCommand returns no command', { nextCommand: () => 'take' }, 'nextCommand failed'],
  [
    'a model returns only its state',
    { model: { initial: 0, step: () => 1 } },
    'must return [state, result]',
  ],
  [
    'a model has values for results, and no result type',
    { result: undefined, model: { initial: 0, step: () => [0, 1] } },
    'declare their type, as in result: natural',
  ],
  [
    'a partition key is a function',
    { model: { initial: 0, step: () => undefined, partition: () => () => 1 } },
    'model.partition',
  ],
  [
    'a monitor returns its next state',
    { monitors: [{ property: 'p', replied: () => ({ count: 1 }) }] },
    "replied() of the monitor 'p' failed",
  ],
  [
    'a monitor returns false',
    { monitors: [{ property: 'p', replied: () => false }] },
    "it returned false, but must return a sentence for a violation, or nothing: write return isWrong ? 'what is wrong' : undefined",
  ],
  [
    'a monitor reads a field that its state lacks',
    { monitors: [{ property: 'p', initial: { count: 0 }, replied: ({ cout }: Count) => cout }] },
    "its state has no field 'cout': initial has count (Did you mean count?)",
  ],
  [
    'a monitor computes NaN',
    {
      monitors: [
        {
          property: 'p',
          initial: { count: 0 },
          replied: (state: Count) => void Object.assign(state, { count: Number.NaN }),
        },
      ],
    },
    'it set state.count to NaN',
  ],
  [
    'a condition returns no boolean',
    { goals: [{ property: 'p', eventually: () => undefined }] },
    'must return a boolean',
  ],
])('a run has no verdict if %s', ([, members, message]) => {
  const plan = planOf({ protocol: ticketOffice(members).name, for: '1s' })
  const run = () => new Experiment(plan).complete().report(0)
  expect(run).toThrow(message)
  expect(run).toThrow(ProtocolError)
})

test.for<[string, () => [number, number] | undefined, string]>([
  ['makes them wait too', () => undefined, 'held'],
  ['would answer them', () => [0, 0], 'violated'],
])('progress if no request is answered, and the model %s', ([, step, verdict]) => {
  class Silent extends TicketOffice {
    override propose() {}
  }
  const { name } = ticketOffice({ node: Silent, retries: true, model: { initial: 0, step } })
  const { properties } = new Experiment(planOf({ protocol: name, for: '70s' })).complete().report(0)
  const progress = properties.find((one) => one.name === 'progress')
  expect(progress?.held ? 'held' : 'violated').toBe(verdict)
})
