import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { History } from '../history.ts'
import { checkLinearizability } from './linearizability.ts'
import { plainText } from './plain-data.ts'
import { type ModelDefinition, ModelError, sequentialModel } from './sequential-model.ts'

type Command = { readonly f: string; readonly value?: number; readonly key?: string }

/** Builds a sequential history of one client. */
function history(...operations: [Command, unknown][]): History<Command, unknown> {
  return operations.map(([command, result], index) => ({
    client: 0,
    call: 2 * index,
    return: 2 * index + 1,
    command,
    result,
  }))
}

/** The error that a check throws for a model with this step; '' if there is none. */
function errorOf<State>(
  initial: State,
  step: ModelDefinition<State, Command, unknown>['step'],
  more: Partial<ModelDefinition<State, Command, unknown>> = {},
): string {
  const model = sequentialModel({ initial, step, ...more })
  try {
    checkLinearizability(
      history([{ f: 'add', value: 1 }, 'ok'], [{ f: 'add', value: 2 }, 'ok']),
      model,
    )
    return ''
  } catch (error) {
    expect(error).toBeInstanceOf(ModelError)
    return (error as Error).message
  }
}

describe('a lock that only its holder may release', () => {
  const calls = (...clients: number[]): History<Command, unknown> =>
    clients.map((client, index) => ({
      client,
      call: 2 * index,
      return: 2 * index + 1,
      command: { f: index % 2 === 0 ? 'acquire' : 'release' },
      result: null,
    }))
  const definition: ModelDefinition<unknown, Command, unknown> = {
    initial: null,
    step(holder, { f }, _, impossible, process) {
      if (f === 'acquire') return holder === null ? process : impossible
      return holder === process ? null : impossible
    },
  }

  it('is a model whose step receives the process', () => {
    const lock = sequentialModel(definition)
    expect(checkLinearizability(calls(1, 1, 2, 2), lock).verdict).toBe('linearizable')
    expect(checkLinearizability(calls(1, 1, 2, 1), lock).verdict).toBe('violated')
    const named = sequentialModel(definition, (client) => `worker ${client}`)
    expect(checkLinearizability(calls(1, 2), named)).toMatchObject({
      statesInOrder: ['"worker 1"'],
    })
  })

  it('distinguishes clients that do the same thing concurrently', () => {
    const lock = sequentialModel(definition)
    const [first, ...rest] = calls(1, 2)
    const other = { ...first, client: 2, return: 9 } as (typeof rest)[number]
    const atOnce = [{ ...first, return: 9 } as (typeof rest)[number], other]
    const release = { ...rest[0], call: 10, return: 11 } as (typeof rest)[number]
    const open = atOnce.map((one) => ({ ...one, return: undefined, result: undefined }))
    for (const client of [1, 2]) {
      const history = [...open, { ...release, client }]
      expect(checkLinearizability(history, lock).verdict).toBe('linearizable')
    }
    expect(checkLinearizability([...open, { ...release, client: 3 }], lock).verdict).toBe(
      'violated',
    )
  })

  it('does not pass the process to a step with at most four parameters', () => {
    const given: number[] = []
    const step: ModelDefinition<number, Command, unknown>['step'] = (...all) => {
      given.push(all.length)
      return all[0]
    }
    checkLinearizability(calls(1), sequentialModel({ initial: 0, step }))
    expect(new Set(given)).toEqual(new Set([4]))
  })
})

describe('a custom model', () => {
  const counter = sequentialModel<number, Command, unknown>({
    initial: 0,
    step: (state, { f, value = 0 }, result, impossible) => {
      if (f === 'add') return state + value
      return result === undefined || result === state ? state : impossible
    },
    partition: ({ key }) => key ?? null,
    describe: (state) => `the count ${state}`,
  })

  it('defines what is linearizable, and locates the first violation', () => {
    const right = history([{ f: 'add', value: 2 }, 'ok'], [{ f: 'get' }, 2])
    expect(checkLinearizability(right, counter)).toMatchObject({
      verdict: 'linearizable',
      orders: [{ name: 'part null', order: right }],
    })
    const wrong = history([{ f: 'add', value: 2 }, 'ok'], [{ f: 'get' }, 3])
    expect(checkLinearizability(wrong, counter)).toMatchObject({
      verdict: 'violated',
      part: 'part null',
      unplaced: wrong[1],
      possible: { states: ['the count 2'], deadEnds: [] },
      certainty: { kind: 'exact' },
    })
  })

  it('has partitions, each starting in the initial state', () => {
    const parts = history(
      [{ f: 'add', value: 2, key: 'a' }, 'ok'],
      [{ f: 'get', key: 'a' }, 2],
      [{ f: 'get', key: 'b' }, 0],
    )
    expect(checkLinearizability(parts, counter)).toMatchObject({
      verdict: 'linearizable',
      orders: [{ name: 'part "a"' }, { name: 'part "b"' }],
    })
  })

  it('treats states with the same fields as equal, in any field order', () => {
    const pair = sequentialModel<Record<string, number>, Command, unknown>({
      initial: {},
      step: (state, { f, value = 0 }) => ({ ...state, [f]: value }),
    })
    // All operations are concurrent: each of the 2^8 subsets leads to one state, in any order.
    const operations = Array.from({ length: 8 }, (_, n) => ({
      client: n,
      call: 0,
      return: 1,
      command: { f: `field${n}`, value: n },
      result: 'ok',
    }))
    const specification = pair.specify(operations)
    const states = [specification.initial]
    for (const state of states) {
      for (let operation = 0; operation < 8; operation++) {
        const next = specification.step(state, operation)
        if (!states.includes(next)) states.push(next)
      }
    }
    expect(states).toHaveLength(256)
  })
})

