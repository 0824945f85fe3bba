import { withoutPauses } from '@quorate/core/machines/pieces'
import { expect, test } from 'vitest'
import type { AnyMachine } from '../machine.ts'
import { CommandContext } from './current-command.ts'
import { encodeEntry } from './formats.ts'
import { findingWarning, tryingMigration } from './migration-trial.ts'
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

/** Returns the trial's warning. */
function trial(migrate: Migrate, state = previous.state, initial?: object): string | undefined {
  const [from, to] = versionsWith(migrate, initial) as [Version, Version]
  const newContext = () => new CommandContext({}, 0)
  const tried = { state, from, to, newContext }
  return withoutPauses(findingWarning(tried, withoutPauses(tryingMigration(tried))))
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
  ['two misspelt fields', (old) => ({ cents: old.euro * old.rate }), "'euro', 'rate'"],
  ['a name from another object', (old) => ({ cents: 100 * old.sinceMs }), 'in that place'],
  ['a property of an array', (old) => ({ cents: 100 * old.cars.size }), "'size'"],
  ['a text that is parsed', (old) => ({ cents: Number.parseFloat(old.prise) }), "'prise'"],
  ['a misspelt field beside NaN', (old) => ({ cents: 100 * old.euro, mean: Number.NaN }), "'euro'"],
  ['a misspelt divisor of 0', (old) => ({ cents: (old.euros - 3) / old.cuont }), "'cuont'"],
  [
    'a misspelt field beside NaN as a default',
    (old) => ({ cents: old.euro * old.rate, fee: 1 * (old.fee ?? Number.NaN) }),
    "properties 'euro', 'rate', which",
  ],
  ['a number in a record', withCars((car) => (car.since as number) / 1_000), "'since'"],
  ['a date in a record', withCars((car) => new Date(car.since as number)), "'since'"],
  ['a change in place', (old) => Object.assign(old, { cents: 100 * old.euro }), "'euro'"],
])('a trial fails for %s', (_, migrate, message) => {
  expect(() => trial(migrate)).toThrow(message)
})

test.each<[string, Migrate, string]>([
  ['a field that is undefined', (old) => ({ cents: old.amount }), "'amount'"],
  [
    'an optional property with a new name',
    withCars((car) => ({ rear: car.plate2 })),
    'puts undefined',
  ],
  [
    'the mean of no values',
    ({ euros }) => ({ cents: (euros - 3) / (euros - 3) }),
    "has NaN in 'cents'",
  ],
])('a trial only warns of %s', (_, migrate, message) => {
  expect(trial(migrate)).toContain(message)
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
  ['NaN as a default', (old) => ({ cents: 100 * (old.fee ?? Number.NaN) })],
  ['NaN as a default in a function that it calls', withCars((car) => car.fee ?? Number.NaN)],
  ['NaN as the default of a parameter', ({ fee = Number.NaN }) => ({ cents: 100 * fee })],
  [
    'NaN after a strict test',
    (old) => ({ cents: old.fee === undefined ? Number.NaN : 100 * old.fee }),
  ],
  ['NaN as the default of a renamed field', ({ fee: f = Number.NaN }) => ({ cents: 100 * f })],
  ['NaN after a test', ({ fee }) => ({ cents: fee ? Number.parseFloat(fee) : Number.NaN })],
  [
    'an old NaN that an optional property would replace',
    (old) => ({ cents: 0, mean: old.override ?? old.mean }),
    { mean: Number.NaN },
  ],
  [
    'an old NaN in a record that an optional property would drop',
    (old) => ({ cents: 0, cars: old.cars.filter((car: Car) => !car.isGone) }),
    { cars: [{ fee: Number.NaN }] },
  ],
  ['an optional field', ({ fines }) => ({ cents: fines })],
  ['an optional property that no record has', withCars(({ plates }) => ({ plates }))],
  [
    'an optional property that some records have',
    withCars((car) => Number(car.fee)),
    { cars: [{}, { fee: 1 }] },
  ],
])('a trial passes with %s', (_, migrate, state, initial) => {
  expect(trial(migrate, state, initial)).toBeUndefined()
})

test('a switch that is in the log is replayed as it was, although its trial would fail', () => {
  const machine = new RunningMachine(versionsWith(misspelt))
  machine.apply(encodeEntry({ name: 'fine', arguments: [] }))
  machine.apply(encodeEntry({ kind: 'migrate', from: 1, to: 2, seed: 0 }))
  expect(machine.state).toEqual({ cents: Number.NaN })
})
