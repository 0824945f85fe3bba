import { sequentialModel } from '@quorate/properties/linearizability/sequential-model'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { type OwnCommand, ownHistory } from './modelled-history.ts'
import { readHistory } from './read-history.ts'
import { verdict } from './testing/recorded-verdict.ts'

type Row = Record<string, unknown>

const json = (rows: readonly Row[]) => rows.map((row) => JSON.stringify(row)).join('\n')

function edn(rows: readonly Row[]): string {
  const field = ([name, value]: [string, unknown]) =>
    `:${name} ${JSON.stringify(value).replaceAll('null', 'nil')}`
  return rows.map((row) => `{${Object.entries(row).map(field).join(', ')}}`).join('\n')
}

/** A write of 1, and then a read of `found`, in each form that has named fields. */
const forms: readonly { readonly rows: (found: number | null) => Row[]; text: typeof json }[] = [
  ...[json, edn].map((text) => ({
    text,
    rows: (found: number | null) => [
      { process: 0, type: 'invoke', f: 'write', value: 1 },
      { process: 0, type: 'ok', f: 'write', value: 1 },
      { process: 1, type: 'invoke', f: 'read', value: null },
      { process: 1, type: 'ok', f: 'read', value: found },
    ],
  })),
  {
    text: json,
    rows: (found) => [
      { process: 0, f: 'write', value: 1, call: 1, return: 2 },
      { process: 1, f: 'read', value: found, call: 3, return: 4 },
    ],
  },
  {
    text: json,
    rows: (found) => [
      { ClientId: 0, Input: { Op: 'write', Value: 1 }, Call: 1, Output: null, Return: 2 },
      { ClientId: 1, Input: { Op: 'read' }, Call: 3, Output: found, Return: 4 },
    ],
  },
]

/** A name of several words in one of the common spellings. */
function spellings(...names: string[]): fc.Arbitrary<string> {
  const capital = (word: string) => word.charAt(0).toUpperCase() + word.slice(1)
  return fc.constantFrom(...names).chain((name) => {
    const words = name.split(' ')
    const joined = ['_', '-', ''].map((separator) => words.join(separator))
    return fc.constantFrom(...joined, words.map(capital).join(''), words.join('_').toUpperCase())
  })
}

describe('a field that no built-in model uses', () => {
  const form = fc.constantFrom(...forms)
  const value = fc.constantFrom(0, 7, 'x', '', true, false, null)

  it('is rejected by name in every format, unless the user chooses to ignore it', () => {
    const name = fc.oneof(
      spellings('version', 'ttl', 'lease id', 'prev index', 'if absent', 'expires at', 'status'),
      fc.stringMatching(/^zz[a-z]{1,8}$/),
    )
    fc.assert(
      fc.property(form, name, value, fc.nat(), ({ rows, text }, field, content, index) => {
        const all = rows(1)
        const row = index % all.length
        const history = text(all.with(row, { ...all[row], [field]: content }))
        expect(() => verdict(history)).toThrow(
          new RegExp(`^line ${row + 1}: .* the field "${field}" .*custom model`),
        )
        expect(verdict(history, undefined, { ignoredFields: [field] })).toBe('linearizable')
      }),
      { numRuns: 300 },
    )
  })

  it('changes nothing if it is metadata', () => {
    const name = spellings(
      'timestamp',
      'node',
      'node name',
      'log index',
      'request id',
      'latency ms',
    )
    fc.assert(
      fc.property(form, name, value, fc.boolean(), ({ rows, text }, field, content, isGood) => {
        const history = text(rows(isGood ? 1 : null).map((row) => ({ ...row, [field]: content })))
        expect(verdict(history)).toBe(isGood ? 'linearizable' : 'violated')
      }),
      { numRuns: 300 },
    )
  })

  it('reaches a custom model', () => {
    const text = json([
      { process: 0, type: 'invoke', f: 'put', value: 1, ttl: 5, node: 'n1' },
      { process: 0, type: 'ok', f: 'put', value: 1, lease: 9 },
    ])
    const model = sequentialModel<number, OwnCommand, unknown>({ initial: 0, step: () => 0 })
    expect(ownHistory(model, readHistory(text, 'jsonl')).history[0]?.command).toEqual({
      f: 'put',
      value: 1,
      fields: { ttl: 5 },
      resultFields: { lease: 9 },
    })
  })
})

