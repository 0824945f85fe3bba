import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { parse, stringify } from 'yaml'
import { dataIn, lineMeant } from './data-text.ts'
import { withoutRows, withRows } from './number-rows.ts'

const number = fc.double({ min: -1e6, max: 1e6, noNaN: true }).map((value) => value + 0)
const matrix = fc.array(fc.array(fc.option(number), { maxLength: 5 }), { maxLength: 5 })

describe('YAML data', () => {
  test('parses identically when rows of numbers are read separately', () => {
    const data = fc.record({
      regions: fc.array(fc.constantFrom('a', 'row 0 of numbers', '- 5', 'b: 1')),
      roundTripMs: matrix,
      others: fc.array(fc.oneof(number, fc.string(), matrix), { maxLength: 4 }),
    })
    fc.assert(
      fc.property(data, fc.boolean(), (content, inBrackets) => {
        const text = inBrackets
          ? `a: 1\nrows:\n${content.roundTripMs.map((row) => `  - [${row.map(String).join(', ')}] # a row\n`).join('')}`
          : stringify(content)
        const taken = withoutRows(text)
        const whole = withRows(parse(taken.text), taken)
        if (whole !== undefined) expect(whole).toEqual(parse(text))
      }),
    )
  })

  test('with unbounded nesting gets a one-line error', () => {
    for (const [open, close] of [
      ['[', ']'],
      ['{"a":', '}'],
    ] as const) {
      const text = `${open.repeat(10_000)}1${close.repeat(10_000)}`
      expect(() => dataIn(text)).toThrow(/^it is nested too deeply at line 1, column \d+$/)
    }
  })

  test('with several documents is rejected, with the location of the second', () => {
    expect(() => dataIn('a: 1\n---\nb: 2\n')).toThrow(
      /^it has more than one document: a second one begins at line 2, column 1$/,
    )
  })

  test('parses quickly for a large network, because its numbers bypass the YAML parser', () => {
    const rows = Array.from({ length: 300 }, (_, i) =>
      Array.from({ length: 300 }, (_, j) => i + j / 10),
    )
    const network = { regions: rows.map((_, i) => `r${i}`), roundTripMs: rows }
    for (const text of [
      stringify(network),
      `roundTripMs:\n${rows.map((row) => `- [${row}]`).join('\n')}`,
    ]) {
      expect(withoutRows(text).text.length).toBeLessThan(20_000)
      expect(dataIn(text)).toHaveProperty('roundTripMs', rows)
    }
    expect(dataIn(JSON.stringify(network))).toEqual(network)
  })

  test('rejects duplicate keys, in JSON as in YAML', () => {
    expect(dataIn('{"a": "b\\": ", "c": {"a": 1}}')).toEqual({ a: 'b": ', c: { a: 1 } })
    expect(() => dataIn('{"a": 1, "a": 2}')).toThrow(/^Map keys must be unique/)
    expect(dataIn('// mine\n{"a": 1,}')).toEqual({ a: 1 })
  })
})

test('an error points to the line with the quoted text or the named setting', () => {
  const text = 'protocol: rafft\nnodes: 0\nfaults:\n  - loss:5%@0s\n  - crash:9@5s\n'
  expect(lineMeant("unknown protocol 'rafft': the protocols are paxos, raft", text)).toBe(1)
  expect(lineMeant('nodes must be at least 1, not 0', text)).toBe(2)
  expect(lineMeant("fault 'crash:9@5s': there is no node 9", text)).toBe(5)
  expect(lineMeant('faults[1] must be a string, not 5', text)).toBe(5)
  expect(lineMeant('nothing of the kind', text)).toBeUndefined()
})

test('JSON may have comments anywhere outside its strings', () => {
  const text = '/* a\n b */ { // c\n"path": "a//b/*c*/", // d\n"nodes": 3 // e\n}'
  expect(dataIn(text)).toEqual({ path: 'a//b/*c*/', nodes: 3 })
})
