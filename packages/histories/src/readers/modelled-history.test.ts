import { HistoryError } from '@quorate/properties/history'
import { checkLinearizability } from '@quorate/properties/linearizability/linearizability'
import { sequentialModel } from '@quorate/properties/linearizability/sequential-model'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { type OwnCommand, objectHistory, ownHistory } from './modelled-history.ts'
import { guessedObject, type ObjectKind } from './object-functions.ts'
import { readHistory } from './read-history.ts'
import { verdict } from './testing/recorded-verdict.ts'

/**
 * Expands shorthand such as `0 invoke write 3` into JSON lines. The value is JSON, and a key precedes a
 * slash.
 */
function events(...lines: string[]): string {
  return lines
    .map((line) => {
      const [process, type, f, ...rest] = line.split(' ')
      const [, key, value = 'null'] = /^(?:(.*?)\/)?(.+)?$/.exec(rest.join(' ')) ?? []
      return `{"process":${process},"type":"${type}","f":"${f}",${key === undefined ? '' : `"key":"${key}",`}"value":${value}}`
    })
    .join('\n')
}

/** Builds a sequential history in which every operation completes. */
function sequence(...operations: string[]): string {
  return events(
    ...operations.flatMap((operation) => {
      const [f] = operation.split(' ')
      const isRead = f === 'read' || f === 'get'
      const called = isRead ? operation.replace(/( .*\/|) ?[^/ ]*$/, '$1') : operation
      return [`0 invoke ${called}`, `0 ok ${operation}`]
    }),
  )
}

describe('events of one process at equal times', () => {
  const written = [
    '{"process":0,"type":"invoke","f":"write","value":1,"time":5}',
    '{"process":0,"type":"ok","f":"write","value":1,"time":5}',
  ]
  const found = (process: number, value: number | null) => [
    `{"process":${process},"type":"invoke","f":"read","time":5}`,
    `{"process":${process},"type":"ok","f":"read","value":${value},"time":5}`,
  ]

  it('keep their line order, while events of different processes overlap', () => {
    expect(verdict([...written, ...found(0, null)].join('\n'))).toBe('violated')
    expect(verdict([...written, ...found(0, 1)].join('\n'))).toBe('linearizable')
    expect(verdict([...written, ...found(1, null)].join('\n'))).toBe('linearizable')
    // The line order differs from the time order.
    const later = '{"process":0,"f":"read","value":1,"call":7,"return":8}'
    expect(verdict([later, ...written, ...found(0, null)].join('\n'))).toBe('violated')
  })

  it('keep the order of their numbers, if they have any', () => {
    const events = [...written, ...found(0, 1)].map((event, index) =>
      event.replace('{', `{"index":${index},`),
    )
    expect(verdict(events.toReversed().join('\n'))).toBe('linearizable')
  })

  it('keep their order as whole operations', () => {
    const operation = (f: string, value: number | null, call: number, end: number) =>
      `{"process":"a","f":"${f}","value":${value},"call":${call},"return":${end}}`
    const stale = [operation('write', 1, 1, 5), operation('read', null, 5, 5)]
    expect(verdict(stale.join('\n'))).toBe('violated')
    expect(verdict(stale.toReversed().join('\n'))).toBe('violated')
    // An operation that ends at the instant at which another begins precedes it, regardless of line order.
    const instant = [operation('read', null, 5, 8), operation('write', 1, 5, 5)]
    expect(verdict(instant.join('\n'))).toBe('violated')
  })
})

