import fc from 'fast-check'
import { expect, test } from 'vitest'
import { anyPartLengths, damaged, type Write, wordsOfWrites } from './testing/conversation.ts'

const bulk = (text: string) => `$${text.length}\r\n${text}\r\n`
const command = (...words: string[]) => `*${words.length}\r\n${words.map(bulk).join('')}`
const script = `\n  if redis.call("get", KEYS[1]) == ARGV[1] then\n${'-- more\n'.repeat(100)}`

const examples: readonly (readonly [...Write, words: string])[] = [
  ['client', command('set', 'lock', 'abc', 'NX', 'PX', '2000'), 'SET: lock abc NX PX 2000'],
  ['server', '+OK\r\n', 'OK'],
  [
    'client',
    command('EVAL', script, '1', 'lock'),
    'EVAL: "if redis.call("get", KEYS[1]) ==…" 1 lock',
  ],
  ['client', command('SET', '', '\x01\r\n*'), 'SET: "" (4 bytes)'],
  [
    'client',
    command('MULTI') + command('INCR', 'n') + command('EXEC'),
    'MULTI + INCR + EXEC: INCR n',
  ],
  ['server', '+OK\r\n+QUEUED\r\n*1\r\n:-1\r\n:0\r\n', 'OK + QUEUED + reply + 1 more: reply [-1]'],
  ['server', '$-1\r\n', 'nil'],
  ['server', '*-1\r\n', 'nil'],
  ['server', '_\r\n', 'nil'],
  ['server', ':7\r\n', '7'],
  ['server', bulk('abc'), 'reply: abc'],
  ['server', '-NOSCRIPT No matching script\r\n', 'error: NOSCRIPT No matching script'],
  ['server', '!3\r\nERR\r\n', 'error: ERR'],
  ['server', `%2\r\n+a\r\n*0\r\n+b\r\n~2\r\n#t\r\n,1.5\r\n`, 'reply: [a, [], b, [true, 1.5]]'],
  ['server', `>2\r\n${bulk('message')}${bulk('hi')}`, 'push: [message, hi]'],
  ['server', '|1\r\n+ttl\r\n:1\r\n:2\r\n', 'reply: 2'],
  ['server', `*99\r\n${':1\r\n'.repeat(99)}`, `reply: [${'1, '.repeat(26)}1…`],
  ['server', '+PONG\r\n', 'PONG'],
]
const writes = examples.map(([side, bytes]): Write => [side, bytes])
const expected = examples.map(([, , words]) => words)

test('commands and replies are put into words, wherever their writes are split', () => {
  expect(wordsOfWrites(writes)).toEqual(expected)
  fc.assert(
    fc.property(anyPartLengths, (lengths) => {
      expect(wordsOfWrites(writes, lengths)).toEqual(expected)
    }),
  )
})

test('a segment with a part of a command has the words of the command', () => {
  const bytes = command('GET', 'key')
  const parts = [bytes.slice(0, 9), bytes.slice(9)].map((part): Write => ['client', part])
  expect(wordsOfWrites(parts)).toEqual(['GET: key', 'GET: key'])
})

test('another protocol is not taken for that of Redis', () => {
  expect(wordsOfWrites([['client', '* hello\r\n']])).toEqual(['data: * hello'])
  expect(wordsOfWrites([['server', '+OK POP3\r\n']])).toEqual(['data: +OK POP3'])
})

test('damaged messages are shown as one short line of printable text', () => {
  fc.assert(
    fc.property(damaged(writes), (changed) => {
      for (const words of wordsOfWrites(changed)) expect(words).toMatch(/^[ -~…]{1,200}$/)
    }),
  )
})
