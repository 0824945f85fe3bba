import { expect, test } from 'vitest'
import { encodeEntry, unpack } from './formats.ts'
import { RunningMachine } from './running-machine.ts'
import { entryOf, type TranslatedCall, translate } from './until-switch.ts'
import { type Version, versionsOf } from './versions.ts'

const echo = (_: object, amount: number) => amount
const first = { state: {}, commands: { pay: echo, get: echo } }
const second = {
  version: 2,
  previous: first,
  migrate: () => ({}),
  state: {},
  commands: { ...first.commands, refund: echo },
  untilSwitch: {
    pay: { arguments: (cents: number) => [cents / 100], result: (units: number) => units * 100 },
  },
}
const versions = versionsOf({
  ...second,
  version: 3,
  previous: second,
  commands: { ...second.commands, charge: echo },
  untilSwitch: { charge: { command: 'pay', result: (cents: number) => `${cents} cents` } },
})

test('a call is converted through every version in between', () => {
  const call = translate(versions.slice(1), 'charge', [250])
  expect([call?.name, call?.operands, call?.resultOf(2.5)]).toEqual(['pay', [2.5], '250 cents'])
})

test('a conversion that throws says whether the command has run', () => {
  const fail = () => expect.unreachable('a bug')
  const later = (pay: object) => versionsOf({ ...second, untilSwitch: { pay } }).slice(1)
  expect(() => translate(later({ arguments: fail }), 'pay', [1])).toThrow("'pay' was not done")
  expect(() => translate(later({ result: fail }), 'pay', [1])?.resultOf(1)).toThrow(
    "'pay' was done",
  )
})

test('a migration that fails in the log stops the replica, unless release 0.5 wrote the entry', () => {
  const migrate = () => expect.unreachable('a bug')
  const machine = new RunningMachine(versionsOf({ ...second, migrate }))
  machine.apply(encodeEntry({ name: 'get', arguments: [] }))
  const entry = { kind: 'migrate', from: 1, to: 2 } as const
  expect(unpack(machine.apply(encodeEntry(entry)))).toHaveProperty('thrown')
  expect(() => machine.apply(encodeEntry({ ...entry, seed: 0 }))).toThrow('Correct it')
})

test('an entry runs only in the version for which it was written, whichever version it lands in', () => {
  const stamp = { timeMs: 0, seed: 0 }
  for (const written of versions)
    for (const landed of versions)
      for (const name of written.commands.keys()) {
        const machine = new RunningMachine(versions)
        const apply = (command: string, version: Version) => {
          const entry = entryOf(translate([], command, [1]) as TranslatedCall, version, stamp)
          return Object.keys(unpack(machine.apply(encodeEntry(entry))) as object)
        }
        apply('get', landed)
        expect(apply(name, written)).toEqual([written === landed ? 'result' : 'refused'])
      }
})

test('a new command waits for the switch if a dropped command had its name', () => {
  const without = { ...second, commands: { get: echo }, untilSwitch: {} }
  const [, ...later] = versionsOf({ ...without, ...first, version: 3, previous: without })
  expect(translate(later, 'pay', [1])).toBeUndefined()
  expect(translate(later, 'get', [1])?.name).toBe('get')
})
