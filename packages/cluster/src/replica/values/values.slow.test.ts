import { createHash } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import { runInNewContext } from 'node:vm'
import { DecodeError } from '@quorate/protocol-api'
import { withoutPauses } from '@quorate/state-machines/pieces'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { copying, decodeValue } from './decode.ts'
import { encoding } from './encode.ts'
import { summarizing } from './hash.ts'
import { copyingLeniently } from './lenient-copy.ts'
import { selectFrom } from './read-only.ts'

const copy = <T>(value: T) => withoutPauses(copying(value, 'state'))
const summary = (value: unknown) => withoutPauses(summarizing([value]))
const encoded = (value: unknown) => withoutPauses(encoding(value, 'state'))

const anything = fc.anything({
  key: fc.oneof(fc.string(), fc.constantFrom('__proto__', 'constructor', '0', '\ud800')),
  stringUnit: 'binary',
  withBigInt: true,
  withBoxedValues: true,
  withDate: true,
  withMap: true,
  withSet: true,
  withNullPrototype: true,
  withTypedArray: true,
  withSparseArray: true,
})

describe('a value survives exactly', () => {
  test('whatever it is, and keeps its hash', () => {
    fc.assert(
      fc.property(anything, (value) => {
        expect(
          isDeepStrictEqual(copy(value), value) ||
            fc.stringify(copy(value)) === fc.stringify(value),
        ).toBe(true)
        expect(encoded(copy(value))).toEqual(encoded(value))
        expect(summary(copy(value))).toEqual(summary(value))
        expect(encoded(withoutPauses(copyingLeniently(value)))).toEqual(encoded(value))
      }),
    )
  })

  test.each([
    ['a Buffer', createHash('sha256').digest()],
    ['a Buffer from the pool', Buffer.from('abc')],
    ['a match, with its index', 'abc'.match(/(?<middle>b)/)],
    ['a regular expression in use', Object.assign(/a/g, { lastIndex: 2 })],
    ['a URL', new URL('https://example.com/?a=1')],
    ['a lone surrogate', '\udc00'],
    ['a byte order mark', '\ufeffa'],
    ['a long text that is not ASCII', '\ufeffé\ufffd😀'.repeat(100)],
    ['the largest safe integer', Number.MAX_SAFE_INTEGER],
    ['minus zero', -0],
    ['a view', new DataView(Uint8Array.of(1, 2).buffer)],
  ])('%s', (_, value) => {
    expect(isDeepStrictEqual(copy(value), value)).toBe(true)
  })

  test('a list of 100,000 links', () => {
    let list: { next: unknown } = { next: null }
    for (let i = 1; i < 100_000; i += 1) list = { next: list }
    expect(summary(copy(list))).toEqual(summary(list))
  })

  test('shared objects, cycles, frozen objects and shared memory', () => {
    const job = Object.freeze({ id: 1 })
    const memory = new Uint8Array(32)
    const state = {
      job,
      byJob: new Map([[job, 1]]),
      bytes: memory.subarray(3),
      words: new Uint32Array(memory.buffer, 8, 2),
      self: {},
    }
    state.self = state
    const restored = copy(state)
    expect(restored.self).toBe(restored)
    expect(restored.byJob.get(restored.job)).toBe(1)
    expect(Object.isFrozen(restored.job)).toBe(true)
    restored.words[0] = 7
    expect(restored.bytes[5]).toBe(7)
  })

  test('plain data from another realm, as in Jest', () => {
    expect(copy(runInNewContext('({ list: [new Map([[1, new Date(5)]])] })'))).toEqual({
      list: [new Map([[1, new Date(5)]])],
    })
  })
})

test.each([
  [
    { recent: new (class Recent extends Map {})() },
    'state.recent is not plain data: an instance of Recent',
  ],
  [
    { jobs: new Map([['a', [0, new Error()]]]) },
    "state.jobs.get('a')[1] is not plain data: an instance of Error",
  ],
  [{ 'a b': () => 1 }, 'state["a b"] is not plain data: a function'],
  [
    {
      get total() {
        return 1
      },
    },
    'whose total is a getter',
  ],
  [{ [Symbol('hidden')]: 1 }, 'a symbol or a hidden property'],
  [Object.assign(new Set(), { size2: 1 }), 'a Set with properties'],
  [Object.assign(Buffer.alloc(1), { note: 1 }), 'a Buffer with properties'],
  [new Proxy({}, {}), 'a Proxy'],
  [Object.create(Map.prototype), 'a detached or imitated Map'],
  [new Map().keys(), 'an instance of'],
  [
    { users: Object.assign({}, JSON.parse('{ "__proto__": { "name": "eve" } }')) },
    "state.users is not plain data: an object whose prototype was replaced cannot be replicated. An assignment to the key '__proto__' replaces the prototype, so use a Map",
  ],
])('%#: any other is refused with its path', (value, message) => {
  expect(() => copy(value)).toThrow(message)
})

