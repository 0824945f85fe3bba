import { Random } from '@quorate/primitives/random'
import { expect, test } from 'vitest'
import { ConnectionWords } from './connection-words.ts'
import type { Side } from './segment-words.ts'

declare function btoa(bytes: string): string

const command = (...words: string[]) =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`

/** What each of these writes on one connection is. */
function outputsOf(...writes: (readonly [Side, string])[]) {
  const words = new ConnectionWords(1)
  return writes.map(([side, bytes]) =>
    words.outputOf(side, words.wrote(side, btoa(bytes)), btoa(bytes)),
  )
}

const sent = (...writes: string[]) =>
  outputsOf(...writes.map((bytes) => ['client', bytes] as const)).map((one) => one?.words)

test('a command of Redis is named without its ids and values', () => {
  expect(
    sent(
      command('HELLO', '3') + command('CLIENT', 'SETINFO'),
      command('hset', 'payments', 'job9', '1'),
      command('SET', 'lock:order:17', 'd92099c4-0000-4000-8000-00000000f16a'),
      command('MULTI') + command('LREM', 'active', '1', 'job9') + command('EXEC'),
    ),
  ).toEqual([undefined, 'sends HSET payments', 'sends SET lock:order:*', 'sends LREM active'])
})

test('a transaction is named by its first write', () => {
  const pop = [['MULTI'], ['LRANGE', 'jobs', '0', '9'], ['DEL', 'jobs'], ['EXEC']]
  expect(sent(pop.map((words) => command(...words)).join(''))).toEqual(['sends DEL jobs'])
})

test('a script has one name, whether it is sent as text or as a hash', () => {
  const [asText, asHash] = sent(
    command('EVAL', 'return 1', '1', 'jobs:7', 'now'),
    command('EVALSHA', 'e0e1f9fabfc9d4800c877a703b823ac0578ff8db', '1', 'jobs:8', 'later'),
  )
  expect([asText, asHash]).toEqual(['sends EVAL jobs:* with 2 arguments', asText])
})

test('an answer in HTTP is named by its route, and a body is no output of its own', () => {
  expect(
    outputsOf(
      ['client', 'POST /v1/orders/17/pay?retry=1 HTTP/1.1\r\ncontent-length: 2\r\n\r\n'],
      ['client', '{}'],
      ['server', 'HTTP/1.1 201 Created\r\n\r\n'],
      ['client', 'GET /v1/orders HTTP/1.1\r\n\r\n'],
    ),
  ).toEqual([
    { words: 'sends POST /v1/orders/*/pay', isRead: false },
    undefined,
    { words: 'answers 201 to POST /v1/orders/*/pay', isRead: false },
    { words: 'sends GET /v1/orders', isRead: true },
  ])
})

test('an answer without a request is named by its status', () => {
  const timeout = 'HTTP/1.1 408 Request Timeout\r\n\r\n'
  expect(outputsOf(['server', timeout])).toEqual([{ words: 'answers 408' }])
})

test('a message of an unknown protocol is named by its first words', () => {
  expect(sent('{"type":"append","term":3}\n', '\x00\x01\x02')).toEqual([
    'sends data type append',
    'sends data',
  ])
})

test('any bytes give a short name in ASCII, or none', () => {
  const random = new Random(1)
  const pieces = ['*', '$', '2', '\r\n', 'GET /', ' HTTP/1.1', 'HTTP/1.1 101', '\xff', '\0', 'EVAL']
  for (let i = 0; i < 500; i += 1) {
    const bytes = () => Array.from({ length: 1 + random.below(12) }, () => random.pick(pieces))
    for (const words of sent(bytes().join(''), bytes().join('')))
      expect(words ?? 'none').toMatch(/^[ -~]{1,200}$/)
  }
})
