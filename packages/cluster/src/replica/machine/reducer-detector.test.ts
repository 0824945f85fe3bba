import { expect, test } from 'vitest'
import type { AnyMachine } from '../machine.ts'
import { encodeEntry, unpack } from './formats.ts'
import { RunningMachine } from './running-machine.ts'
import { versionsOf } from './versions.ts'

type Till = { euros: number; cars: string[] }
type Command = AnyMachine['commands'][string]
const till: Till = { euros: 0, cars: [] }
const enter = (state: Till) => void state.cars.push('A')

function warningsAfter(state: object, command: Command, names: readonly string[]): string[] {
  const machine = new RunningMachine(versionsOf({ state, commands: { command, enter } }))
  for (const [index, name] of names.entries())
    machine.apply(encodeEntry({ name, arguments: [index + 1] }))
  return machine.reducers.warnings
}

test.each<[string, object, Command]>([
  ['a spread', till, (state, euros) => ({ ...state, euros: state.euros + euros })],
  ['a literal', till, ({ euros, cars }, more) => ({ euros: euros + more, cars })],
  ['a clone', till, (state, euros) => Object.assign(structuredClone(state), { euros })],
  ['some calls', till, (state, euros) => (euros < 3 ? state : { ...state, euros })],
  ['a dictionary', {}, (state, key) => ({ ...state, [key]: true })],
  ['an array', [], (state, item) => [...state, item]],
  ['a Map', new Map(), (state, key) => new Map(state).set(key, true)],
])('a reducer is named once: %s', (_, state, command) => {
  expect(warningsAfter(state, command, Array(5).fill('command'))).toEqual([
    expect.stringContaining("'command' has returned a changed copy of the state"),
  ])
})

test('a reducer is named after another command has changed the state', () => {
  const reducer = (state: Till, euros: number) => ({ ...state, euros })
  expect(warningsAfter(till, reducer, ['enter', 'command'])).toHaveLength(1)
})

test('the search for reducers does not change a result', () => {
  const command: Command = (state, item) => [...state, Object.assign(item, { id: item.id + 1 })]
  const machine = new RunningMachine(versionsOf({ state: [], commands: { command } }))
  const outcome = machine.apply(encodeEntry({ name: 'command', arguments: [{ id: 1 }] }))
  expect(unpack(outcome)).toEqual({ result: [{ id: 2 }] })
})

test.each<[string, Command]>([
  ['the state', (state) => state],
  ['a copy', (state) => ({ ...state })],
  ['a deep copy', (state) => structuredClone(state)],
  ['a copy with a further field', (state) => ({ ...state, isOpen: true })],
  ['a summary', (state) => ({ ...state, cars: state.cars.length })],
  ['a selection', ({ euros, cars }) => ({ euros, cars: cars.slice(0, 0) })],
  ['a copy of the state that it has changed', (state) => ({ euros: state.euros++, ...state })],
  ['the state as it was before', (state) => [structuredClone(state), state.cars.push('B')][0]],
])('a command may return %s', (_, command) => {
  expect(warningsAfter(till, command, ['command', 'enter', 'command'])).toEqual([])
})
