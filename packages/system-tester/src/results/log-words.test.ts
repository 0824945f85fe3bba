import { expect, test } from 'vitest'
import { logWords } from './log-words.ts'

const pino = (msg: string, fields = {}) =>
  `${JSON.stringify({ level: 30, time: 1_700_000_000_000, pid: 7, hostname: 'n0', ...fields, msg })}\n`

test('a line of JSON begins with its message, and lacks the fields that every line has', () => {
  expect(logWords(pino('job added', { id: 'job7' }))).toBe('job added, id "job7"')
})

test('long fields push no message of a step out', () => {
  const log = pino('incoming request', { headers: 'a '.repeat(100) }) + pino('request failed')
  expect(logWords(log)).toMatch(/^incoming request \| request failed, headers "a a .* …$/)
})

test.for(['ready\nlistening', '{"id":7}', '{"level":30,"ti…'])('%j stays as it is', (log) => {
  expect(logWords(log)).toBe(log.replace('\n', ' | '))
})
