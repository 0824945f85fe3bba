import { expect, test } from 'vitest'
import { workerHint } from '../queue/worker-flags.ts'
import { parseRedisAddress, withoutRedisPassword } from './redis-address.ts'

test('the password comes from the environment unless the URL has one', () => {
  expect(parseRedisAddress('redis://app@host', '5%@/').url).toBe('redis://app:5%25%40%2F@host')
  expect(parseRedisAddress('valkey://:own@host', 'other').url).toBe('redis://:own@host')
  expect(parseRedisAddress('redis://host?password=own', 'other').url).not.toContain('other')
})

test.each([
  'redis://:secret%@host',
  'redis://:se/cret@host',
  'redis://app:12/secret@host',
  'redis://app:12?secret@host',
  'redis://app:12#secret@host',
])('%s is refused with advice, and without the password', (text) => {
  expect(() => parseRedisAddress(text)).toThrow(
    /^--redis is not a valid URL: percent-encode .* QUORATE_REDIS_PASSWORD$/,
  )
  expect(withoutRedisPassword(`--redis=${text}`)).toMatch(/^--redis=redis:\/\/(app@)?host$/)
})

test('a database must be a number', () => {
  expect(() => parseRedisAddress('redis://host/jobs')).toThrow('its database as a number')
})

test.each([
  ['redis://host:1', [], ', quorate worker --redis redis://host:1'],
  ['redis://secret@host', [], ', quorate worker --redis redis://host'],
  [
    'rediss://app:secret@host/3',
    ['./a.ts', 'my b.ts'],
    " with the password in QUORATE_REDIS_PASSWORD, quorate worker --redis rediss://app@host/3 --protocol ./a.ts --protocol 'my b.ts'",
  ],
  [
    'redis://host?password=secret',
    [],
    ' with the password in QUORATE_REDIS_PASSWORD, quorate worker --redis redis://host',
  ],
])('the hint for %s has all that a worker needs, except the password', (text, files, hint) => {
  expect(workerHint(parseRedisAddress(text, ''), { id: '1.0.0', files })).toBe(
    `Waiting for workers: on any machine${hint}`,
  )
  expect(withoutRedisPassword(text)).not.toMatch(/[:=]secret/)
})
