import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { keyValueModel } from './key-value-model.ts'
import { checkLinearizability } from './linearizability.ts'
import { registerModel } from './register-model.ts'
import { searchOrder } from './search.ts'
import { isLinearizable, RegisterObject } from './testing/brute-force.ts'
import { plainRegister } from './testing/plain-register.ts'
import { historiesOf, registerCommands } from './testing/random-history.ts'
import { read, swap, write } from './testing/register-operations.ts'

describe('the certainty of a violation', () => {
  /**
   * Concurrent writes and failing swaps, then reads of two different values: the search must rule out every
   * order.
   */
  const history = [
    ...Array.from({ length: 10 }, (_, client) => write(client, 0, 10, `${client}`)),
    ...Array.from({ length: 4 }, (_, n) => swap(20 + n, 0, 10, ['x', 'y'], false)),
    read(30, 11, 12, '1'),
    read(31, 13, 14, '2'),
  ]
  const certaintyWithin = (maxBytes: number) => {
    const result = checkLinearizability(history, plainRegister, { maxStates: 1e6, maxBytes })
    return result.verdict === 'violated' ? result : result.verdict
  }

  it('is exact if whole configurations fit in memory', () => {
    expect(certaintyWithin(1 << 21)).toMatchObject({ certainty: { kind: 'exact' }, isFirst: true })
  })

  it('is by hash, with a probability, if only hashes fit in memory', () => {
    const states = 25_605
    expect(certaintyWithin(1 << 20)).toMatchObject({
      states,
      unplaced: history.at(-1),
      isFirst: true,
      certainty: { kind: 'by hash', oddsOfCollision: states ** 2 / 2 ** 65 },
    })
  })

  it('is absent if neither fits in memory', () => {
    expect(certaintyWithin(1 << 14)).toBe('inconclusive')
  })
})

describe('limits', () => {
  /** Many concurrent writes, and a read of a value that none of them wrote. */
  const hard = [
    ...Array.from({ length: 12 }, (_, client) => write(client, 0, 10, `${client}`)),
    ...Array.from({ length: 12 }, (_, client) => read(client, 11, 12, `${client % 2}`)),
  ]

  it('leave the verdict inconclusive, and say why', () => {
    expect(checkLinearizability(hard, plainRegister, { maxStates: 50 })).toEqual({
      verdict: 'inconclusive',
      states: 51,
      reason: 'history, with 24 operations, takes more than the 50 states allowed',
    })
    expect(checkLinearizability(hard, registerModel).verdict).toBe('violated')
  })

  it('do not hide a violation in another partition', () => {
    const easy = [
      {
        client: 0,
        call: 20,
        return: 21,
        command: { kind: 'get', key: 'b' },
        result: { kind: 'get', value: 'x' },
      },
    ] as const
    const swapOf = (client: number, expected: string | undefined, value: string) => ({
      client,
      call: 0,
      return: 10,
      command: { kind: 'compareAndSwap', key: 'a', expected, value } as const,
      result: { kind: 'compareAndSwap', swapped: true } as const,
    })
    // A swap between every pair of values. Together they lead back to the first value, but the read returns
    // another.
    const onKeyA = [
      swapOf(0, undefined, '0'),
      ...Array.from({ length: 25 }, (_, n) => [Math.floor(n / 5), n % 5] as const)
        .filter(([from, to]) => from !== to)
        .map(([from, to], n) => swapOf(n + 1, `${from}`, `${to}`)),
      {
        client: 30,
        call: 11,
        return: 12,
        command: { kind: 'get', key: 'a' } as const,
        result: { kind: 'get', value: '1' } as const,
      },
    ]
    const result = checkLinearizability([...onKeyA, ...easy], keyValueModel, { maxStates: 50 })
    expect(result).toMatchObject({ verdict: 'violated', part: 'key "b"', unplaced: easy[0] })
  })
})

describe('a violation whose start cannot be found within the limits', () => {
  /** A prefix that is linearizable but expensive to search, followed by a clearly stale read. */
  const values = Array.from({ length: 12 }, (_, n) => `${n % 6}`)
  const history = [
    ...values.map((value, client) => write(client, 0, 10, value)),
    ...values.map((value, n) => read(n, 0, 10, values[(n * 5) % 12] ?? value)),
    read(20, 11, 12, '5'),
    write(20, 13, 14, 'last'),
    read(20, 15, 16, '5'),
  ]

  it('is reported as starting there or later, without the possible states', () => {
    const result = checkLinearizability(history, registerModel, { maxStates: 3 })
    expect(result).toMatchObject({ verdict: 'violated', isFirst: false, possible: undefined })
    expect(checkLinearizability(history, registerModel)).toMatchObject({
      verdict: 'violated',
      isFirst: true,
      unplaced: history.at(-1),
    })
  })
})

describe('configurations that have the same hash', () => {
  it('may hide a linearization from a hashed search, but never from the verdict', () => {
    let hidden = 0
    fc.assert(
      fc.property(
        historiesOf(registerCommands, () => new RegisterObject()),
        (unsorted) => {
          const history = unsorted.toSorted((a, b) => a.call - b.call)
          const expected = isLinearizable(history, new RegisterObject())
          const limits = { maxStates: 1000, maxBytes: 1 << 20, hashBits: 1 }
          const specification = plainRegister.specify(history)
          const alone = searchOrder(history, specification, limits, 'hashed', 'none').next().value
          if (expected && typeof alone === 'object' && alone.kind === 'none') hidden++
          const { verdict } = checkLinearizability(history, plainRegister, limits)
          expect(verdict).toBe(expected ? 'linearizable' : 'violated')
        },
      ),
      { numRuns: 2000 },
    )
    expect(hidden).toBeGreaterThan(10)
  })
})
