import { flags, frameTypes } from '@quorate/primitives/http2/frame-types'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { anyPartLengths, damaged, type Write, wordsOfWrites } from './testing/conversation.ts'

const uint32 = (value: number) =>
  String.fromCharCode(...[24, 16, 8, 0].map((bits) => (value >> bits) & 255))
const sized = (text: string) => String.fromCharCode(text.length) + text

function frame(
  type: keyof typeof frameTypes,
  stream: number,
  payload = '',
  frameFlags = 0,
): string {
  const typeAndFlags = String.fromCharCode(frameTypes[type], frameFlags)
  return uint32(payload.length).slice(1) + typeAndFlags + uint32(stream) + payload
}

/** Each field is added to the dynamic table. */
const literals = (fields: Record<string, string>) =>
  Object.entries(fields)
    .map(([name, value]) => `\x40${sized(name)}${sized(value)}`)
    .join('')
const headers = (stream: number, block: string) => frame('headers', stream, block, flags.endHeaders)
const call = (method: string) =>
  literals({ ':path': `/etcdserverpb.KV/${method}`, 'content-type': 'application/grpc' })
/** The two newest fields of the dynamic table. */
const sameCall = '\xbe\xbf'
const message = (stream: number, bytes: string) =>
  frame('data', stream, `\0${uint32(bytes.length)}${bytes}`)
const put = `\x0a${sized('key')}\x12${sized('value')}\x18\x96\x01`
const ok = literals({ ':status': '200' })
/** `GET /` for www.example.com, with Huffman coding (RFC 7541, appendix C.4.1). */
const get = Buffer.from('828684418cf1e3c2e5f23a6ba0ab90f4ff', 'hex').toString('latin1')

const examples: readonly (readonly [...Write, words: string])[] = [
  ['server', frame('settings', 0), 'HTTP/2 settings'],
  ['client', `PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n${frame('settings', 0)}`, 'HTTP/2 settings'],
  [
    'client',
    frame('settings', 0, '', flags.acknowledge) + headers(1, call('Put')) + message(1, put),
    'Put: key value',
  ],
  ['client', headers(3, sameCall) + message(3, `\x0a${sized('other')}`), 'Put: other'],
  [
    'client',
    headers(5, call('Txn')) + message(5, `\x0a${sized(put)}\x12${sized(put)}`),
    'Txn: key value',
  ],
  ['server', headers(1, ok) + message(1, '\x08\x01'), 'Put reply'],
  ['server', headers(1, literals({ 'grpc-status': '0' })), 'Put OK'],
  [
    'server',
    headers(5, literals({ 'grpc-status': '5', 'grpc-message': 'no%20lease' })),
    'Txn NOT_FOUND: no lease',
  ],
  ['client', frame('reset', 3, uint32(8)), 'Put reset: CANCEL'],
  [
    'client',
    frame('headers', 7, call('Watch').slice(0, 9)) +
      frame('continuation', 7, call('Watch').slice(9), flags.endHeaders),
    'Watch',
  ],
  ['server', headers(7, ok), 'Watch headers'],
  [
    'client',
    message(7, put) + headers(9, call('Range')) + message(9, '{"a":1}'),
    'Watch + Range: Watch key value; Range {"a":1}',
  ],
  ['server', message(7, `${put}\x22\xe8\x07${'\xff'.repeat(1_000)}`), 'Watch reply: key value'],
  ['client', frame('data', 7, '', flags.endStream), 'Watch end'],
  [
    'client',
    frame('headers', 11, `\x02prior${get}\0\0`, flags.endHeaders | flags.padded | flags.priority),
    'GET /',
  ],
  ['server', headers(11, ok) + frame('data', 11, 'hello'), '200 for GET /: hello'],
  ['server', frame('data', 11, '\x01more\0', flags.padded), 'data for GET /: more'],
  ['client', frame('windowUpdate', 0, uint32(1)), 'HTTP/2 window update'],
  ['client', frame('ping', 0, '8 bytes!'), 'HTTP/2 ping'],
  ['server', frame('ping', 0, '8 bytes!', flags.acknowledge), 'HTTP/2 ping ack'],
  ['server', frame('goAway', 0, uint32(11) + uint32(0)), 'HTTP/2 GOAWAY: NO_ERROR'],
]
const writes = examples.map(([side, bytes]): Write => [side, bytes])
const expected = examples.map(([, , words]) => words)

test('frames are put into words, wherever their writes are split', () => {
  expect(wordsOfWrites(writes)).toEqual(expected)
  fc.assert(
    fc.property(anyPartLengths, (lengths) => {
      expect(wordsOfWrites(writes, lengths)).toEqual(expected)
    }),
  )
})

test('each part of a request names the call', () => {
  const request = headers(1, call('Put')) + message(1, put)
  for (let at = 1; at < request.length; at += 1) {
    const parts = [request.slice(0, at), request.slice(at)].map((part): Write => ['client', part])
    const words = wordsOfWrites([...writes.slice(0, 2), ...parts]).slice(2)
    expect(words).toEqual([expect.stringMatching(/^Put($|:)/), 'Put: key value'])
  }
})

test('damaged frames are shown as one short line of printable text', () => {
  fc.assert(
    fc.property(damaged(writes), (changed) => {
      for (const words of wordsOfWrites(changed)) expect(words).toMatch(/^[ -~…]{1,200}$/)
    }),
  )
})
