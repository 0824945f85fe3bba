import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { History } from '../history.ts'
import { type KeyValueAction, type KeyValueOutcome, keyValueModel } from './key-value-model.ts'
import { AppendObject, isLinearizable } from './testing/brute-force.ts'
import { historiesOf } from './testing/random-history.ts'

type StoreHistory = History<KeyValueAction, KeyValueOutcome>

const decided = (history: StoreHistory) => keyValueModel.specify(history).decide(history)

/** Builds a sequential history from operations such as `put a`. The n-th one returns at time 10 n. */
function inTurn(text: string): StoreHistory {
  return text.split(', ').map((words, client) => {
    const [kind, value] = words.split(' ') as ['get' | 'put' | 'append', string]
    const times = { call: 10 * client + 1, return: 10 * client + 10 }
    return { client, ...times, command: { kind, key: 'k', value }, result: { kind, value } }
  })
}

test.for([
  ['a lost append', 'append a, append b, append c, get ac'],
  ['a lost write', 'put a, append b, put c, get ab'],
  ['reads that disagree on the order', 'append a, append b, get ab, get ba'],
] as const)('finds %s without a search', ([, text]) => {
  expect(decided(inTurn(text))).toEqual({ contradictedBy: 40 })
})

test('an append that a write has replaced is not lost', () => {
  expect(decided(inTurn('put a, append b, put a, get a'))).toBeUndefined()
})

test('brute force finds no linearization either, even if values repeat or share prefixes', () => {
  const value = fc.constantFrom('', 'a', 'b', 'ab', 'c', 'd')
  const commands: fc.Arbitrary<KeyValueAction> = fc.record({
    kind: fc.constantFrom('get', 'get', 'append', 'append', 'put', 'delete', 'compareAndSwap'),
    key: fc.constant('k'),
    expected: value,
    value,
  })
  const create = () => new AppendObject(undefined)
  const contradicted = fc
    .sample(historiesOf(commands, create), 3000)
    .map((history) => history.toSorted((a, b) => a.call - b.call))
    .filter((history) => history.some(({ command }) => command.kind === 'append'))
    .filter((history) => decided(history) !== undefined)
  expect(contradicted.length).toBeGreaterThan(30)
  expect(contradicted.filter((history) => isLinearizable(history, create()))).toEqual([])
})
