import { withoutPauses } from '@quorate/core/machines'
import { expect, test } from 'vitest'
import type { AnyMachine } from '../machine.ts'
import { CommandContext } from './current-command.ts'
import { encodeEntry } from './formats.ts'
import { tryingMigration } from './migration-trial.ts'
import { RunningMachine } from './running-machine.ts'
import { type Version, versionsOf } from './versions.ts'

type Migrate = NonNullable<AnyMachine['migrate']>
type Car = Record<string, number>

const previous: AnyMachine = {
  state: { euros: 3, price: '2 EUR', cars: [{ plate: 'A', sinceMs: 5 }] },
  commands: { fine: (state) => (state.fines = (state.fines ?? 0) + 1) },
}
const versionsWith = (migrate: Migrate, state: object = { cents: 0 }) =>
  versionsOf({ version: 2, previous, migrate, state, commands: {} })

function trial(migrate: Migrate, state = previous.state, initial?: object): object {
  const [from, to] = versionsWith(migrate, initial) as [Version, Version]
  const newContext = () => new CommandContext({}, 0)
  return withoutPauses(tryingMigration({ state, from, to, newContext }))
}

const misspelt: Migrate = ({ euro }) => ({ cents: 100 * euro })
const withCars =
  (convert: (car: Car) => unknown): Migrate =>
  (old) => ({ cents: 0, cars: old.cars.map(convert) })

test.each<[string, Migrate, string]>([
  [
    'a misspelt field',
    misspelt,
    "'euro', which the state of version 1 does not have (Did you mean euros?), and so puts NaN",
  ],
  ['a field that is copied', (old) => ({ cents: old.amount }), "'amount'"],
  ['a number in a record', withCars((car) => (car.since as number) / 1_000), "'since'"],
  ['a date in a record', withCars((car) => new Date(car.since as number)), "'since'"],
  ['a text in a record', withCars((car) => ({ id: car.palte })), 'and so puts undefined'],
  ['a change in place', (old) => Object.assign(old, { cents: 100 * old.euro }), "'euro'"],
  ['a text that is not a number', (old) => ({ cents: 100 * old.price }), "has NaN in 'cents'"],
])('a trial fails for %s', (_, migrate, message) => {
  expect(() => trial(migrate)).toThrow(message)
})

test('a NaN that the state holds on purpose does not hide a misspelt field', () => {
  const migrate: Migrate = ({ euro, mean }) => ({ cents: 100 * euro, mean })
  expect(() => trial(migrate, { euros: 3, mean: Number.NaN })).toThrow("'euro'")
})

test.each<[string, Migrate, object?, object?]>([
  ['a NaN that it writes', () => ({ cents: Number.NaN })],
  ['a NaN that it moves', ({ euros }) => ({ cents: 100 * euros }), { euros: Number.NaN }],
  [
    'a NaN that the initial state has',
    ({ euros }) => ({ mean: euros / euros }),
    { euros: 0 },
    { mean: Number.NaN },
  ],
  ['a NaN beside a default', (old) => ({ cents: old.tips ?? 0, mean: Number(old.price) })],
  ['an optional field', ({ fines }) => ({ cents: fines })],
  ['an optional property that no record has', withCars(({ plates }) => ({ plates }))],
  [
    'an optional property that some records have',
    withCars((car) => Number(car.fee)),
    { cars: [{}, { fee: 1 }] },
  ],
])('a trial passes with %s', (_, migrate, state, initial) => {
  expect(() => trial(migrate, state, initial)).not.toThrow()
})

test('a switch that is in the log is replayed as it was, although its trial would fail', () => {
  const machine = new RunningMachine(versionsWith(misspelt))
  machine.apply(encodeEntry({ name: 'fine', arguments: [] }))
  machine.apply(encodeEntry({ kind: 'migrate', from: 1, to: 2, seed: 0 }))
  expect(machine.state).toEqual({ cents: Number.NaN })
})
