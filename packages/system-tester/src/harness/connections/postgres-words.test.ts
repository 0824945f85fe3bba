import fc from 'fast-check'
import { expect, test } from 'vitest'
import { postgresMessage as message } from '../../messages/postgres-messages.ts'
import { PostgresWords } from './postgres-words.ts'
import { joined, type Side } from './segment-words.ts'

const startup = message('', '\0\x03\0\0user\0app\0database\0shop\0\0')
const value = (text: string) => `\0\0\0${String.fromCharCode(text.length)}${text}`
const ready = (status: string) => message('Z', status)
const query = (sql: string) => message('Q', `${sql}\0`)
const done = (tag: string, status: string) => message('C', `${tag}\0`) + ready(status)
const execute = (name: string, ...values: string[]) =>
  message(
    'B',
    `\0${name}\0\0\0\0${String.fromCharCode(values.length)}${values.map(value).join('')}\0\0`,
  ) +
  message('E', '\0\0\0\0\0') +
  message('S', '')

/** Returns a function that writes on an open session, and describes the write. */
function session() {
  const words = new PostgresWords()
  const positions = { client: 0, server: 0 }
  const write = (side: Side, bytes: string) => {
    const span = { start: positions[side], end: positions[side] + bytes.length }
    positions[side] = span.end
    const isValid = words.read(side, bytes)
    const { label, detail } = joined(words.wordsOf(side, span)) ?? {}
    const point = words.outputIn(side, span)?.words
    return { isValid, label, detail, point, kind: words.kindIn(side, span) }
  }
  write('client', message('', '\x04\xd2\x16\x2f'))
  write('server', 'N')
  expect(write('client', startup)).toMatchObject({ label: 'startup', kind: 'preparation' })
  expect(write('server', message('R', '\0\0\0\0') + ready('I'))).toMatchObject({ label: 'ready' })
  return write
}

test('a prepared statement is shown with its parameters, and counts only when it runs', () => {
  const write = session()
  const parse = message('P', 'one\0update "seats" set "next" = $1 where "hall" = $2\0\0\0')
  expect(write('client', parse + message('H', ''))).toMatchObject({
    kind: 'preparation',
    point: undefined,
  })
  expect(write('server', message('1', ''))).toMatchObject({ label: 'prepared' })
  expect(write('client', execute('one', '2', 'east'))).toMatchObject({
    label: 'UPDATE seats',
    detail: "update seats set next = 2 where hall = 'east'",
    point: 'sends UPDATE seats',
    kind: 'statement',
  })
})

test('a long statement keeps its parameters', () => {
  const parse = message('P', `\0INSERT INTO jobs (${'column, '.repeat(20)}) VALUES ($1)\0\0\0`)
  expect(session()('client', parse + execute('', 'job17')).detail).toMatch(
    /^INSERT.*… with 'job17'$/,
  )
})

test('rows, errors and notifications are shown', () => {
  const write = session()
  const columns = message('T', `\0\x02id\0${'\0'.repeat(18)}note\0${'\0'.repeat(18)}`)
  const row = message('D', `\0\x02${value('7')}\xff\xff\xff\xff`)
  expect(write('server', columns + row + done('SELECT 1', 'I'))).toMatchObject({
    label: '1 row',
    detail: 'id=7, note=NULL',
  })
  const error = message('E', 'SERROR\0C40P01\0Mdeadlock detected\0\0') + ready('I')
  expect(write('server', error)).toMatchObject({
    label: 'error 40P01',
    detail: 'deadlock detected',
  })
  expect(write('server', message('A', '\0\0\0\x09jobs\0new\0')).detail).toBe('jobs new')
})

test('only the reply that commits a write is a crash point of the database', () => {
  const write = session()
  const exchange = (sql: string, tag: string, status: string) => [
    write('client', query(sql)).point,
    write('server', done(tag, status)).point,
  ]
  expect(exchange('DELETE FROM jobs', 'DELETE 1', 'I')).toEqual([
    'sends DELETE jobs',
    'confirms DELETE jobs',
  ])
  for (const [end, points] of [
    ['COMMIT', ['sends COMMIT after DELETE jobs', 'confirms DELETE jobs']],
    ['ROLLBACK', [undefined, undefined]],
  ] as const) {
    expect(exchange('BEGIN', 'BEGIN', 'T')).toEqual([undefined, undefined])
    expect(exchange('DELETE FROM jobs', 'DELETE 1', 'T')).toEqual(['sends DELETE jobs', undefined])
    expect(exchange(end, end, 'I')).toEqual(points)
  }
  exchange('BEGIN', 'BEGIN', 'T')
  expect(exchange('COMMIT', 'COMMIT', 'I')).toEqual([undefined, undefined])
})

test('a commit is confirmed even if a setting returns to its old value first', () => {
  const write = session()
  write('client', query('DELETE FROM jobs'))
  const reply = message('C', 'DELETE 1\0') + message('S', 'TimeZone\0UTC\0') + ready('I')
  expect(write('server', reply).point).toBe('confirms DELETE jobs')
})

test('messages with any contents get short words', () => {
  const body = fc.uint8Array({ maxLength: 60 }).map((array) => String.fromCharCode(...array))
  const sent = fc.tuple(
    fc.constantFrom<Side>('client', 'server'),
    fc.constantFrom(...'QPBESHTDCAZ1'),
    body,
  )
  const property = fc.property(fc.array(sent), (messages) => {
    const write = session()
    for (const [side, type, contents] of messages) {
      const { isValid, label = '', detail = '' } = write(side, message(type, contents))
      expect(isValid).toBe(true)
      expect(`${label}${detail}`).toMatch(/^[ -~…]{0,162}$/)
    }
  })
  fc.assert(property, { seed: 1 })
})
