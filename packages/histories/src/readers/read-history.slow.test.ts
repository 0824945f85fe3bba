import { scaled } from '@quorate/primitives/testing/scaled'
import { HistoryError } from '@quorate/properties/history'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { datumText } from './datum.ts'
import { guessedFormat, type HistoryFormat, historyFormats, readHistory } from './read-history.ts'

/** Summarizes the operations of a text: process, function, call, return and outcome. */
function short(text: string, format: HistoryFormat = guessedFormat(text)): string[] {
  return readHistory(text, format).operations.map((operation) => {
    const { process, f, key, value, call, return: end, outcome, result } = operation
    const what = [f, ...(key === undefined ? [] : [datumText(key)]), datumText(value)].join(' ')
    return `${process}: ${what} ${call}-${end ?? ''} ${outcome} ${datumText(result)}`
  })
}

const writeAndRead = ['0: write 3 1-3 ok 3', '1: read nil 2-4 ok 3']

describe('the log of a Jepsen test', () => {
  const events = ['0 :invoke :write 3', '1 :invoke :read nil', '0 :ok :write 3', '1 :ok :read 3']
  const prefixes = [
    'INFO  jepsen.util - ',
    'INFO  jepsen.core - ',
    '2017-03-09 01:22:22,321{GMT}\tINFO\t[jepsen worker 2] jepsen.util: ',
    'INFO [2024-01-01 12:00:00,123] jepsen worker 1 - jepsen.util ',
    '2017-03-09T01:22:22.321Z INFO [worker 0] jepsen.util - ',
    '',
  ]

  it.each(prefixes)('is parsed with the prefix %o before events', (prefix) => {
    for (const separator of ['\t', '  ', ' ']) {
      const lines = events.map((event) => prefix + event.replaceAll(' ', separator))
      expect(short(lines.join('\n'))).toEqual(writeAndRead)
      expect(short(lines.join('\r\n'))).toEqual(writeAndRead)
    }
  })

  it('has cas, keys, strings, and errors after or instead of values', () => {
    const log = `INFO  jepsen.util - 0\t:invoke\t:cas\t[3 [1 2]]
INFO  jepsen.util - 1\t:invoke\t:write\t"a b"
INFO  jepsen.util - 0\t:fail\t:cas\t[3 [1 2]]\t:not-found
INFO  jepsen.util - 1\t:info\t:write\t"a b"\tindeterminate: connection (lost
INFO  jepsen.util - 2\t:invoke\t:read\tnil
INFO  jepsen.util - 2\t:fail\t:read\t:timed-out
`
    const { operations } = readHistory(log, 'jepsen')
    expect(short(log)).toEqual([
      '0: cas [3 [1 2]] 1-3 fail [3 [1 2]]',
      '1: write "a b" 2- info "a b"',
      '2: read nil 5-6 fail nil',
    ])
    expect(operations.map(({ hasError }) => hasError)).toEqual([true, true, true])
  })

  it('may have unrelated lines and a nemesis', () => {
    const log = `INFO  jepsen.core - Worker 0 starting
WARN  jepsen.core - Process 3 indeterminate
java.net.SocketTimeoutException: Read timed out
\tat java.net.SocketInputStream.socketRead0(Native Method)

INFO  jepsen.util - :nemesis\t:info\t:start\t"Cut off {:n1 #{:n2}}"
INFO  jepsen.util - 0\t:invoke\t:read\tnil
INFO  jepsen.util - 0\t:ok\t:read\tnil
`
    expect(short(log)).toEqual(['0: read nil 2-3 ok nil'])
    const withoutValue = log.replace('"Cut off {:n1 #{:n2}}"', '')
    expect(readHistory(withoutValue, 'jepsen').faults).toMatchObject([{ f: 'start', value: null }])
    expect(readHistory(log, 'jepsen').faults).toEqual([
      { process: ':nemesis', f: 'start', value: '"Cut off {:n1 #{:n2}}"', line: 6, place: 1 },
    ])
  })

  it('may have hints after values, as other checkers expect', () => {
    const log =
      'INFO  jepsen.util - 6 \t:invoke :write \t38 \t:hint 0\n6 \t:ok :write \t38 \t:hint 2\n'
    expect(short(log)).toEqual(['6: write 38 1-2 ok 38'])
  })

  it('treats keywords as values in successful operations', () => {
    const log = '0 :invoke :write :a\n0 :ok :write :a\n1 :invoke :read nil\n1 :ok :read :a'
    expect(short(log)).toEqual(['0: write :a 1-2 ok :a', '1: read nil 3-4 ok :a'])
  })

  it('may have non-client processes with any name', () => {
    const { faults } = readHistory(
      '0 :invoke :read nil\n:clock-nemesis :info :bump {"n1" 3}',
      'jepsen',
    )
    expect(faults).toMatchObject([{ process: ':clock-nemesis', f: 'bump', line: 2 }])
  })

  it('is rejected at the first line that looks like an event but is invalid', () => {
    expect(() => readHistory('INFO  jepsen.util - 0\t:begin\t:read\tnil', 'jepsen')).toThrow(
      'line 1: "INFO  jepsen.util - 0\\t:begin\\t:read\\tnil" is not an event; expected a line such as "INFO  jepsen.util - 0\\t:invoke\\t:write\\t3"',
    )
    expect(() => readHistory('0 :invoke :write [1', 'jepsen')).toThrow('line 1 opens a [ that')
    expect(() => readHistory('hello\n', 'jepsen')).toThrow(
      'the log has no client events; expected lines such as',
    )
    expect(() => readHistory('0 :invoke :read nil\n0 :ok :read', 'jepsen')).toThrow(
      'line 2: the read is :ok and has no value; nil is a value too',
    )
  })
})

