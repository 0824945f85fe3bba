import type { KeyValueCommand, KeyValueResult } from '@quorate/state-machines/key-value-command'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { History } from '../history.ts'
import { keyValueModel } from './key-value-model.ts'
import { checkLinearizability } from './linearizability.ts'
import type { SequentialModel } from './model.ts'
import { type RegisterCommand, type RegisterResult, registerModel } from './register-model.ts'
import { isLinearizable, StoreObject } from './testing/brute-force.ts'
import { plainRegister } from './testing/plain-register.ts'
import { read, write } from './testing/register-operations.ts'

type Model = SequentialModel<RegisterCommand, RegisterResult>

describe.each<[string, Model]>([
  ['a register', registerModel],
  ['a model of its own', plainRegister],
])('operations at equal times, of %s', (_, model) => {
  const check = (history: History<RegisterCommand, RegisterResult>) =>
    checkLinearizability(history, model)

  it('keep the order of their client', () => {
    const stale = [write(0, 5, 5, 'a'), read(0, 5, 6, undefined)]
    expect(check(stale)).toMatchObject({
      verdict: 'violated',
      unplaced: stale[1],
      longestOrder: [stale[0]],
      possible: { states: [model === registerModel ? 'a' : '"a"'], deadEnds: [] },
      statesInOrder: [model === registerModel ? 'a' : '"a"'],
    })
    const inOneInstant = [write(0, 5, 5, 'a'), write(0, 5, 5, 'b'), read(0, 5, 5, 'a')]
    expect(check(inOneInstant)).toMatchObject({ verdict: 'violated', unplaced: inOneInstant[2] })
    expect(check([write(0, 1, 5, 'a'), read(0, 5, 9, undefined)]).verdict).toBe('violated')
  })

  it('overlap if they belong to different clients', () => {
    expect(check([write(0, 5, 5, 'a'), read(1, 5, 6, undefined)]).verdict).toBe('linearizable')
    const both = [write(0, 1, 5, 'a'), write(1, 1, 5, 'b'), read(0, 5, 9, 'b'), read(1, 5, 9, 'b')]
    expect(check(both).verdict).toBe('linearizable')
    const crossed = [...both.slice(0, 3), read(1, 5, 9, 'a')] as const
    expect(check(crossed).verdict).toBe('violated')
  })

  it('overlap if their client has several outstanding operations', () => {
    const pipelined = [write(0, 1, 5, 'a'), read(0, 5, 6, undefined)]
    expect(check([...pipelined, read(0, 2, 4, undefined)]).verdict).toBe('linearizable')
    expect(check([...pipelined, read(1, 2, 4, undefined)]).verdict).toBe('violated')
  })

  it('keep their order after a pending one', () => {
    const history = [write(0, 1, 5, 'a'), write(0, 5, undefined, 'b'), read(0, 5, 6, undefined)]
    expect(check(history).verdict).toBe('violated')
    expect(check([...history.slice(0, 2), read(0, 5, 6, 'b')]).verdict).toBe('linearizable')
  })
})

describe('operations on several keys', () => {
  const on = (key: string, operation: ReturnType<typeof read> | ReturnType<typeof write>) => ({
    ...operation,
    command: { ...operation.command, key },
  })
  /** Two clients that write a key each and then read the other's, all in one instant. */
  const crossed = (found: string | undefined) => [
    on('x', write(0, 5, 5, 'a')),
    on('y', write(1, 5, 5, 'b')),
    on('y', read(0, 5, 5, undefined)),
    on('x', read(1, 5, 5, found)),
  ]

  it('keep the order of each client across keys', () => {
    const result = checkLinearizability(crossed(undefined), registerModel)
    expect(result).toMatchObject({ verdict: 'violated', part: 'key "x" and key "y"' })
    expect(checkLinearizability(crossed('a'), registerModel)).toMatchObject({
      verdict: 'linearizable',
      orders: [
        { order: [{ client: 0 }, { client: 1 }] },
        { order: [{ client: 0 }, { client: 1 }] },
      ],
    })
  })

  it('get the same verdict as from brute force', () => {
    const key = fc.constantFrom('x', 'y')
    const found = fc.constantFrom(undefined, undefined, '1')
    const put = (client: number) =>
      fc.record({ client: fc.constant(client), key, written: fc.constant('1') })
    const get = (client: number) => fc.record({ client: fc.constant(client), key, found })
    const more = fc.array(fc.oneof(put(0), get(1), put(2), get(2)), { maxLength: 2 })
    const plans = fc
      .tuple(put(0), put(1), get(0), get(1), more)
      .map(([one, other, mine, yours, rest]) => [one, other, mine, yours, ...rest])
    const counts = { linearizable: 0, violated: 0, inconclusive: 0, together: 0 }
    fc.assert(
      fc.property(plans, (operations) => {
        const history = operations.map(({ client, key, ...plan }) => {
          const times = { client, call: 0, return: 0 }
          return 'written' in plan
            ? {
                ...times,
                command: { kind: 'put', key, value: plan.written },
                result: { kind: 'put' },
              }
            : {
                ...times,
                command: { kind: 'get', key },
                result: { kind: 'get', value: plan.found },
              }
        }) as History<KeyValueCommand, KeyValueResult>
        const result = checkLinearizability(history, keyValueModel)
        const expected = isLinearizable(history, new StoreObject()) ? 'linearizable' : 'violated'
        expect(result.verdict).toBe(expected)
        counts[result.verdict]++
        if (result.verdict === 'violated' && result.part.includes(' and ')) counts.together++
      }),
      { numRuns: 4000 },
    )
    expect(Math.min(counts.linearizable, counts.violated)).toBeGreaterThan(200)
    expect(counts.together).toBeGreaterThan(5)
  })
})