describe('registers', () => {
  it('hold values of every kind, and start empty', () => {
    for (const value of ['3', '-1.5', '"3"', 'true', '[1,2]', '{"a":1}', '9007199254740993']) {
      expect(verdict(sequence('read null', `write ${value}`, `read ${value}`))).toBe('linearizable')
      expect(verdict(sequence(`write ${value}`, 'read null'))).toBe('violated')
    }
    for (const [one, other] of [
      ['3', '"3"'],
      ['null', '"nil"'],
      ['true', '"true"'],
      ['9007199254740992', '9007199254740993'],
    ]) {
      expect(verdict(sequence(`write ${one}`, `read ${other}`))).toBe('violated')
    }
  })

  it('may have an initial value', () => {
    expect(verdict(sequence('read 0'))).toBe('violated')
    expect(verdict(sequence('read 0'), 'register', { initial: 0 })).toBe('linearizable')
  })

  it('can be emptied by writing nothing', () => {
    expect(verdict(sequence('write 1', 'write null', 'read null'))).toBe('linearizable')
  })

  it('are selected by a key in a field or before the value', () => {
    expect(verdict(sequence('write a/1', 'read a/1', 'read b/null'), 'register')).toBe(
      'linearizable',
    )
    expect(verdict(sequence('write a/1', 'read b/1'), 'register')).toBe('violated')
    const independent = `{:process 0, :type :invoke, :f :write, :value [7 1]}
{:process 0, :type :ok, :f :write, :value [7 1]}
{:process 0, :type :invoke, :f :cas, :value [7 [1 2]]}
{:process 0, :type :ok, :f :cas, :value [7 [1 2]]}
{:process 0, :type :invoke, :f :read, :value [8 nil]}
{:process 0, :type :ok, :f :read, :value [8 nil]}
{:process 0, :type :invoke, :f :read, :value [7 nil]}
{:process 0, :type :ok, :f :read, :value [7 2]}
`
    expect(verdict(independent)).toBe('linearizable')
    const { model, history, recorded } = objectHistory('register', readHistory(independent, 'edn'))
    expect(model.partition(history).map(({ name }) => name)).toEqual(['key 7', 'key 8'])
    expect([...recorded.values()].map(({ key, value }) => [key, value])).toEqual([
      [7, 1],
      [7, { kind: 'vector', items: [1, 2] }],
      [8, null],
      [7, null],
    ])
    expect(verdict(independent.replace('[7 2]}', '[7 1]}'))).toBe('violated')
    expect(() => verdict(independent.replace('[7 2]}', '2}'))).toThrow(
      'line 8: read answers 2; expected the key and a value, such as [7 nil]',
    )
  })

  it('support cas: a failure without an error is a mismatch, and one with an error has no effect', () => {
    const swap = (end: string) =>
      `${sequence('write 1')}\n${events('0 invoke cas [1,2]')}\n${end}\n${sequence('read 1')}`
    const failed = '{"process":0,"type":"fail","f":"cas","value":[1,2]}'
    expect(verdict(swap(failed))).toBe('violated')
    expect(verdict(swap(failed), 'register', { failedSwapCompared: false })).toBe('linearizable')
    expect(verdict(swap(failed.replace('}', ',"error":"no leader"}')))).toBe('linearizable')
    expect(verdict(swap(failed.replace('[1,2]', 'null')))).toBe('linearizable')
    expect(verdict(swap(failed.replace('fail', 'ok')))).toBe('violated')
    expect(verdict(swap(failed.replace('"fail"', '"ok"').replace('[1,2]', 'false')))).toBe(
      'violated',
    )
    expect(verdict(swap(failed.replace('fail', 'info')))).toBe('linearizable')
    const unanswered = '{"process":9,"f":"cas","value":[1,2],"call":1,"type":"fail"}'
    const found = (value: number) =>
      `{"process":0,"f":"write","value":1,"call":1,"return":2}
{"process":0,"f":"read","value":${value},"call":3,"return":4}`
    expect(verdict(`${unanswered}\n${found(1)}`)).toBe('linearizable')
    expect(verdict(`${unanswered}\n${found(2)}`)).toBe('violated')
  })
})

describe('swaps that failed', () => {
  const swap = '{"process":0,"type":"fail","f":"cas","value":[1,2]}'
  const text = `${sequence('write 1')}\n${events('0 invoke cas [1,2]')}\n${swap}`
  const readFails = (rest: string) =>
    `${events('1 invoke read null')}\n{"process":1,"type":"fail","f":"read"${rest}}`

  it('are ignored if reads and writes also fail without an error', () => {
    expect(verdict(`${text}\n${readFails('')}`)).toBe('linearizable')
    expect(verdict(`${text}\n${readFails(',"error":"timeout"')}`)).toBe('violated')
    const options = { failedSwapCompared: true }
    expect(verdict(`${text}\n${readFails('')}`, 'register', options)).toBe('violated')
  })

  it('are counted if they carry information', () => {
    const counted = (history: string) =>
      objectHistory('register', readHistory(history, 'jsonl')).failedSwaps
    expect(counted(text)).toBe(1)
    expect(counted(`${text}\n${readFails('')}`)).toBe(0)
  })
})

