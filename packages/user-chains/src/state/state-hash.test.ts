import { expect, test } from 'vitest'
import { type PersistentMap, withEntry, withoutKey } from './persistent-map.ts'
import { stateHash } from './state-hash.ts'

type State = PersistentMap<string>

const stateOf = (entries: readonly (readonly [string, string])[]) =>
  entries.reduce<State>((state, [key, json]) => withEntry(state, key, json), undefined)

const entries = Array.from({ length: 1_000 }, (_, i) => [`key${i}`, `${i}`] as const)

test('the hash is the sum of the first eight bytes of the SHA-256 of each entry', () => {
  expect(stateHash(undefined)).toBe('0000000000000000')
  const state = stateOf([
    ['alice', '100'],
    ['böb', '{"a":[1]}'],
  ])
  // Computed with Python's hashlib.
  expect(stateHash(state)).toBe('f56071caea18bd20')
})

test('the hash depends on the entries, and not on the order of the changes', () => {
  const state = stateOf(entries)
  const hash = stateHash(state)
  expect(stateHash(stateOf(entries.toReversed()))).toBe(hash)
  expect(stateHash(withoutKey(withEntry(state, 'key5a', '0'), 'key5a'))).toBe(hash)
  const swapped = withEntry(withEntry(state, 'key1', '2'), 'key2', '1')
  const others = [swapped, withoutKey(state, 'key7'), withEntry(state, 'key7', '"7"')]
  expect(new Set([hash, ...others.map((one) => stateHash(one))]).size).toBe(4)
})

test('from an earlier state, the hash reads only the entries that have changed', () => {
  let reads = 0
  const counted = () => ({ toString: () => `${reads++ && 0}` }) as unknown as string
  const state = stateOf(entries.map(([key]) => [key, counted()]))
  const base = { state, hash: stateHash(state) }
  expect(reads).toBe(entries.length)
  reads = 0
  const changed = withoutKey(withEntry(withEntry(state, 'key500', '1'), 'new', '2'), 'key7')
  const hash = stateHash(changed, base)
  expect(reads).toBe(2)
  expect(hash).toBe(stateHash(changed))
})