describe('an error code on an operation without a type', () => {
  const history = (fields: Row, found: number | null) =>
    json([
      { process: 0, f: 'write', value: 1, call: 1, return: 2, ...fields },
      { process: 1, f: 'read', value: found, call: 3, return: 4 },
    ])
  /** The verdicts if a later read sees the write, and if it does not. */
  const verdicts = (fields: Row) => [1, null].map((found) => verdict(history(fields, found)))

  it('determines whether the operation took effect, in any spelling', () => {
    const cases = [
      [spellings('ok'), ['linearizable', 'violated']],
      [spellings('err maybe', 'timed out', 'deadline exceeded'), ['linearizable', 'linearizable']],
      [spellings('err version', 'err no key', 'not found'), ['violated', 'linearizable']],
    ] as const
    for (const [codes, expected] of cases) {
      fc.assert(
        fc.property(spellings('err', 'error'), codes, (name, code) => {
          expect(verdicts({ [name]: code })).toEqual(expected)
        }),
        { numRuns: 30 },
      )
    }
    expect(verdicts({ ok: false })).toEqual(['violated', 'linearizable'])
    expect(verdicts({ ok: false, error: 'timeout' })).toEqual(['linearizable', 'linearizable'])
  })

  it('is rejected if unknown, unless a type gives the outcome', () => {
    const error = 'connection reset'
    for (const fields of [{ error }, { error, ok: false }, { error, type: 'ok' }]) {
      expect(() => verdicts(fields)).toThrow('unknown error code "connection reset"')
    }
    expect(verdicts({ error, type: 'fail' })).toEqual(['violated', 'linearizable'])
    expect(verdicts({ error, type: 'info' })).toEqual(['linearizable', 'linearizable'])
  })

  it('can mean that a read found nothing', () => {
    const log = '0 :invoke :read [7 nil]\n0 :ok :read [7 nil] :not-found'
    expect(verdict(log)).toBe('linearizable')
    expect(verdict(`0 :invoke :write [7 1]\n0 :ok :write [7 1]\n${log}`)).toBe('violated')
  })
})

describe('a flat cas', () => {
  const history = (call: Row, type: string, answer: Row, found: string) =>
    [
      { type: 'invoke', f: 'write', value: ['a', 'x'] },
      { type: 'ok', f: 'write', value: ['a', 'x'] },
      { type: 'invoke', f: 'cas', ...call },
      { type, f: 'cas', ...answer },
      { type: 'invoke', f: 'read', value: ['a', null] },
      { type: 'ok', f: 'read', value: ['a', found] },
    ].map((event) => ({ process: 0, ...event }))

  it('means the same as a nested one', () => {
    const value = fc.constantFrom('x', 'z')
    const type = fc.constantFrom('ok', 'fail', 'info')
    const text = fc.constantFrom(json, edn)
    fc.assert(
      fc.property(value, value, value, type, text, (old, next, found, end, write) => {
        const [flat, nested] = [{ value: ['a', old, next] }, { value: ['a', [old, next]] }]
        expect(verdict(write(history(flat, end, flat, found)))).toBe(
          verdict(write(history(nested, end, nested, found))),
        )
      }),
    )
  })

  it('may return true or false', () => {
    const call = { value: ['a', 'x', 'z'] }
    expect(verdict(edn(history(call, 'ok', { value: true }, 'z')))).toBe('linearizable')
    expect(verdict(edn(history(call, 'ok', { value: false }, 'x')))).toBe('violated')
    expect(() => verdict(edn(history(call, 'ok', { value: ['a', 'x', 'y'] }, 'z')))).toThrow(
      'is answered ["x" "y"]',
    )
  })

  it('may have its values in named fields', () => {
    const write = { process: 0, f: 'write', value: 1, call: 1, return: 2 }
    const cas = (fields: Row) =>
      verdict(json([write, { process: 0, f: 'cas', call: 3, return: 4, ...fields }]))
    expect(cas({ old: 1, new: 2 })).toBe('linearizable')
    expect(cas({ expected: 2, value: 3 })).toBe('violated')
    expect(cas({ from: 1, to: 2, result: false })).toBe('violated')
    expect(cas({ from: 1, to: 2, ok: false })).toBe('violated')
    expect(() => cas({ from: 1, to: 2, value: 3 })).toThrow('the field "from"')
  })
})

