import { expect, test } from 'vitest'
import type { InitialFields } from '../storage/backup-file.ts'
import { checkStore } from './check-store.ts'
import type { AnyMachine } from './machine.ts'
import { MachineStore } from './machine-store.ts'

type Command = AnyMachine['commands'][string]

function check(
  state: object,
  initial: object,
  command: Command,
  records: InitialFields[] = [],
): string[] {
  const store = new MachineStore<object>({ state: initial, commands: { command } })
  store.machine.adopt({ version: 1, state }, 1)
  return checkStore(store, records)
}

const pay: Command = (state) => (state.euros += 1)

test('the state of another machine is refused', () => {
  expect(() => check({ books: [] }, { euros: 0 }, pay, [{ 1: ['books'] }])).toThrow(
    "its state has 'books', but version 1 of this machine has 'euros'",
  )
})

test.each<[string, InitialFields[]]>([
  ['this machine has written it', [{ 1: ['euros'] }]],
  ['one directory says that this machine has written it', [{ 1: ['books'] }, { 1: ['euros'] }]],
  ['an earlier release has written it', []],
  ['its machine began without fields', [{ 1: [] }]],
  ['only another version is recorded', [{ 2: ['books'] }]],
])('a state without its initial fields only causes a warning if %s', (_, records) => {
  expect(check({ pounds: 0 }, { euros: 0 }, pay, records)).toEqual([
    expect.stringContaining("lacks 'euros'"),
  ])
})

test.each<[string, object, object, Command, string]>([
  ['a field was added', { cars: [] }, { cars: [], euros: 0 }, pay, "the state lacks 'euros'"],
  ['a field has another type', { cars: [] }, { cars: new Map() }, pay, 'state.cars is an array'],
  ['a field is NaN', { euros: Number.NaN }, { euros: 0 }, pay, 'state.euros is NaN'],
])('there is a warning if %s', (_, state, initial, command, message) => {
  expect(check(state, initial, command)).toEqual([expect.stringContaining(message)])
})

test.each<[string, object, object, Command]>([
  ['a field with a default', { old: 1 }, { fines: 0 }, (state) => (state.fines ??= 0)],
  ['a field that is deleted', {}, { owner: 'ann' }, (state) => delete state.owner],
  ['a field that a command adds', { euros: 1, fines: 1 }, { euros: 0 }, pay],
  ['a dictionary', { bob: 1 }, { ann: 1 }, (state, key) => key !== 'ann' && delete state[key]],
  ['NaN in the initial state', { means: [1, Number.NaN] }, { means: [Number.NaN] }, pay],
  ['NaN in a command', { mean: Number.NaN }, { mean: 0 }, (state) => (state.mean = Number.NaN)],
  ['a field that starts as null', { winner: [] }, { winner: null }, pay],
])('there is no warning for %s', (_, state, initial, command) => {
  expect(check(state, initial, command)).toEqual([])
})