describe('reads of nil', () => {
  const text = sequence('write 1', 'read null', 'read 1')

  it('mean absent, or unknown as in Knossos', () => {
    expect(verdict(text)).toBe('violated')
    expect(verdict(text, 'register', { nilReadUnknown: true })).toBe('linearizable')
    const stale = sequence('write 1', 'write 2', 'read null', 'read 1')
    expect(verdict(stale, 'register', { nilReadUnknown: true })).toBe('violated')
  })

  it('never make a correct history look wrong if they mean unknown', () => {
    const operation = fc.oneof(
      fc.record({ f: fc.constant('write'), value: fc.nat(4) }),
      fc.record({ f: fc.constant('read'), isKnown: fc.boolean() }),
    )
    fc.assert(
      fc.property(fc.array(operation, { minLength: 1, maxLength: 30 }), (operations) => {
        let held = 0
        const lines = operations.flatMap((one, n) => {
          if ('value' in one) held = one.value
          const answer = 'value' in one || one.isKnown ? held : 'nil'
          const event = (type: string, value: unknown) =>
            `{:process ${n % 5}, :type :${type}, :f :${one.f}, :value ${value}}`
          return [event('invoke', 'value' in one ? held : 'nil'), event('ok', answer)]
        })
        const options = { initial: 0, nilReadUnknown: true }
        expect(verdict(lines.join('\n'), 'register', options)).toBe('linearizable')
      }),
      { numRuns: 200 },
    )
  })

  it('are counted', () => {
    const { nilReads } = objectHistory('register', readHistory(text, 'jsonl'))
    expect(nilReads).toBe(1)
  })
})

describe('operations of the Go library porcupine', () => {
  const operation = (input: object, output: unknown, call: number, end: number | bigint) =>
    `{"ClientId":${call % 3},"Input":${JSON.stringify(input)},"Call":${call},"Output":${JSON.stringify(output)},"Return":${end}}`
  const get = (value: string, call: number) =>
    operation({ Op: 0, Key: 'a', Value: '' }, { Value: value }, call, call + 1)

  it('describe a store that starts empty, and whose functions may be numbers', () => {
    const put = operation({ Op: 1, Key: 'a', Value: 'x' }, { Value: '' }, 3, 4)
    const append = operation({ Op: 2, Key: 'a', Value: 'y' }, { Value: '' }, 5, 6)
    expect(verdict(`[${get('', 1)},${put},${append},${get('xy', 7)}]`)).toBe('linearizable')
    expect(verdict([get('', 1), put, append, get('x', 7)].join('\n'))).toBe('violated')
    const { codes, initial } = objectHistory('kv', readHistory([put, get('x', 7)].join(), 'jsonl'))
    expect([codes, initial]).toEqual([['0 get', '1 put'], '""'])
  })

  it('may name functions, and report whether the key existed', () => {
    const put = operation({ op: 'PUT', key: 'a', value: 'x' }, { ok: true }, 1, 2)
    const found = (output: object, call: number) =>
      operation({ op: 'GET', key: 'a' }, output, call, call + 1)
    const missing = { value: '', found: false }
    expect(verdict([put, found({ value: 'x', found: true }, 3)].join('\n'))).toBe('linearizable')
    expect(verdict([put, found(missing, 3)].join('\n'))).toBe('violated')
    expect(verdict([put, found({ ...missing, unknown: true }, 3)].join('\n'))).toBe('linearizable')
    expect(verdict([put, found({ value: '', err: 'ErrNoKey' }, 3)].join('\n'))).toBe('violated')
  })

  it('are pending if the call failed or returned at the maximum time', () => {
    const lost = [
      operation({ Op: 1, Key: 'a', Value: 'x' }, { Err: 'ErrTimeout' }, 1, 2),
      operation({ Op: 1, Key: 'a', Value: 'x' }, null, 1, 9223372036854775807n),
    ]
    for (const put of lost) {
      expect(verdict([put, get('', 3), get('x', 5)].join('\n'))).toBe('linearizable')
      expect(verdict([put, get('x', 3), get('', 5)].join('\n'))).toBe('violated')
    }
  })

  /** The examples from porcupine's README: one write to a register, and two reads. */
  const call = (id: number, isRead: boolean) =>
    `{"Kind":false,"Value":{"Op":${isRead},"Value":${isRead ? 0 : 100}},"Id":${id},"ClientId":${id}}`
  const end = (id: number, found: number) => `{"Kind":true,"Value":${found},"Id":${id}}`

  it('may be events, calls and returns', () => {
    const [write, one, other] = [call(0, false), call(1, true), call(2, true)]
    const first = [write, one, other, end(2, 0), end(1, 100), end(0, 0)]
    expect(verdict(`[${first}]`)).toBe('linearizable')
    const second = [write, one, end(1, 100), other, end(2, 0), end(0, 0)]
    expect(verdict(`[${second}]`)).toBe('violated')
    expect(() => verdict(end(3, 0))).toThrow(
      'line 1 returns from 3, which no event before it calls',
    )
  })

  it('may be in Go’s print format', () => {
    const put = '{ClientId:0 Input:{op:1 key:a value:x 0 y} Call:1 Output:{value:} Return:2}'
    const got = (value: string) =>
      `{ClientId:1 Input:{op:0 key:a value:} Call:3 Output:{value:${value}} Return:4}`
    expect(verdict(`[${put} ${got('x 0 y')}]`)).toBe('linearizable')
    expect(verdict(`${put}\n${got('')}\n`)).toBe('violated')
    const register = (found: number) =>
      `{ClientId:1 Input:{op:true value:0} Call:1 Output:${found} Return:2}`
    expect(verdict(register(0))).toBe('linearizable')
    expect(verdict(register(1))).toBe('violated')
    expect(() => verdict(`${put}\n${got('a b:c')}`)).toThrow(
      'line 2 has a struct with the fields value,b, and others have value: if a value has a colon',
    )
    expect(() => verdict(put.slice(0, -1))).toThrow('line 1 has a Go struct that does not end')
  })

  it('are rejected if they name no function', () => {
    expect(() => verdict(operation({}, {}, 1, 2))).toThrow(
      'line 1: the "Input" is empty; Go writes only those fields of a struct that begin with a capital',
    )
    expect(() => verdict(operation({ Op: 7, Key: 'a' }, {}, 1, 2))).toThrow(
      'line 1: the "Input" {"Key" "a", "Op" 7} does not say what was done',
    )
    expect(() => verdict(operation({ Op: 0, Key: 'a' }, { Node: '1' }, 1, 2))).toThrow(
      'line 1: the "Output" {"Node" "1"} does not say what was read',
    )
  })
})

