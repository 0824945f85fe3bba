import fc from 'fast-check'
import { expect, test } from 'vitest'
import { visibleLines, visibleText } from './visible-text.ts'

test('escapes terminal control characters, and keeps printable text', () => {
  expect(visibleText('\x1b[31mred\x07\x9b2J\r\n\tä→🙂')).toBe(
    '\\u001b[31mred\\u0007\\u009b2J\\r\\n\\tä→🙂',
  )
  expect(visibleLines('one\n\ttwo\u202e\x7f')).toBe('one\n\ttwo\\u202e\\u007f')
})

test('escaping invisible characters does not change the value of JSON', () => {
  const text = fc.string({ unit: 'binary', maxLength: 20 })
  fc.assert(
    fc.property(fc.oneof(text, fc.constantFrom('\x9b', '\u2028', '\x1b]0;x\x07')), (value) => {
      const json = visibleLines(JSON.stringify([value]))
      expect(json).not.toMatch(/[\p{Cc}\u202a-\u202e]/u)
      expect(JSON.parse(json)).toEqual([value])
    }),
  )
})
