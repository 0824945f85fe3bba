import { expect, test } from 'vitest'
import { logExcerpt } from './log-excerpt.ts'

const crashWith = (fields: number) =>
  [
    'AbortError: connection lost',
    '    at flush (/app/client.js:1:1) {',
    ...Array.from({ length: fields }, (_, index) => `  field${index}: 1,`),
    '}',
    '',
    'Node.js v24.0.0',
  ].join('\n')

test('the message of an uncaught error is shown although its fields fill the excerpt', () => {
  expect(logExcerpt('server', crashWith(30), true).slice(1, 4)).toEqual([
    '│ AbortError: connection lost',
    '│ …',
    '│   field21: 1,',
  ])
})

test('a message that is in the excerpt is shown once', () => {
  const lines = logExcerpt('server', crashWith(2), true)
  expect(lines.filter((line) => /AbortError|…/.test(line))).toHaveLength(1)
})

test('an error that other output has followed is not brought back', () => {
  const log = `${crashWith(30)}\nlistening again`
  expect(logExcerpt('server', log, true).join()).not.toContain('AbortError')
})