describe('input that could be misread', () => {
  const whole = (fields: string) => `{"process":0,"f":"write","value":1,"call":1,${fields}}`
  const read = (fields: string) => `{"process":0,"f":"read","call":1,"return":2,${fields}}`

  it.each([
    [whole('"value":2'), 'line 1 has the field "value" twice'],
    [whole('"Value":2'), 'line 1 has the field "Value" twice'],
    [whole('"key":{"a":"b:c","\\u0061":2}'), 'line 1 has the field "\\u0061" twice'],
    ['{"Input":{"Op":1,"Value":1,"value":2},"Call":1}', '"Input" has the field "value" twice'],
    ['{:process 0, :type :invoke, :f :write, :value 1, :Value 2}', 'line 1 has :Value twice'],
    [whole('"end_time":2'), 'line 1 has the field "end_time" but no "return"'],
    [whole('"return":2,"end":3'), 'line 1 has both "return" and "end"'],
    [whole('"return":2,"ok":"false"'), 'line 1 has an "ok" that is neither true nor false'],
    [whole('"return":2,"ok":false,"type":"ok"'), 'has the "type" "ok", but its "ok" is false'],
    [whole('"return":2,"result":false'), 'the write has the field "result" (false)'],
    [whole('"return":2,"op":"read"'), 'the write has the field "op" ("read")'],
    [read('"value":5,"result":"ok"'), 'the read has the field "value" (5)'],
    [read('"value":5,"error":"ErrNoKey"'), 'the read also has a value'],
    ['0 :invoke :read "a"\n0 :ok :read 1', 'line 1: the read has the field "value" ("a")'],
    ['0 :invoke :delete ["a" 1]', 'line 1: the delete has the field "value" (1)'],
    ['0 :invoke :delete ["a" nil]\n0 :ok :delete ["a" false]', 'line 2: the delete has the field'],
    ['0 :invoke :write 1 :version 2', 'line 1: the write has the field "version"'],
    ['0 :invoke :write "a" 1', 'line 1 has "1" after its value'],
    [
      '0 :invoke :write 1\n0 :ok :write 1 :rejected',
      'line 2: the write has the unknown error code',
    ],
    [
      '0 :invoke :write 1\nINFO core - 0 :done :write 1',
      'line 2: "INFO core - 0 :done :write 1" is no',
    ],
    [
      '0 :invoke :write 1\nINFO core - 0 ok write 1',
      'line 2: "INFO core - 0 ok write 1" is not an event',
    ],
    ['0 :invoke :write 1\nINFO core - c1 :invoke :read nil', 'line 2: "INFO core - c1 :invoke'],
    ['0 :invoke :write 1\nINFO core - 0 :ok', 'line 2: "INFO core - 0 :ok" is not an event'],
    [
      '0 :invoke :write 1\n1 :invoke :cas [1 2 3]',
      'line 1: the write has 1; expected a key in front',
    ],
    [`${whole('"return":2')}\n{"Kind":false,"Id":0,"Value":{"Op":0}}`, 'use one form in a file'],
    ['/* run 7 */\n{"process":0}', 'this is not a history: line 1 begins with "/* run 7 */"'],
  ])('is rejected: %s', (text, message) => {
    expect(() => verdict(text)).toThrow(message)
  })

  it("is rejected if the timestamps of a logger contradict a log's lines", () => {
    const log = (...seconds: number[]) =>
      ['1 :invoke :read nil', '1 :ok :read nil', '0 :invoke :write 1', '0 :ok :write 1']
        .map((event, i) => `INFO [2026-01-31 12:00:0${seconds[i]},000] jepsen.util ${event}`)
        .join('\n')
    expect(() => verdict(log(3, 4, 1, 2))).toThrow('line 4: by its timestamp the write ended')
    expect(verdict(log(1, 2, 2, 3))).toBe('linearizable')
  })

  it('is accepted if a thread of a live log stalled between a timestamp and its line', () => {
    const log = [
      '1 0 :invoke :write 1',
      '2 1 :invoke :write 1',
      '3 0 :ok :write 1',
      '4 1 :ok :write 1',
      '6 0 :invoke :write 2',
      '7 0 :ok :write 2',
      '5 1 :invoke :read nil',
      '8 1 :ok :read 2',
    ].map((line) => line.replace(/\d/, 'INFO [2026-01-31 12:00:00,00$&] jepsen.util'))
    expect(verdict(log.join('\n'))).toBe('linearizable')
  })

  it('is rejected if its timestamps and its lines order whole operations differently', () => {
    const events = (name: string, times: number[]) =>
      (forms[0]?.rows(null) ?? []).map((row, index) => ({ ...row, [name]: times[index] }))
    for (const [text, name] of [
      [edn, 'time'],
      [json, 'timestamp'],
    ] as const) {
      expect(() => verdict(text(events(name, [3, 4, 1, 2])))).toThrow(
        'line 4: by its timestamp the read ended before the write of line 2 did',
      )
      expect(() => verdict(text(events(name, [1, 4, 2, 3])))).toThrow('by its timestamp')
      expect(() => verdict(text(events(name, [2, 3, 1, 4])))).toThrow('the read began before')
      expect(() => verdict(text(events(name, [0, 5, 1, 6])))).toThrow('the read began before')
      const numbered = events(name, [3, 4, 1, 2]).map((row, index) => ({ ...row, index }))
      expect(() => verdict(text(numbered))).toThrow('its indexes come later')
      expect(verdict(text(events(name, [1, 3, 2, 4])))).toBe('violated')
    }
  })
})

describe('comment lines', () => {
  it.each(['// run 7', '# run 7', '#run 7', ';; run 7', '# 0 :invoke :read nil'])(
    'such as %j are skipped, and counted as lines',
    (comment) => {
      const texts = [
        ...forms.map(({ rows, text }) => text(rows(1))),
        '0 :invoke :write 1',
        '{ClientId:0 Input:{op:1 value:1} Call:1 Output:0 Return:2}',
      ]
      for (const text of texts) expect(verdict(`${comment}\n\n${text}`)).toBe('linearizable')
      expect(() => verdict(`${comment}\n{"process":0}`)).toThrow(/^line 2 /)
    },
  )
})