describe('a history in EDN', () => {
  const events = [
    '{:process 0, :type :invoke, :f :write, :value 3}',
    '{:process 1, :type :invoke, :f :read, :value nil}',
    '{:process 0, :type :ok, :f :write, :value 3}',
    '{:process 1, :type :ok, :f :read, :value 3}',
  ]

  it('has one map per event, or a vector or list of them', () => {
    for (const text of [events.join('\n'), `[${events.join('\n ')}]`, `(${events.join(' ')})`]) {
      expect(short(text)).toEqual(writeAndRead)
    }
    expect(short(`; a comment\n${events.join('')}`)).toEqual(writeAndRead)
  })

  it('has records, times, indices, errors, keys, and any other Jepsen fields', () => {
    const text = `#jepsen.history.Op{:index 0, :time 31, :type :invoke, :process 0, :f :cas, :value [0 [1 2]]}
#jepsen.history.Op{:index 1, :time 32, :type :info, :process :nemesis, :f :kill, :value {"n1" #{:all}}}
{:type :invoke, :f :get, :process 1, :key "k", :value nil, :index 2, :exception nil}
{:type :info, :f :cas, :process 0, :value [0 [1 2]], :index 3, :error [:timeout "after \\"5\\" s"],
 :exception #error {:via [{:type java.net.SocketException}] :at #object[java.net.Socket 0x5f2 "x"]}}
{:type :ok, :f :get, :process 1, :key "k", :value "", :index 4}`
    expect(short(text)).toEqual(['0: cas [0 [1 2]] 1- info [0 [1 2]]', '1: get "k" nil 3-5 ok ""'])
    const { faults, operations } = readHistory(text, 'edn')
    expect(faults).toMatchObject([{ process: ':nemesis', f: 'kill', line: 2 }])
    expect(operations.map(({ hasError }) => hasError)).toEqual([true, false])
  })

  it('is ordered by its indices, if it has them', () => {
    const numbered = events.map((event, index) => event.replace('{', `{:index ${index}, `))
    expect(short(numbered.toReversed().join('\n'))).toEqual(writeAndRead)
    const unnumbered = events.map((event) => event.replace('{', '{:index -1, '))
    expect(short(unnumbered.join('\n'))).toEqual(writeAndRead)
  })

  it('is rejected at the first map that is not an event', () => {
    const complaints: [string, string][] = [
      ['{:type :invoke, :f :read}', 'line 1 has no :process; expected an event such as {'],
      ['{:process 0, :f :read}', 'line 1 has no :type; expected'],
      [
        '{:process nil, :type :invoke, :f :read}',
        'line 1 has the :process nil; expected a number or a name',
      ],
      ['{:process 0, :type :invoke, :f :read, :f :write}', 'line 1 has :f twice'],
      ['[]', 'the history has no client operations'],
      ['{:process 0, :type :begin, :f :read}', 'line 1 has the :type begin; expected :invoke'],
      ['[1 2]', 'line 1 has no map; expected an event such as {:process 0'],
      [`[${events[0]}\n`, 'line 2 ends before the history does, with ]'],
      [`[${events[0]}]\n${events[2]}`, 'line 2 continues after the end of the history'],
      [
        `${events[0]}\n${events[0]}`,
        'line 2: process 0 invokes write while its write of line 1 is pending',
      ],
      [events[2] as string, 'line 1: process 0 ends write and has no pending operation'],
      [
        events.map((event) => event.replace('{', '{:index 4, ')).join('\n'),
        'line 2 has the index 4, as has line 1: each event needs one of its own, or none',
      ],
      [
        '{:process :a, :type :invoke, :f :read}',
        'line 1: process :a has an event of type invoke; a client is a number or a string, and other processes, such as :nemesis, have only info events',
      ],
      [
        '{:process 0, :type :invoke, :f :put, :key 1}\n{:process 0, :type :ok, :f :put, :key 2}',
        'line 2: process 0 ends put with the key 2, but invoked it in line 1 with the key 1',
      ],
      [
        '{:process 0, :type :invoke, :f :put}\n{:process 0, :type :ok, :f :put, :key 2}',
        'invoked it in line 1 with no key',
      ],
      [
        `${events[0]}\n{:process 0, :type :ok, :f :read, :value 3}`,
        'line 2: process 0 ends read, but its pending operation from line 1 is write',
      ],
    ]
    for (const [text, complaint] of complaints) {
      expect(() => readHistory(text, 'edn')).toThrow(complaint)
      expect(() => readHistory(text, 'edn')).toThrow(HistoryError)
    }
  })
})

