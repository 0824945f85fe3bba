import { scaled } from '@quorate/primitives/testing/scaled'
import {
  isLinearizable,
  RegisterObject,
} from '@quorate/properties/linearizability/testing/brute-force'
import {
  inSequence,
  type PorcupineOperation,
  porcupineTexts,
} from '@quorate/properties/linearizability/testing/porcupine-text'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { verdict } from './testing/recorded-verdict.ts'

type Call = readonly [input: object, output: unknown]

/** The verdict, which must be the same in every form of the file. */
function verdictOf(operations: readonly PorcupineOperation[]): string {
  return [...new Set(porcupineTexts(operations).map((text) => verdict(text)))].join(' or ')
}

const sequential = (...calls: Call[]) => verdictOf(inSequence(...calls))

function expectRefusal(calls: Call[], message: string): void {
  for (const text of porcupineTexts(inSequence(...calls))) {
    expect(() => verdict(text)).toThrow(message)
    expect(() => verdict(text)).toThrow('custom model')
  }
}

/** Times of overlapping operations. No two are equal. */
function timesOf(index: number, length: number) {
  return { ClientId: index, Call: 100 * index, Return: 100 * (index + length) + index + 1 }
}

describe('the structs of porcupine’s model of etcd', () => {
  const output = { ok: false, exists: false, value: 0, unknown: false }
  const write = (arg1: number): Call => [{ op: 1, arg1, arg2: 0 }, output]
  const read = (value?: number): Call => [
    { op: 0, arg1: 0, arg2: 0 },
    { ...output, exists: value !== undefined, value: value ?? 0 },
  ]
  const cas = (arg1: number, arg2: number, ok: boolean): Call => [
    { op: 2, arg1, arg2 },
    { ...output, ok },
  ]

  it('have the written value in arg1, and use ok only for a cas', () => {
    expect(sequential(write(3), read(3))).toBe('linearizable')
    expect(sequential(write(3), read())).toBe('violated')
    expect(sequential(read(0))).toBe('violated')
    expect(sequential(write(0), cas(0, 1, true), cas(0, 2, false), read(1))).toBe('linearizable')
    expect(sequential(write(0), cas(0, 1, false))).toBe('violated')
  })

  it('match the brute-force verdict', () => {
    const operation = fc.record({
      op: fc.nat(2),
      one: fc.nat(1),
      other: fc.nat(1),
      flag: fc.boolean(),
      unknown: fc.constantFrom(false, false, false, true),
      length: fc.nat(2),
    })
    fc.assert(
      fc.property(fc.array(operation, { minLength: 1, maxLength: 6 }), (drawn) => {
        const structs = drawn.map(({ op, one, other, flag, unknown, length }, index) => {
          const calls = [read(flag ? one : undefined), write(one), cas(one, other, flag)]
          const [Input, Output] = calls[op] as Call
          return { ...timesOf(index, length), Input, Output: { ...(Output as object), unknown } }
        })
        const history = drawn.map(({ op, one, other, flag, unknown, length }, index) => {
          const [first, second] = [String(one), String(other)]
          const meanings = [
            {
              command: { kind: 'read' },
              result: { kind: 'read', value: flag ? first : undefined },
            },
            { command: { kind: 'write', value: first }, result: { kind: 'write' } },
            {
              command: { kind: 'compareAndSwap', expected: first, value: second },
              result: { kind: 'compareAndSwap', swapped: flag },
            },
          ] as const
          const { command, result } = meanings[op] as (typeof meanings)[number]
          const { Call: call, Return: end } = timesOf(index, length)
          const answer = { return: unknown ? undefined : end, result: unknown ? undefined : result }
          return { client: index, call, command, ...answer }
        })
        const expected = isLinearizable(history, new RegisterObject())
        expect(verdictOf(structs)).toBe(expected ? 'linearizable' : 'violated')
      }),
      { numRuns: scaled(60) },
    )
  })
})