describe('an operation that is legal, but makes another illegal', () => {
  it('is distinguished from one that is never legal', () => {
    const lock = sequentialModel<string | null, { f: string; value: string }, unknown>({
      initial: null,
      step: (holder, { value }, _, impossible) => (holder === null ? value : impossible),
    })
    const acquire = (client: number, value: string, call: number, end: number) => ({
      client,
      call,
      return: end,
      command: { f: 'acquire', value },
      result: 'ok',
    })
    const overlapping = [acquire(0, 'a', 1, 4), acquire(1, 'b', 2, 6)]
    expect(checkLinearizability(overlapping, lock)).toMatchObject({
      unplaced: overlapping[1],
      possible: { states: ['null', '"a"'], deadEnds: ['null'] },
    })
    const later = [acquire(0, 'a', 1, 4), acquire(1, 'b', 5, 6)]
    expect(checkLinearizability(later, lock)).toMatchObject({
      possible: { states: ['"a"'], deadEnds: [] },
    })
  })
})

describe('rejects a model', () => {
  it('whose step changes the state that it is given', () => {
    const push = (state: number[], { value = 0 }: Command) => {
      state.push(value)
      return state
    }
    expect(errorOf([] as number[], push)).toBe(
      'step with {"f":"add","value":1} changes the state that it is given: it must return a new one',
    )
    const deep = (state: { inner: { count: number } }) => {
      state.inner.count++
      return { inner: { count: 0 } }
    }
    expect(errorOf({ inner: { count: 0 } }, deep)).toContain('changes the state')
  })

  it('whose step changes the command', () => {
    const step = (state: number, command: Command) => {
      ;(command as { value: number }).value = 5
      return state
    }
    expect(errorOf(0, step)).toContain('step with {"f":"add","value":1} throws TypeError')
  })

  it('that is not deterministic', () => {
    let calls = 0
    expect(errorOf(0, () => calls++)).toBe(
      'step with {"f":"add","value":1} is not deterministic: the same state, command and result lead to 0, and then to 1',
    )
  })

  it('whose states hold data that a comparison would ignore', () => {
    const count = 1
    class Counter {
      readonly #count = count
      next() {
        return this.#count
      }
    }
    const cyclic: { self?: unknown } = {}
    cyclic.self = cyclic
    const states: [unknown, string][] = [
      [new Map(), 'initial is a Map: its contents would be ignored when states are compared'],
      [{ seen: new Set([1]) }, 'initial.seen is a Set'],
      [{ counter: new Counter() }, 'initial.counter is a Counter'],
      [[{ at: new Date(0) }], 'initial[0].at is a Date'],
      [{ next: () => 1 }, 'initial.next is a function, which cannot be compared by value'],
      [{ [Symbol('hidden')]: 1 }, 'initial has a field named by a symbol'],
      [Object.defineProperty({}, 'hidden', { value: 1 }), 'initial.hidden is computed or hidden'],
      [Object.assign([1], { name: 'a' }), 'initial is an array with holes or named properties'],
      [cyclic, 'is nested too deeply, or is circular'],
    ]
    for (const [state, said] of states) expect(errorOf(state, (same) => same)).toContain(said)
    expect(errorOf(0 as unknown, () => new Map())).toContain('the state after step is a Map')
    expect(errorOf(0, () => 0, { partition: () => new Map() })).toContain('what partition returns')
  })

  it('whose step returns nothing, or throws', () => {
    const nothing = (() => undefined) as unknown as () => number
    expect(errorOf(0, nothing)).toBe(
      'step with {"f":"add","value":1} returns undefined: it must return the next state, or impossible',
    )
    const thrower = () => {
      throw new Error('no such f')
    }
    expect(errorOf(0, thrower)).toContain('throws Error: no such f')
  })
})

describe('the text of plain data', () => {
  it('is equal if and only if the values are equal', () => {
    const data = fc.anything({ maxDepth: 2, withBigInt: true })
    fc.assert(
      fc.property(data, data, (one, other) => {
        const equal = plainText(one, 'one') === plainText(other, 'other')
        let expected = true
        try {
          expect(one).toStrictEqual(other)
        } catch {
          expected = false
        }
        // Objects without a prototype are equal to those with one.
        if (
          !JSON.stringify([one, other], (_, v) => (typeof v === 'bigint' ? `${v}` : v))?.includes(
            '{',
          )
        ) {
          expect(equal).toBe(expected)
        }
      }),
      { numRuns: 1000 },
    )
  })
})
