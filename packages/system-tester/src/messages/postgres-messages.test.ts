import fc from 'fast-check'
import { expect, test } from 'vitest'
import { PostgresMessages, postgresMessage, startupParametersOf } from './postgres-messages.ts'

const bytes = fc.uint8Array({ maxLength: 40 }).map((array) => String.fromCharCode(...array))
const startup = postgresMessage('', '\0\x03\0\0user\0app\0options\0\0\0')
const tlsRequest = postgresMessage('', '\x04\xd2\x16\x2f')

function readInPieces(reader: PostgresMessages, stream: string, sizes: readonly number[]) {
  let position = 0
  return [...sizes, stream.length].flatMap((size) => {
    position += size
    return reader.read(stream.slice(position - size, position))
  })
}

test('finds the same messages however the stream is cut', () => {
  const messages = fc.array(fc.tuple(fc.constantFrom(...'QPBES'), bytes))
  const property = fc.property(messages, fc.array(fc.nat(12)), (sent, sizes) => {
    const parts = [tlsRequest, startup, ...sent.map(([type, body]) => postgresMessage(type, body))]
    const stream = parts.join('')
    const read = readInPieces(new PostgresMessages('client'), stream, sizes)
    expect(read.map(({ start, end }) => stream.slice(start, end))).toEqual(parts)
    expect(read.slice(2).map(({ type, body }) => [type, body])).toEqual(sent)
  })
  fc.assert(property, { seed: 1 })
})

test('reads any bytes without an error, and its messages leave no gaps', () => {
  const property = fc.property(bytes, fc.array(fc.nat(12)), (junk, sizes) => {
    const read = readInPieces(new PostgresMessages('client'), startup + junk, sizes)
    expect(read.map(({ start }) => start)).toEqual([0, ...read.slice(0, -1).map(({ end }) => end)])
  })
  fc.assert(property, { seed: 1 })
})

test('keeps only the beginning of a long message', () => {
  const [row] = new PostgresMessages('server').read(postgresMessage('D', 'x'.repeat(100_000)))
  expect(row?.end).toBe(100_005)
  expect(row?.body.length).toBeLessThan(10_000)
})

test('only the startup message has parameters', () => {
  expect(
    new PostgresMessages('client').read(tlsRequest + startup).map(startupParametersOf),
  ).toEqual([undefined, new Map(Object.entries({ user: 'app', options: '' }))])
})

test.each(['GET / HTTP/1.1\r\n', '*1\r\n$4\r\nPING\r\n', '\0\0\0\x04\0\x03\0\0'])(
  '%j is another protocol',
  (stream) => {
    const reader = new PostgresMessages('client')
    expect(reader.read(stream)).toEqual([])
    expect(reader.isInvalid).toBe(true)
  },
)
