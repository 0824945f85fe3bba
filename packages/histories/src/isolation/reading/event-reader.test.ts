import { HistoryError } from '@quorate/properties/history'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { EventReader } from './event-reader.ts'

function read(text: string, pieceLength = text.length) {
  const events: { type: unknown; process: unknown; value: unknown; line: number }[] = []
  const reader = new EventReader(({ type, process, value }, line) =>
    events.push({ type, process, value, line }),
  )
  for (let at = 0; at < text.length; at += pieceLength)
    reader.write(text.slice(at, at + pieceLength))
  reader.end()
  return events
}

const scalar = fc.oneof(
  fc.nat(),
  fc.integer(),
  fc.constant(null),
  fc.bigInt({ min: 2n ** 53n, max: 2n ** 64n }),
  fc.string({ unit: fc.constantFrom('a', '{', '}', ']', ';', '"', '\\', '\n', 'é') }),
)
const event = fc.record({
  type: fc.constantFrom('invoke', 'ok', 'fail', 'info'),
  process: fc.nat(),
  value: fc.array(
    fc.tuple(fc.constant('r'), fc.nat(), fc.oneof(scalar, fc.array(scalar, { maxLength: 3 }))),
    { maxLength: 3 },
  ),
})

function edn(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(edn).join(' ')}]`
  if (value === 'r') return ':r'
  return typeof value === 'string' ? JSON.stringify(value) : json(value).replace('null', 'nil')
}

function json(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(json).join(',')}]`
  return typeof value === 'bigint' ? String(value) : JSON.stringify(value)
}

type Event = { type: string; process: number; value: unknown }

const notations: Record<string, (one: Event) => string> = {
  EDN: (one) =>
    `{:type :${one.type}, :time 1767225600000000000, :value ${edn(one.value)}, :process ${one.process}}`,
  'EDN records with comments': (one) =>
    `#jepsen.history.Op{:type :${one.type} ; a }\n :error {:via [a.B \\} #{1}]} :value ${edn(one.value)} :process ${one.process}}`,
  JSON: (one) =>
    `{"type":"${one.type}","time":1767225600000000000,"value":${json(one.value)},"process":${one.process}}`,
  'indented JSON': (one) =>
    `{\n  "type": "${one.type}", "error": {}\n, "value": ${json(one.value)},\n  "process": ${one.process}\n}`,
}

const layout = fc.constantFrom(
  ['', '\n', ''],
  ['\ufeff', '\r\n', '\r\n'],
  ['[', ',\n', ']\n'],
  ['[', ',', ']'],
  ['', '', ''],
)

test.each(Object.entries(notations))(
  '%s is read in any layout, and from pieces of any length',
  (_, write) => {
    fc.assert(
      fc.property(
        fc.array(event, { maxLength: 5 }),
        layout,
        fc.integer({ min: 1, max: 300 }),
        (events, [before, between, after], pieceLength) => {
          const texts = events.map(write)
          const lineOf = (i: number) =>
            texts
              .slice(0, i)
              .map((text) => text + between)
              .join('')
              .split('\n').length
          expect(read(before + texts.join(between) + after, pieceLength)).toEqual(
            events.map((one, i) => ({ ...one, line: lineOf(i) })),
          )
        },
      ),
    )
  },
)

test('a damaged text is read or refused with its line, however it is cut into pieces', () => {
  const outcome = (text: string, pieceLength?: number) => {
    try {
      return read(text, pieceLength)
    } catch (error) {
      if (!(error instanceof HistoryError)) throw error
      return /^line \d+ /.exec(error.message)?.[0]
    }
  }
  const damage = fc.string({ unit: fc.constantFrom(...'{}[]()"\\#;:, \n0a'), maxLength: 2 })
  fc.assert(
    fc.property(
      fc.array(event, { minLength: 1, maxLength: 3 }),
      fc.constantFrom(...Object.values(notations)),
      fc.nat(),
      damage,
      (events, write, position, inserted) => {
        const whole = events.map(write).join('\n')
        const at = position % whole.length
        const text = whole.slice(0, at) + inserted + whole.slice(at + 1)
        expect(outcome(text)).toBeDefined()
        expect(outcome(text, 7)).toEqual(outcome(text))
      },
    ),
    { numRuns: 300 },
  )
})