describe('the versioned puts of MIT’s course 6.5840', () => {
  const put = (Value: string, Version: number, Err = 'OK'): Call => [
    { Op: 1, Key: 'k', Value, Version },
    { Value: '', Version: 0, Err },
  ]
  const get = (Value: string, Version: number, Err = 'OK'): Call => [
    { Op: 0, Key: 'k', Value: '', Version: 0 },
    { Value, Version, Err },
  ]
  const noKey = get('', 0, 'ErrNoKey')

  it.each<[string, string, ...Call[]]>([
    ['a put increments the version', 'linearizable', noKey, put('a', 0), put('b', 1), get('b', 2)],
    ['two puts win on one version', 'violated', put('a', 0), put('b', 0)],
    ['a get returns a wrong version', 'violated', put('a', 0), get('a', 2)],
    ['a written key is missing', 'violated', put('a', 0), noKey],
    ['a stale put is rejected', 'linearizable', put('a', 0), put('b', 0, 'ErrVersion')],
    ['a current put is rejected', 'violated', put('a', 0), put('b', 1, 'ErrVersion')],
    ['a rejected put is read', 'violated', put('a', 0), put('b', 0, 'ErrVersion'), get('b', 2)],
    ['a put finds no key', 'linearizable', put('a', 1, 'ErrNoKey'), noKey],
    ['a put misses an existing key', 'violated', put('a', 0), put('b', 2, 'ErrNoKey')],
    ['a put with ErrMaybe took effect', 'linearizable', put('a', 0, 'ErrMaybe'), get('a', 1)],
    ['a put with ErrMaybe did not', 'linearizable', put('a', 0, 'ErrMaybe'), noKey],
    ['ErrMaybe on a stale version', 'violated', put('a', 0), put('b', 0, 'ErrMaybe'), get('b', 2)],
  ])('%s: %s', (_, expected, ...calls) => {
    expect(sequential(...calls)).toBe(expected)
  })

  /** The server as the course specifies it. A put with a wrong version on a missing key has two codes. */
  function serverOf() {
    const states = [{ Value: '', Version: 0 }]
    return {
      execute({ Op, Value, Version }: { Op: number; Value: string; Version: number }) {
        const state = states.at(-1) as (typeof states)[number]
        const writes = Op === 1 && Version === state.Version
        states.push(writes ? { Value, Version: Version + 1 } : state)
        if (Op === 0) return { ...state, Err: state.Version === 0 ? 'ErrNoKey' : 'OK' }
        return { Value: '', Version: 0, Err: writes ? 'OK' : 'ErrVersion' }
      },
      undo: () => void states.pop(),
    }
  }

  it('match the brute-force verdict', () => {
    const value = fc.constantFrom('a', 'b')
    const code = fc.constantFrom('OK', 'ErrVersion', 'ErrMaybe', 'ErrMaybe')
    const call = fc.oneof(
      { weight: 3, arbitrary: fc.tuple(value, fc.nat(2), code).map((args) => put(...args)) },
      fc.tuple(value, fc.integer({ min: 1, max: 2 })).map((args) => get(...args)),
      fc.constant(noKey),
    )
    const verdicts = new Set<string>()
    fc.assert(
      fc.property(fc.array(fc.tuple(call, fc.nat(3)), { minLength: 1, maxLength: 6 }), (drawn) => {
        const structs = drawn.map(([[Input, Output], length], index) => {
          return { ...timesOf(index, length), Input, Output }
        })
        const history = structs.map(({ ClientId, Input, Call, Output, Return }) => {
          const isPending = (Output as { Err: string }).Err === 'ErrMaybe'
          const answer = {
            return: isPending ? undefined : Return,
            result: isPending ? undefined : Output,
          }
          return { client: ClientId, call: Call, command: Input, ...answer }
        })
        const expected = isLinearizable<object, unknown>(history, serverOf())
        const found = verdictOf(structs)
        verdicts.add(found)
        expect(found).toBe(expected ? 'linearizable' : 'violated')
      }),
      { numRuns: scaled(60) },
    )
    expect(verdicts.size).toBe(2)
  })

  it('are decided although many puts may have written each version', () => {
    const rounds = Array.from({ length: 30 }, (_, version) => [
      put(`a${version}`, version, 'ErrMaybe'),
      put(`b${version}`, version, 'ErrMaybe'),
    ]).flat()
    expect(sequential(...rounds, get('b29', 30))).toBe('linearizable')
    expect(sequential(...rounds, get('b29', 30), get('a29', 30))).toBe('violated')
  })

  it('are rejected with other functions or error codes', () => {
    expectRefusal([put('a', 0, 'ErrWrongLeader')], 'unknown error code "ErrWrongLeader"')
    expectRefusal(
      [[{ Op: 2, Key: 'k', Value: 'a', Version: 0 }, put('', 0)[1]]],
      'only get and put',
    )
    expectRefusal([get('a', 0, 'ErrNoKey')], 'the field "Value" ("a")')
  })
})