describe('input that would be misread', () => {
  const complaints: [string, string][] = [
    [
      '{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read}',
      'line 2: the read is ok and has no value that it found; nil is a value too',
    ],
    [
      '{"process":0,"f":"read","call":1,"return":2}',
      'line 1: the read is ok and has no value that it found',
    ],
    [
      '{:process 0, :type :invoke, :f :write}',
      'line 1: the write has no value; nil is a value too',
    ],
    [
      '{:process 0, :type :invoke, :f :write, :value 1}\n{:process 0, :type :ok, :f :write, :value 2}',
      'line 2: the write of 1 ends with the value 2; expected the same, or nil',
    ],
    [
      events('0 invoke append a/"x"', '0 ok append a/"yx"'),
      'line 2: the append of "x" ends with the value "yx"; expected the same, or nil',
    ],
    [
      events('0 invoke cas [1,2]', '0 ok cas [1,3]'),
      'line 2: the cas of [1 2] is answered [1 3]; expected the same, true, false or nil',
    ],
    [
      events('0 invoke read [7,null]', '1 invoke write 5'),
      'line 2: the write has 5; expected a key in front, [key value] or [key [old new]], as the read of line 1 has: [7 nil]',
    ],
  ]

  it.each(complaints)('is rejected: %s', (text, complaint) => {
    expect(() => verdict(text)).toThrow(complaint)
    expect(() => verdict(text)).toThrow(HistoryError)
  })

  it('does not include a plain acknowledgement', () => {
    for (const answer of ['null', 'true', '"OK"', '""', '1']) {
      const text = events('0 invoke write 1', `0 ok write ${answer}`)
      expect(verdict(`${text}\n${sequence('read 1')}`)).toBe('linearizable')
    }
    const beside =
      '{"process":0,"f":"put","key":"a","value":"1","result":"old","call":1,"return":2}'
    expect(() => verdict(beside)).toThrow('the put has the field "result" ("old")')
    expect(verdict(beside, 'kv', { ignoredFields: ['result'] })).toBe('linearizable')
  })
})