test('the fast path accepts exactly the JSON that JSON.parse accepts', () => {
  const whole =
    '{"type":"ok","time":10.5e3,"process":10,"value":[["r",-1,[0,null,"a"]], ["w",2,3]]}'
  for (let at = 1; at < whole.length - 1; at++) {
    for (const inserted of ['', ...'0-.e,:[]" ']) {
      const text = whole.slice(0, at) + inserted + whole.slice(at + 1)
      let parsed: Record<string, unknown>
      try {
        parsed = JSON.parse(text)
      } catch {
        expect(() => read(text), text).toThrow(HistoryError)
        continue
      }
      const { type, process, value } = parsed
      expect(read(text)).toEqual([{ type, process, value, line: 1 }])
    }
  }
})

test.each([
  ['{:type :ok}\n{:type :ok, :value [[:r', /^line 2 begins an event that is never closed/],
  ['[{"type":"ok"},\n', /^line 2 ends before the history does, with \]/],
  ['[{"type":"ok"}]\n{}', /^line 2 continues after the end/],
  ['{"type":"ok"}\n{"type":ok}\n', /^line 2 is not valid JSON/],
  ['{:type :ok}\n\n{:type :ok :type :fail}', /^line 3 has :type twice/],
  ['\nno history\n{:type :ok}', /^line 2 has "no history"; expected an event in EDN or JSON/],
  ['{:type :ok}\n0 :ok :txn []', /^line 2 has "0 :ok :txn \[\]"; expected an event in EDN or JSON/],
  ['0 :invoke :txn []\njepsen.util - 0 :ok', /^line 2: "jepsen.util - 0 :ok" is not an event/],
  ['0 :invoke :txn []\n0 :ok :txn [[:r 1', /^line 2 /],
  ['log: 0 :invoke :txn []\nlog: 0 ok :txn []', /^line 2: .* is not an event/],
  ['log: 0 :invoke :txn []\nlog: 0 :okay :txn []', /^line 2: .* is not an event/],
  ['log: 0 :invoke :txn []\nlog: 0 :ok txn []', /^line 2: .* is not an event/],
  ['run 3\n{:type :ok :process 0 :f :txn :value []}', /^line 1 has "run 3"; expected an event/],
  ['run 3\n{:process 0 :type :info :f :txn}', /^line 1 has "run 3"; expected an event/],
])('%j is refused with %s', (text, message) => {
  expect(() => read(text)).toThrow(message)
})

test.each(['# recorded on Monday', '#Monday', '#', '// {"type":"ok"}', '  ; a remark'])(
  'the line %j is a comment in JSON and in EDN, however the text is cut',
  (comment) => {
    for (const event of ['{"type":"ok"}', '{:type :ok}', '#jepsen.history.Op\n{:type :ok}']) {
      const text = [comment, event, comment, event, comment].join('\n')
      for (const pieceLength of [1, text.length]) {
        expect(read(text, pieceLength).map(({ type }) => type)).toEqual(['ok', 'ok'])
      }
    }
  },
)

test('an event after a tag is not taken for a comment', () => {
  expect(read('#jepsen.history.Op{:type :ok}\n#op \t{:type :info}')).toMatchObject([
    { type: 'ok', line: 1 },
    { type: 'info', line: 2 },
  ])
})

test.each([
  '',
  'INFO  jepsen.util - ',
  '[worker 5] jepsen.util: ',
  '2026-01-01 12:00:00,970{GMT}\tINFO\t',
])('a Jepsen log with the prefix %j is read, however the text is cut', (prefix) => {
  const lines = [
    'Running test {:name "append"}',
    '5\t:invoke\t:txn\t[[:append 1 2] [:r 1 nil]]',
    ':nemesis\t:info\t:start\tnil',
    '5\t:ok\t:txn\t[[:append 1 2] [:r 1 [2]]]',
    '6\t:fail\t:txn\t[[:r 1 nil]]\t:conflict',
  ].map((line) => prefix + line)
  const text = lines.toSpliced(1, 0, '# 4 :invoke :txn []').join('\r\n')
  const append = ['append', 1, 2]
  for (const pieceLength of [1, text.length]) {
    expect(read(text, pieceLength)).toEqual([
      { type: 'invoke', process: 5, value: [append, ['r', 1, null]], line: 3 },
      { type: 'info', process: ':nemesis', value: 'nil', line: 4 },
      { type: 'ok', process: 5, value: [append, ['r', 1, [2]]], line: 5 },
      { type: 'fail', process: 6, value: [['r', 1, null]], line: 6 },
    ])
  }
})
