import {
  byteCount,
  formatInteger,
  formatNumber,
  pluralize,
  timeSpan,
  wallTime,
} from '@quorate/primitives/quantity'
import { describe, expect, test } from 'vitest'
import { cutAtWord, labelled, labelledCommand, noBreakSpace, wrapped } from './text-layout.ts'

describe('text', () => {
  test('wraps at word boundaries', () => {
    expect(wrapped('one two three four', 9)).toEqual(['one two', 'three', 'four'])
    expect(wrapped('one two', 7)).toEqual(['one two'])
    expect(wrapped('', 7)).toEqual([''])
    expect(wrapped('extraordinarily long', 7)).toEqual(['extraordinarily', 'long'])
    expect(wrapped('one two', Number.POSITIVE_INFINITY)).toEqual(['one two'])
    expect(wrapped(`a [10${noBreakSpace}ms] b`, 6)).toEqual(['a', '[10 ms]', 'b'])
  })

  test.each(['819 ms', '2.89 s;', '57 min', '4 kB)', '10 Mbit/s', '64 MiB', '2,000 bytes'])(
    'keeps the number and the unit of %s on one line',
    (figure) => {
      expect(wrapped(`about ${figure} more`, 8)).toEqual(['about', figure, 'more'])
      expect(cutAtWord(`about ${figure} more`, 6 + figure.length)).toBe('about…')
    },
  )

  test('may wrap between a number and a word that only begins like a unit', () => {
    expect(wrapped('node 0 sends', 7)).toEqual(['node 0', 'sends'])
  })

  test('is truncated at a word boundary, with an ellipsis', () => {
    expect(cutAtWord('one two three', 13)).toBe('one two three')
    expect(cutAtWord('one two, three', 13)).toBe('one two…')
    expect(cutAtWord('one two three', 8)).toBe('one two…')
    expect(cutAtWord('extraordinarily', 7)).toBe('extrao…')
    expect(cutAtWord('one two', Number.POSITIVE_INFINITY)).toBe('one two')
  })

  test('after a label wraps with a hanging indent', () => {
    expect(labelled('  name', 8, 'one two three', 16)).toBe('  name  one two\n        three')
  })
})

test('a command wraps between flags without changing how a shell parses it', () => {
  const command = "quorate run raft --fault 'partition:0|1@1s' --chaos --for 60s"
  expect(labelledCommand('again', 6, command, 38)).toBe(
    [
      'again quorate run raft \\',
      "        --fault 'partition:0|1@1s' \\",
      '        --chaos --for 60s',
    ].join('\n'),
  )
  const inline = `quorate run '{"a": "it'\\''s --b c"}'`
  expect(labelledCommand('again', 6, inline, 22)).toBe(
    `again quorate run \\\n        '{"a": "it'\\''s --b c"}'`,
  )
  expect(labelledCommand('again', 6, command, Number.POSITIVE_INFINITY)).toBe(`again ${command}`)
})

test('numbers are formatted for readability', () => {
  expect([formatInteger(1_234_567), pluralize(1, 'node'), pluralize(20, 'node')]).toEqual([
    '1,234,567',
    '1 node',
    '20 nodes',
  ])
  expect([0, 0.789, 22.31, 1_798.4].map(formatNumber)).toEqual(['0', '0.79', '22.3', '1,798'])
  expect([999, 40_400, 1.5e9, 3e21].map(byteCount)).toEqual([
    '999 B',
    '40.4 kB',
    '1.5 GB',
    '3,000,000 PB',
  ])
  expect([0, 500, 2_000, 5_000_000].map(timeSpan)).toEqual(['0 µs', '500 µs', '2 ms', '5 s'])
  expect([0.0042, 1.349, 1_025].map(wallTime)).toEqual(['4.2 ms', '1.35 s', '1,025 s'])
})