describe('a key-value store', () => {
  it('starts with absent keys or empty strings, as the history requires', () => {
    expect(verdict(sequence('get a/null', 'put a/"1"', 'get a/"1"'))).toBe('linearizable')
    expect(verdict(sequence('get a/""', 'put a/"1"', 'get a/"1"'))).toBe('linearizable')
    expect(verdict(sequence('get a/""', 'get a/null'))).toBe('violated')
    expect(verdict(sequence('get a/""'), 'kv', { initial: 'x' })).toBe('violated')
    expect(verdict(sequence('get a/""'), 'kv', { initial: null })).toBe('violated')
  })

  it('supports append, delete and cas', () => {
    const text = ['append a/"1"', 'append a/"2"', 'get a/"12"', 'delete a/null']
    expect(verdict(sequence(...text, 'get a/null', 'append a/"3"', 'get a/"3"'))).toBe(
      'linearizable',
    )
    expect(verdict(sequence('get b/""', ...text, 'get a/""', 'cas a/["","x"]', 'get a/"x"'))).toBe(
      'linearizable',
    )
    expect(verdict(sequence(...text, 'get a/"12"'))).toBe('violated')
  })

  it('holds values of every kind, if nothing is appended', () => {
    expect(verdict(sequence('put a/1', 'get a/1', 'cas a/[1,"1"]', 'get a/"1"'), 'kv')).toBe(
      'linearizable',
    )
    expect(verdict(sequence('put a/1', 'get a/"1"'))).toBe('violated')
    expect(() => verdict(sequence('put a/1', 'append a/"1"'))).toThrow(
      'line 3 appends, which needs strings, but the history also has the value 1',
    )
  })

  it('is guessed from its functions', () => {
    const guess = (text: string) => guessedObject(readHistory(text, 'jsonl'))
    expect(guess(sequence('write a/1', 'read a/1'))).toBe('register')
    expect(guess(sequence('put a/1'))).toBe('kv')
    expect(guess(sequence('append a/"1"'))).toBe('kv')
    expect(guess(sequence('put 1', 'get 1'))).toBe('register')
  })
})

describe('an operation that the object does not support', () => {
  it('is rejected with the line', () => {
    const complaints: [string, ObjectKind, string][] = [
      [
        sequence('write 1', 'enqueue 2'),
        'register',
        'line 3 has the function "enqueue"; a register has read, write and cas',
      ],
      [sequence('append a/"1"'), 'register', 'line 1 has the function "append"'],
      [sequence('txn a/[]'), 'kv', 'a key-value store has get, put, append, delete and cas'],
      [sequence('put 1'), 'kv', 'line 1: the put has no key'],
      [
        sequence('write a/1', 'write 2'),
        'register',
        'line 3: the write has no key, but others have one',
      ],
      [
        sequence('cas 5'),
        'register',
        'line 1: 5 is not a cas argument; expected [old new], such as [1 2]',
      ],
      [sequence('put a/null'), 'kv', 'line 1: put has no value; nil means absent'],
    ]
    for (const [text, kind, complaint] of complaints) {
      expect(() => verdict(text, kind)).toThrow(complaint)
      expect(() => verdict(text, kind)).toThrow(HistoryError)
    }
  })
})

describe('a custom model', () => {
  it('receives porcupine’s input and output unchanged', () => {
    const seen: unknown[] = []
    const model = sequentialModel<number, OwnCommand, unknown>({
      initial: 0,
      step: (state, command, result) => {
        seen.push([command, result])
        return state
      },
    })
    const text = '{"ClientId":4,"Input":{"Op":"push","Item":5},"Call":1,"Output":[1],"Return":2}'
    const { history } = ownHistory(model, readHistory(text, 'jsonl'))
    checkLinearizability(history, model)
    expect(seen[0]).toEqual([{ f: 'push', value: { Op: 'push', Item: 5 } }, [1]])
  })

  it('receives functions, keys, values and results as plain data, without failed operations', () => {
    const seen: unknown[] = []
    const model = sequentialModel<number, { f: string; key?: unknown; value: unknown }, unknown>({
      initial: 0,
      step: (state, command, result) => {
        seen.push([command, result])
        return state + 1
      },
    })
    const text = `{:process 0, :type :invoke, :f :txn, :key :k, :value [[:r 1 nil]]}
{:process 1, :type :invoke, :f :add, :value #{1}}
{:process 1, :type :fail, :f :add, :value #{1}}
{:process 0, :type :ok, :f :txn, :key :k, :value [[:r 1 {:a 2}]]}`
    const { history } = ownHistory(model, readHistory(text, 'edn'))
    expect(checkLinearizability(history, model).verdict).toBe('linearizable')
    expect(seen[0]).toEqual([{ f: 'txn', key: 'k', value: [['r', 1, null]] }, [['r', 1, { a: 2 }]]])
    expect(history).toHaveLength(1)
  })
})