describe('a process whose operation has an unknown outcome', () => {
  it('leaves it pending, and may continue', () => {
    const text = `{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :info, :f :write, :value 1}
{:process 0, :type :invoke, :f :write, :value 2}`
    expect(short(text)).toEqual(['0: write 1 1- info 1', '0: write 2 3- info nil'])
  })
})

describe('a history in JSON', () => {
  const events = [
    '{"process":0,"type":"invoke","f":"write","value":3}',
    '{"process":1,"type":"invoke","f":"read","value":null}',
    '{"process":0,"type":"ok","f":"write","value":3}',
    '{"process":1,"type":"ok","f":"read","value":3}',
  ]

  it('has one object per line, or an array of them', () => {
    for (const text of [
      events.join('\n'),
      `\ufeff${events.join('\n\n')}\n`,
      `[${events.join(',')}]`,
      `[\n  ${events.join(',\n  ')}\n]\n`,
    ]) {
      expect(short(text)).toEqual(writeAndRead)
    }
  })

  it('may span lines, as jq and editors write it', () => {
    const objects = events.map((event) => JSON.parse(event))
    const pretty = objects.map((object) => JSON.stringify(object, null, 2))
    for (const text of [
      pretty.join('\n'),
      pretty.join('\n\n,'),
      JSON.stringify(objects, null, '\t'),
      events.join(' '),
      events.join('\r\n'),
      events.join('\r'),
      `\`\`\`json\n${events.join('\n')}\n\`\`\`\n`,
      events.join(',\n').replaceAll(':', ':\u00a0'),
    ]) {
      expect(short(text)).toEqual(writeAndRead)
    }
    const torn = `${pretty[0]}\n${pretty[1]?.replace('"f":', '"f"')}`
    expect(() => short(torn)).toThrow('line 10 is not valid JSON: Expected')
  })

  it('may have its names and types in any letter case, and numbers in quotes', () => {
    const text = [
      '{"Process":0,"Type":"INVOKE","F":"write","Value":3,"Time":"1"}',
      '{"process":"0","type":" Ok ","f":"write","value":3,"time":2}',
    ].join('\n')
    expect(short(text)).toEqual(['0: write 3 1-2 ok 3'])
    const edn = '{:process 0, :type :INVOKE, :f :write, :value 3}\n{:process 0 :type :Ok :f :write}'
    expect(short(edn)).toEqual(['0: write 3 1-2 ok nil'])
    expect(short('0 :Invoke :write 3\n0 :OK :write 3')).toEqual(['0: write 3 1-2 ok 3'])
  })

  it('parses identically in any layout', () => {
    const space = fc.constantFrom('', ' ', '\n', '\r\n', '\t', '\u00a0', '\n\n  ')
    const value = fc.oneof(fc.jsonValue({ maxDepth: 2 }), fc.constantFrom('} {', '"', '\\', ']\n'))
    fc.assert(
      fc.property(fc.array(value, { minLength: 1 }), fc.array(space), (values, spaces) => {
        const texts = values.map((item, n) =>
          JSON.stringify({ process: n, type: 'invoke', f: 'write', value: item }),
        )
        let next = 0
        const laidOut = texts.map((text) =>
          // Between tokens, outside string literals.
          text.replace(/("(?:[^"\\]|\\.)*")|[{}[\],:]/g, (token) => {
            return `${token}${spaces[next++ % (spaces.length + 1)] ?? ''}`
          }),
        )
        const read = (text: string) => readHistory(text, 'jsonl').operations.map((one) => one.value)
        const expected = read(texts.join('\n'))
        expect(read(laidOut.join('\n'))).toEqual(expected)
        expect(read(`[${laidOut.join()}]`)).toEqual(expected)
      }),
      { numRuns: scaled(150) },
    )
  })

  it('is ordered by its times, if all events have one', () => {
    const times = [10, 15, 20, 9007199254740993n]
    const timed = events.map((event, index) => event.replace('{', `{"time":${times[index]},`))
    expect(short(timed.toReversed().join('\n'))).toEqual(writeAndRead)
    const some = [timed[0], ...events.slice(1)].join('\n')
    expect(() => short(some)).toThrow('line 2 has no "time", but line 1 has one')
  })

  it('may have whole operations with overlapping times', () => {
    const text = `{"client":"a","f":"write","value":3,"call":10,"return":20}
{"client":"b","f":"read","value":3,"call":20,"return":1700000000000000001}
{"client":"b","f":"read","value":3,"call":1700000000000000002,"return":1700000000000000003}
{"client":"a","f":"cas","value":[3,4],"call":30,"return":40,"ok":false}
{"client":"a","f":"write","value":5,"call":50}
{"client":"a","f":"enqueue","value":5,"call":60,"return":60,"result":{"at":1}}`
    expect(short(text)).toEqual([
      'a: write 3 1-2 ok 3',
      'b: read 3 2-7 ok 3',
      'a: cas [3 4] 3-4 fail [3 4]',
      'a: write 5 5- info 5',
      'a: enqueue 5 6-6 ok {"at" 1}',
      'b: read 3 8-9 ok 3',
    ])
  })

  it('may have keywords with their colon', () => {
    const text = '{"process":0,"type":":invoke","f":":write","value":3}'
    expect(short(text)).toEqual(['0: write 3 1- info nil'])
  })

  it('mentions that events are ordered by time if a completion comes first', () => {
    const text = `{"process":0,"type":"invoke","f":"write","value":3,"time":2}
{"process":0,"type":"ok","f":"write","value":3,"time":1}`
    expect(() => short(text)).toThrow(
      'an invoke must come first; events are in the order of their times',
    )
  })

  it('may have results in a separate field', () => {
    const text = `{"process":0,"type":"invoke","f":"cas","value":[1,2]}
{"process":0,"type":"ok","f":"cas","value":[1,2],"result":false}`
    expect(short(text)).toEqual(['0: cas [1 2] 1-2 ok false'])
  })

  it('recognizes a nemesis by its name', () => {
    const nemesis = '{"process":"nemesis","type":"info","f":"start","value":"n1"}'
    const { operations, faults } = readHistory(`${nemesis}\n${events[0]}`, 'jsonl')
    expect(faults).toMatchObject([{ f: 'start' }])
    expect(operations).toMatchObject([{ f: 'write' }])
    expect(() => readHistory(nemesis, 'jsonl')).toThrow('the history has no client operations')
  })

  it('is rejected at the first invalid line', () => {
    const complaints: [string, string][] = [
      ['{"process":0', 'line 1 is not valid JSON: '],
      [`${events[0]}\n[1]`, 'line 2 is not an object; expected {"process":0,"type":"invoke"'],
      [`[${events[0]},\n\n 5]`, 'line 3 is not an object'],
      [`[${events[0]},`, 'line 1 ends before the history does, with ]'],
      [`[${events[0]}] []`, 'line 1 continues after the end of the history'],
      ['{"process":0,"f":"read"}', 'line 1 has neither "type" nor "call"'],
      ['{"process":0,"type":"go","f":"read"}', 'line 1 has the "type" "go"; expected "invoke"'],
      ['{"type":"ok","f":"read"}', 'line 1 has no "process" (or "client"), a number or a name'],
      ['{"process":0,"type":"ok"}', 'line 1 has no "f", such as "read" or "write"'],
      ['{"process":0,"f":"read","call":5,"return":4}', 'line 1 returns at 4, before its call at 5'],
      ['{"process":0,"f":"read","call":"now"}', 'line 1 has the "call" "now"; expected a number'],
      ['{"process":0,"f":"read","call":5,"type":"ok"}', 'line 1 is "ok" and has no "return"'],
    ]
    for (const [text, complaint] of complaints) {
      expect(() => readHistory(text, 'jsonl')).toThrow(complaint)
      expect(() => readHistory(text, 'jsonl')).toThrow(HistoryError)
    }
    const deep = `{"process":0,"type":"ok","f":"read","value":${'['.repeat(1e5)}${']'.repeat(1e5)}}`
    expect(() => readHistory(deep, 'jsonl')).toThrow(HistoryError)
  })
})

