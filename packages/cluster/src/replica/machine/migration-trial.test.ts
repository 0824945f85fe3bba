import { format, inspect } from 'node:util'
import { withoutPauses } from '@quorate/state-machines/pieces'
import { describe, expect, test } from 'vitest'
import type { AnyMachine } from '../machine.ts'
import { CommandContext } from './current-command.ts'
import { encodeEntry } from './formats.ts'
import { tryingMigration } from './migration-trial.ts'
import { RunningMachine } from './running-machine.ts'
import { type Version, versionsOf } from './versions.ts'

type Migrate = NonNullable<AnyMachine['migrate']>
type Car = Record<string, number>

const till = { euros: 3, price: '2 EUR', tips: [1] }
const initial = { euros: 3, owner: 'ann', winner: undefined, till, cars: [] }
const previous: AnyMachine = { state: initial, commands: { fine: (state) => (state.fines = 1) } }
/** Commands have deleted `owner` and `winner`. */
const current = { euros: 3, till, cars: [{ plate: 'A', line1: 'B', sinceMs: 5 }] }

function trial(migrate: Migrate, state: object = current, first: object = initial): object {
  const [from, to] = versionsOf({
    version: 2,
    previous: { ...previous, state: first },
    migrate: (old) => ({ cents: 0, ...migrate(old) }),
    state: { cents: 0 },
    commands: {},
  }) as [Version, Version]
  const newContext = () => new CommandContext({}, 0)
  return withoutPauses(tryingMigration({ state, from, to, newContext }))
}

const misspelt: Migrate = ({ euro }) => ({ cents: 100 * euro })
const withCars =
  (convert: (car: Car) => unknown): Migrate =>
  (old) => ({ cars: old.cars.map(convert) })
const withTill =
  (convert: Migrate): Migrate =>
  (old) =>
    convert(old.till)

test('the refusal names the property, the similar name and the test', () => {
  expect(() => trial((old) => ({ cars: new Map(old.carz) }))).toThrow(
    "migrate reads the property 'carz' (Did you mean cars?), which the state of version 1 does not have. An optional property needs an 'in' test before it is read, as in: 'carz' in object",
  )
})

test.each<[string, Migrate, string]>([
  ['destructuring', misspelt, "'euro'"],
  ['a default', (old) => ({ cents: old.fines ?? 0 }), "'fines'"],
  ['two names', (old) => ({ cents: old.amount * old.rate }), "'amount', 'rate'"],
  ['a name from another object', (old) => ({ since: old.sinceMs }), 'in that place'],
  ['a name that is also data', (old) => ({ a: old.A }), "'A'"],
  ['a read that causes a TypeError', (old) => ({ cars: old.carz.slice() }), "'carz'"],
  ['a change in place', (old) => Object.assign(old, { cents: old.euro }), "'euro'"],
])('a trial fails for an absent top-level property: %s', (_, migrate, message) => {
  expect(() => trial(migrate)).toThrow(message)
})

test.each<[string, Migrate]>([
  ['an in test', (old) => ({ cents: 'fines' in old ? old.fines : 0 })],
  ['Object.hasOwn', (old) => ({ cents: Object.hasOwn(old, 'fines') ? old.fines : 0 })],
  ['a field that was deleted', ({ owner, winner }) => ({ owner, winner })],
  ['the state itself', (old) => ({ old })],
  ['a rest', ({ euros, ...rest }) => ({ ...rest, cents: euros })],
  ['structuredClone', (old) => structuredClone(old)],
  ['JSON', (old) => JSON.parse(JSON.stringify(old))],
  ['Object.entries', (old) => Object.fromEntries(Object.entries(old))],
  ['logging', (old) => ({ text: `${old} ${inspect(old)} ${format('%s %o %j', old, old, old)}` })],
  ['a test for a list', (old) => ({ isList: typeof old.length === 'number' })],
])('a trial passes with %s', (_, migrate) => {
  expect(trial(migrate)).toHaveProperty('cents')
})

describe('a state that is not a record', () => {
  const users = { ann: { friend: 'bob', seen: { cy: 1 } }, dee: { seen: {} } }
  const lookUp: Migrate = (old) => ({
    found: Object.keys(old).map((id) => [
      old[old[id].friend],
      old[`${id}:settings`],
      old[7],
      Object.keys(old[id].seen).map((other) => other in old && old[other]),
    ]),
  })

  test.each<[string, Migrate, object, object]>([
    ['ids from a dictionary', lookUp, users, {}],
    ['ids from a dictionary with initial entries', lookUp, users, { dee: users.dee }],
    ['indexes', (old) => ({ ends: [old[0], old[old.length - 1]], all: old.concat(old) }), [], []],
    ['the methods of a Map', (old) => ({ a: old.get('a'), all: [...old] }), new Map(), new Map()],
  ])('passes with %s', (_, migrate, state, first) => {
    expect(trial(migrate, state, first)).toHaveProperty('cents')
  })

  test.each([[{}], [Object.create(null)], [[]], [new Map([['cars', 1]])]])(
    'fails for a name in the code: %o',
    (state) => {
      expect(() => trial(({ cars }) => ({ cars }), state, state)).toThrow("'cars'")
    },
  )
})

