import { Random } from '@quorate/primitives/random'
import type { KeyValueCommand, KeyValueResult } from '@quorate/state-machines/key-value-command'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { History, Operation } from '../history.ts'
import { keyValueModel } from './key-value-model.ts'
import { unexplainedByLog } from './log-order.ts'
import { registerModel } from './register-model.ts'
import { isLinearizable, RegisterObject } from './testing/brute-force.ts'
import { historiesOf, registerCommands } from './testing/random-history.ts'
import { simulatedHistory } from './testing/simulated-history.ts'

type KeyValueOperation = Operation<KeyValueCommand, KeyValueResult>

/** Returns the parts of a history that its log does not linearize, in any order. */
function left<Command, Result>(
  log: History<Command, Result>,
  model: Parameters<typeof unexplainedByLog<Command, Result>>[2],
  history = log,
): History<Command, Result> {
  const sorted = [...history].sort((one, other) => one.call - other.call)
  const work = unexplainedByLog(sorted, log, model)
  for (;;) {
    const { done, value } = work.next()
    if (done) return value
  }
}

const put = (
  value: string,
  call: number,
  returned: number | undefined,
  key = 'a',
): KeyValueOperation => ({
  client: call,
  call,
  return: returned,
  command: { kind: 'put', key, value },
  result: returned === undefined ? undefined : { kind: 'put' },
})

const get = (value: string | undefined, call: number, returned: number): KeyValueOperation => ({
  client: call,
  call,
  return: returned,
  command: { kind: 'get', key: 'a' },
  result: { kind: 'get', value },
})

describe('the order of a log', () => {
  test('linearizes hundreds of clients on one key', () => {
    for (const clients of [5, 300]) {
      // The operations are in the order in which they took effect.
      const log = simulatedHistory(new Random(clients), {
        operations: 5_000,
        clients,
        keys: 1,
        unknown: 0,
      })
      expect(left(log, keyValueModel)).toEqual([])
      const writes = log.filter(({ command }) => command.kind !== 'get')
      expect(left(writes, keyValueModel, log)).toEqual([])
    }
  })

  test('never accepts a non-linearizable history', () => {
    let explained = 0
    let refused = 0
    fc.assert(
      fc.property(
        historiesOf(registerCommands, () => new RegisterObject()),
        (history) => {
          // The log contains all operations here, so those without a response count as having taken effect.
          if (left(history, registerModel).length > 0) refused++
          else {
            explained++
            expect(isLinearizable(history, new RegisterObject())).toBe(true)
          }
        },
      ),
      { numRuns: 500 },
    )
    expect(Math.min(explained, refused)).toBeGreaterThan(20)
  })

  test('places a read where real time allows it, even if its value recurs', () => {
    const [one, two, again] = [put('x', 0, 10), put('y', 20, 30), put('x', 40, 50)]
    const log = [one, two, again]
    expect(left(log, keyValueModel, [...log, get('x', 41, 60)])).toEqual([])
    expect(left(log, keyValueModel, [...log, get('y', 35, 60), get('x', 61, 70)])).toEqual([])
    const backwards = [get('x', 45, 55), get('y', 56, 60)]
    expect(left(log, keyValueModel, [...log, ...backwards])).toHaveLength(5)
    expect(left(log, keyValueModel, [...log, get('x', 32, 39)])).toHaveLength(4)
  })

  test('includes pending writes that took effect', () => {
    const [lost, ran] = [put('x', 0, undefined), put('y', 1, undefined)]
    const history = [lost, ran, get('y', 5, 6)]
    expect(left([ran], keyValueModel, history)).toEqual([])
    expect(left([lost], keyValueModel, history)).toHaveLength(3)
  })

  test('leaves to the search only the keys that it does not explain', () => {
    const [one, two] = [put('x', 0, 10), put('y', 20, 30)]
    const other = put('z', 5, 15, 'b')
    expect(left([two, other, one], keyValueModel)).toEqual([one, two])
    expect(left([one, two], keyValueModel, [one, two, other])).toEqual([other])
  })
})
