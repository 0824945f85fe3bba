import { expect, test } from 'vitest'
import { deriveFrom, selectFrom } from './read-only.ts'

function stateOf(count: number) {
  const owner = { name: 'a' }
  const records = new Map(Array.from({ length: count }, (_, id) => [id, { id }]))
  return {
    owner,
    roles: new Map([[owner, 'admin']]),
    records,
    shop: { prices: Uint8Array.of(1) },
    note: 'old',
  }
}
type State = ReturnType<typeof stateOf>
const derive = (state: State, change: (state: State) => object) =>
  deriveFrom(state, change as (state: object) => object, 100)

test.each<[string, (state: State) => unknown]>([
  ['must not return an iterator', ({ records }) => records.values()],
  ['must not be async', ({ note }) => Promise.resolve(note)],
])('a reader %s', (message, select) => {
  expect(() => selectFrom(stateOf(1), select, () => {})).toThrow(message)
})

test.each<[string, (state: State) => object]>([
  ['a spread', (state) => ({ ...state, note: 'new' })],
  ['a change in place', (state) => Object.assign(state, { note: 'new' })],
  ['a new Map of old objects', (state) => ({ ...state, roles: new Map(state.roles), note: 'new' })],
])('%s derives a state that shares the rest', (_, change) => {
  const state = stateOf(1_000)
  const derived = derive(state, change) as State
  expect([derived.note, derived.roles.get(derived.owner)]).toEqual(['new', 'admin'])
  expect(derived.records).toBe(state.records)
  expect(state).toEqual(stateOf(1_000))
})

test.each<[string, (state: State) => object]>([
  ['reads too much', (state) => ({ records: [...state.records] })],
  ['changes a part', (state) => ({ ...state, owner: Object.assign(state.owner, { name: 'b' }) })],
  ['changes a typed array', (state) => ({ ...state, prices: state.shop.prices.fill(2) })],
  ['clones', (state) => structuredClone(state)],
  [
    'catches the refusal',
    (state) => {
      try {
        state.records.clear()
      } catch {}
      return state
    },
  ],
])('a function that %s derives nothing', (_, change) => {
  const state = stateOf(1_000)
  expect(derive(state, change)).toBeUndefined()
  expect(state).toEqual(stateOf(1_000))
})