describe('other structs', () => {
  const put = { Op: 'put', Key: 'k', Value: 'a' }
  const get = { Op: 'get', Key: 'k', Value: '' }

  it.each(['ErrVersion', 'ErrNoKey', 'NOT_FOUND', 'version mismatch'])(
    'fail definitely with %s',
    (Err) => {
      const found = (Value: string): Call => [get, { Value, Err: '' }]
      expect(sequential([put, { Value: '', Err }], found('a'))).toBe('violated')
      expect(sequential([put, { Value: '', Err }], found(''))).toBe('linearizable')
    },
  )

  it.each<[Call, string]>([
    [[{ ...put, TTL: 5 }, null], '"Input" has the field "TTL" (5)'],
    [[{ ...put, Version: 0 }, null], '"Input" has the field "Version" (0)'],
    [[{ ...put, Expected: 'b' }, null], '"Input" has the field "Expected"'],
    [[{ ...put, Val: 'b' }, null], '"Input" has the field "Val"'],
    [[{ Op: 'write', Id: 2, Value: 1 }, null], '"Input" has the field "Id"'],
    [[{ ...put, Op: 0 }, { Value: '' }], '"Input" has the field "Value"'],
    [[{ ...get, Op: 2 }, null], 'has nothing to append'],
    [[{ Op: 'cas', Key: 'k', Value: 'a' }, true], 'needs the expected and the new value'],
    [[{ ...put, Op: 'cas', Old: 'b' }, null], 'does not say whether the cas succeeded'],
    [[put, { Ok: false }], 'the field "Ok" (false)'],
    [[put, { Failed: true }], 'the field "Failed" (true)'],
    [[put, { Value: 'previous' }], 'the field "Value" ("previous")'],
    [[put, { Status: 'rejected' }], 'the field "Status"'],
    [[put, { Unknown: 1 }], 'the field "Unknown" (1)'],
    [[put, { Err: 3 }], 'unknown error code 3'],
    [[put, false], 'the field "Output" (false)'],
    [[get, { Value: 'a', Revision: 7 }], 'the field "Revision"'],
    [[get, { Value: 'a', Found: false }], 'the field "Value"'],
    [[get, { Value: '', Ok: false }], 'the field "Ok"'],
  ])('are rejected if their meaning is ambiguous: %j', (call, message) => {
    expectRefusal([call], message)
  })

  it('may have metadata', () => {
    const metadata = { ClientId: 7, SeqNum: 1, Node: 'n1', Timestamp: 17, LogIndex: 3 }
    const found = (Value: string): Call => [
      { ...get, ...metadata },
      { Value, ...metadata },
    ]
    const written: Call = [
      { ...put, ...metadata },
      { Value: '', ...metadata },
    ]
    expect(sequential(written, found('a'))).toBe('linearizable')
    expect(sequential(written, found(''))).toBe('violated')
  })

  it('report with ErrNoKey that a delete found nothing', () => {
    const missed: Call = [
      { ...get, Op: 'delete' },
      { Value: '', Err: 'ErrNoKey' },
    ]
    const empty = { Value: '', Err: '' }
    expect(sequential(missed, [get, empty], [put, empty])).toBe('linearizable')
    expect(sequential([put, empty], missed)).toBe('violated')
  })
})

describe('Go’s print format', () => {
  it('distinguishes and matches values correctly, although it shows no types', () => {
    const text = fc.constantFrom('1', '01', '7', 'a', 'a ', ' a', 'a b', '-0', '0')
    fc.assert(
      fc.property(text, text, text, (written, expected, found) => {
        const calls: Call[] = [
          [{ Op: 'write', Old: '', Value: written }, null],
          [{ Op: 'cas', Old: expected, Value: 'z' }, false],
          [{ Op: 'read', Old: '', Value: '' }, found],
        ]
        const isRight = written !== expected && written === found
        expect(sequential(...calls)).toBe(isRight ? 'linearizable' : 'violated')
      }),
    )
    expect(sequential([{ op: false, value: 5 }, null], [{ op: true, value: 0 }, 5])).toBe(
      'linearizable',
    )
  })

  it.each([
    ['{0 {1 3 0} 10 {false false 0 false} 20}', 'line 1 has a Go struct printed with %v'],
    ['\n[{0 false {1 3 0} 0}]', 'line 2 has a Go struct printed with %v'],
    ['porcupine.Operation{ClientId:0, Call:1}', 'line 1 has a Go struct printed with %#v'],
    ['{ClientId:0 Input:{1 3} Call:1}', 'line 1 has a Go struct without field names'],
    ['{ClientId:0 Input:{op:1 value:1 value:2} Call:1}', 'line 1 has the field value twice'],
    ['{ClientId:0 Input:{op:1 value:0xc000012345} Call:1}', 'line 1 has a pointer'],
  ])('is rejected as %j', (text, message) => {
    expect(() => verdict(text)).toThrow(message)
  })
})