test('bytes that are no value are refused', () => {
  fc.assert(
    fc.property(anything, fc.nat(), (value, cut) => {
      const bytes = encoded([value, 'end'])
      const shorter = Buffer.concat([
        bytes.subarray(0, cut % (bytes.length - 8)),
        new Uint8Array(4),
      ])
      fc.pre(bytes.at(-4) === 0)
      expect(() => decodeValue(shorter)).toThrow(DecodeError)
    }),
  )
})

test.each([100, 200_000])('a text of %d bytes that is not UTF-8 is refused', (length) => {
  const bytes = encoded('a'.repeat(length))
  expect(() => decodeValue(bytes.with(50, 0xff))).toThrow(DecodeError)
})

test('every NaN has the same encoding', () => {
  const [negative] = new Float64Array(new Uint8Array(8).fill(0xff).buffer)
  expect(encoded(negative)).toEqual(encoded(Number.NaN))
})

describe('a lenient copy', () => {
  class Money {
    parts = { cents: 1 }
  }
  class Secret {
    readonly #value = 1
    get value(): number {
      return this.#value
    }
  }

  test('copies an instance with its prototype, and keeps what refers to it', () => {
    const money = Object.freeze(new Money())
    const state = { money, owners: new Map([[money, 'ann']]) }
    const copied = withoutPauses(copyingLeniently(state))
    expect(copied).toStrictEqual(state)
    expect(copied.money.parts).not.toBe(money.parts)
    expect([copied.owners.get(copied.money), Object.isFrozen(copied.money)]).toEqual(['ann', true])
  })

  test('copies the properties of an object whose prototype was replaced', () => {
    const users = Object.setPrototypeOf({ name: { age: 1 } }, Object.freeze({ name: 'eve' }))
    const copied = withoutPauses(copyingLeniently(users))
    expect(Object.entries(copied)).toEqual([['name', { age: 1 }]])
    expect(copied.name).not.toBe(users.name)
    expect(Object.getPrototypeOf(copied)).toBe(Object.getPrototypeOf(users))
  })

  test('lets a getter read the copy', () => {
    const state = {
      list: [1],
      get size() {
        return this.list.length
      },
    }
    const copied = withoutPauses(copyingLeniently(state))
    copied.list.push(2)
    expect([copied.size, state.size]).toEqual([2, 1])
  })

  test('keeps by reference what it cannot copy', () => {
    const values = [
      () => 1,
      Symbol(),
      new (class extends Map {})(),
      new Secret(),
      new Proxy({}, {}),
    ]
    const copied = withoutPauses(copyingLeniently(values))
    expect(copied.filter((value, i) => value !== values[i])).toEqual([])
  })
})

describe('a reader', () => {
  const stateOf = () => ({
    jobs: [{ id: 2 }, { id: 1 }],
    byId: new Map([[1, { tags: new Set(['a']) }]]),
    frozen: Object.freeze({ inner: { count: 0 } }),
    digest: Buffer.from('ab'),
    when: new Date(0),
  })
  type State = ReturnType<typeof stateOf>

  test.each<(state: State) => unknown>([
    (state) => state,
    ({ jobs }) => jobs.toSorted((a, b) => a.id - b.id).map((job) => jobs.indexOf(job)),
    ({ byId }) => [byId.size, [...byId], new Map(byId), byId instanceof Map],
    ({ digest, when }) => [
      digest.toString('hex'),
      digest.equals(Buffer.from('ab')),
      when.getTime(),
    ],
    (state) => JSON.stringify(state),
    (state) => structuredClone(state.jobs),
    ({ frozen }) => frozen.inner,
  ])('gets what it would from the state itself: %s', (select) => {
    const warn = () => expect.unreachable()
    expect(selectFrom(stateOf(), select, warn)).toEqual(select(stateOf()))
  })

  test.each<(state: State) => unknown>([
    ({ jobs }) => jobs.sort((a, b) => a.id - b.id),
    ({ jobs }) => Object.assign(jobs[0] as object, { seen: true }),
    ({ byId }) => byId.delete(1),
    ({ byId }) => [...byId.values()].map(({ tags }) => tags.add('b')),
    ({ byId }) => byId.forEach(({ tags }) => void tags.delete('a')),
    ({ frozen }) => ++frozen.inner.count,
    (state) => Object.getOwnPropertyDescriptor(state, 'jobs')?.value.pop(),
  ])('that changes the state changes a copy, and is noticed: %s', (select) => {
    const state = stateOf()
    let changes = 0
    expect(selectFrom(state, select, () => changes++)).toEqual(select(stateOf()))
    expect([state, changes]).toEqual([stateOf(), 1])
  })

  test('cannot change bytes or dates', () => {
    const state = stateOf()
    selectFrom(
      state,
      ({ digest, when }) => [digest.fill(0), when.setTime(9)],
      () => {},
    )
    expect(state).toEqual(stateOf())
  })
})