describe('the format', () => {
  it('is detected from the content, or else reported as unknown', () => {
    expect(guessedFormat('\n {"process":0}')).toBe('jsonl')
    expect(guessedFormat('[ {"process":0}]')).toBe('jsonl')
    expect(guessedFormat('```json\n{"process":0}\n```\n')).toBe('jsonl')
    expect(guessedFormat(';; history\n{:process 0}')).toBe('edn')
    expect(guessedFormat('[{:process 0}]')).toBe('edn')
    expect(guessedFormat('{"a" 1, :process 0}')).toBe('edn')
    expect(guessedFormat('{:process 0 :type :invoke :f :read :value nil}')).toBe('edn')
    expect(guessedFormat('[{:process 0 :type :invoke :f :read}]')).toBe('edn')
    expect(guessedFormat('[worker 0] INFO jepsen.util - 0 :invoke :read nil')).toBe('jepsen')
    expect(() => guessedFormat(' \n')).toThrow('the file is empty')
    expect(() => guessedFormat('hello')).toThrow('this is not a history')
    expect(() => guessedFormat("{'process': 0}")).toThrow('line 1 is a Python dict')
    expect(guessedFormat('[{ClientId:0 Input:{op:0}}]')).toBe('jsonl')
  })
})

describe('any file', () => {
  it('is either parsed or rejected', () => {
    const piece = fc.constantFrom(
      '{',
      '}',
      '[',
      ']',
      '"',
      ':',
      ',',
      '\n',
      ' ',
      '\t',
      '0',
      '1',
      '\\',
      '#',
      '#_',
      'nil',
      'null',
      ':process',
      '"process":',
      '0 ',
      ':type ',
      '"type":',
      ':invoke',
      ':ok',
      '"ok"',
      ':f ',
      ':read',
      '"f":"read"',
      ':value ',
      '"value":',
      '"call":',
      '"return":',
      ':info',
      '{:process 0, :type :invoke, :f :read}\n',
      '{"process":0,"type":"invoke","f":"read"}\n',
      '0\t:invoke\t:read\tnil\n',
      '0\t:ok\t:read\t1\n',
    )
    fc.assert(
      fc.property(
        fc.array(fc.oneof({ weight: 4, arbitrary: piece }, fc.string()), { maxLength: 25 }),
        (pieces) => {
          const text = pieces.join('')
          for (const format of historyFormats) {
            try {
              readHistory(text, format)
            } catch (error) {
              expect(error).toBeInstanceOf(HistoryError)
            }
          }
        },
      ),
      { numRuns: scaled(1500) },
    )
  })
})