test.each<[string, Migrate, string]>([
  ['arithmetic', withTill(misspelt), 'and so puts NaN'],
  ['two names', withTill((old) => ({ cents: old.amount * old.rate })), "'amount', 'rate'"],
  ['a name from another object', withTill((old) => ({ cents: 100 * old.sinceMs })), 'that place'],
  ['a property of an array', (old) => ({ cents: 100 * old.cars.size }), "'size'"],
  ['a text that is parsed', withTill((old) => ({ cents: Number.parseFloat(old.cost) })), "'cost'"],
  ['a divisor of 0', withTill((old) => ({ cents: (old.euros - 3) / old.cuont })), "'cuont'"],
  [
    'a name beside NaN as a default',
    withTill((old) => ({ cents: old.amount * old.rate, fee: 1 * (old.fee ?? Number.NaN) })),
    "properties 'amount', 'rate', which",
  ],
  ['a date in a record', withCars((car) => new Date(car.since as number)), "'since'"],
  ['a field that is undefined', (old) => ({ cents: old.till.amount }), "'cents' undefined"],
  ['a value that is dropped', withCars((car) => ({ plate: car.plat })), "and drops 'plate'"],
  ['a list that is dropped', (old) => ({ tips: new Set(old.till.tipz) }), "and drops 'tips'"],
])('a trial fails for an absent nested property: %s', (_, migrate, message) => {
  expect(() => trial(migrate)).toThrow(message)
})

test('a trial fails for a misspelt property whose name other records keep', () => {
  const state = { users: [{ name: 'ann' }], teams: [{ name: 'red' }] }
  const migrate: Migrate = (old) => ({
    ...old,
    users: old.users.map((user: Car) => ({ name: user.nmae })),
  })
  expect(() => trial(migrate, state)).toThrow("and drops 'name'")
})

test.each([
  ['is sealed', Object.seal({ lot: { cars: [1] } }), { lot: {} }],
  ['is frozen', Object.freeze({ lot: { cars: [1] } }), { lot: {} }],
  ['has gained a field', { lot: { cars: [1] }, fines: 1 }, { lot: {} }],
  ['began empty', { lot: { cars: [1] } }, {}],
])('a trial fails for an absent top-level property of a state that %s', (_, state, first) => {
  expect(() => trial((old) => ({ cars: new Set(old.cars) }), state, first)).toThrow("'cars'")
})

test('a NaN that the state holds on purpose does not hide a misspelt property', () => {
  const migrate = withTill(({ amount, mean }) => ({ cents: 100 * amount, mean }))
  expect(() => trial(migrate, { till: { mean: Number.NaN } })).toThrow("'amount'")
})

test.each<[string, Migrate, object?]>([
  ['a NaN that it writes', () => ({ cents: Number.NaN })],
  ['a NaN that it moves', ({ euros }) => ({ cents: 100 * euros }), { euros: Number.NaN }],
  ['the mean of no values', ({ euros }) => ({ cents: (euros - 3) / (euros - 3) })],
  ['a NaN beside a default', withTill((old) => ({ cents: old.fee ?? 0, mean: Number(old.price) }))],
  ['NaN as a default', withTill((old) => ({ cents: 100 * (old.fee ?? Number.NaN) }))],
  ['NaN as the default of a parameter', withCars(({ fee = Number.NaN }) => fee)],
  ['NaN after a test', withTill(({ fee }) => ({ cents: fee ? Number(fee) : Number.NaN }))],
  [
    'an old NaN that an optional property would replace',
    withTill((old) => ({ mean: old.override ?? old.mean })),
    { till: { mean: Number.NaN } },
  ],
  [
    'an old NaN in a record that an optional property would drop',
    (old) => ({ cars: old.cars.filter((car: Car) => !car.isGone) }),
    { cars: [{ fee: Number.NaN }] },
  ],
  ['a deleted field behind an optional property', (old) => ({ cents: old.till.fee ?? old.owner })],
  ['an optional property that no record has', withCars(({ colour }) => ({ colour }))],
  ['a similar name that it reads', withCars((car) => [car.line1 === 0, car.line2])],
  ['a similar name that it keeps', withCars((car) => Object.assign(car, { extra: car.line2 }))],
  [
    'an id that is similar to a key',
    ({ scores, best }) => ({ score: scores[best] }),
    { scores: { user1: 1 }, best: 'user2' },
  ],
  [
    'an optional property that some records have',
    withCars((car) => Number(car.fee)),
    { cars: [{}, { fee: 1 }] },
  ],
])('a trial loses nothing with %s', (_, migrate, state) => {
  expect(trial(migrate, state)).toHaveProperty('cents')
})

test('a switch that is in the log is replayed as it was, although its trial would fail', () => {
  const machine = new RunningMachine(
    versionsOf({ version: 2, previous, migrate: misspelt, state: { cents: 0 }, commands: {} }),
  )
  machine.apply(encodeEntry({ name: 'fine', arguments: [] }))
  machine.apply(encodeEntry({ kind: 'migrate', from: 1, to: 2, seed: 0 }))
  expect(machine.state).toEqual({ cents: Number.NaN })
})
