import { execFile, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { connect } from 'node:http2'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { flags, frameTypes } from '@quorate/primitives/http2/frame-types'
import { scaled } from '@quorate/primitives/testing/scaled'
import fc from 'fast-check'
import { describe, expect, onTestFinished, test } from 'vitest'
import { eventually } from '../etcd/testing/eventually.ts'
import { rawClient } from '../testing/single-node.ts'
import type { AcceptExchange, Fields, Http2Session } from './exchange.ts'
import {
  ConnectionError,
  errorCodes,
  type Frame,
  frameAt,
  headBytes,
  preface,
  uint32s,
} from './frames.ts'
import { RequestDecoder } from './hpack.ts'
import { nodeSession } from './node-session.ts'
import { requestFields } from './request-fields.ts'
import { builtInSession } from './session.ts'

/** A server that answers each request with its body, after a handshake. */
async function startEcho(serve = builtInSession) {
  const sessions: Http2Session[] = []
  const sockets: Socket[] = []
  const received: Fields[] = []
  const echo: AcceptExchange = (exchange) => {
    const pieces: Buffer[] = [Buffer.from('hello ')]
    const answer = () => {
      exchange.begin(new Map([[':status', '200']]))
      exchange.send(Buffer.concat(pieces))
      exchange.finish(new Map([['long', 'x'.repeat(300)]]))
    }
    received.push(exchange.headers)
    return {
      data: (chunk) => pieces.push(chunk),
      halfClosed: () => setImmediate(answer),
      drained() {},
      closed() {},
    }
  }
  const server = createServer({ noDelay: true, allowHalfOpen: true }, (socket) => {
    sockets.push(socket)
    sessions.push(serve(socket, echo))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy()
    server.close()
  })
  const { port } = server.address() as AddressInfo
  const client = (settings = {}) =>
    connect(`http://127.0.0.1:${port}`, { settings, maxSessionMemory: 100 }).on('error', () => {})
  return { port, sessions, sockets, received, client }
}

function frame(
  type: number,
  frameFlags: number,
  stream: number,
  payload: Uint8Array = new Uint8Array(),
): Buffer {
  return Buffer.concat([
    uint32s((payload.length << 8) | type),
    Buffer.of(frameFlags),
    uint32s(stream),
    payload,
  ])
}

/** `POST /`, encoded with the static table. */
const postBlock = Buffer.of(0x83, 0x86, 0x84)

function framesIn(bytes: Buffer): Frame[] {
  const frames: Frame[] = []
  for (let start = 0, found = frameAt(bytes, 0); found; found = frameAt(bytes, start)) {
    frames.push(found)
    start += headBytes + found.payload.length
  }
  return frames
}

/** All frames that the server sends on a connection that has sent these bytes. */
async function answersTo(port: number, sent: readonly Buffer[]): Promise<Frame[]> {
  return framesIn(await buffer(rawClient(port).socket.end(Buffer.concat(sent))))
}

/** The code with which the server ends a connection that has sent these frames; undefined for none. */
async function verdictOn(
  port: number,
  frames: readonly Buffer[],
  first = frame(frameTypes.settings, 0, 0),
): Promise<number | undefined> {
  const answers = await answersTo(port, [preface, first, ...frames])
  return answers.find(({ type }) => type === frameTypes.goAway)?.payload.readUInt32BE(4)
}

describe.each([
  ['our HTTP/2', builtInSession],
  ['that of Node.js', nodeSession],
])('%s', (_, serve) => {
  test('transfers concurrent bodies that exceed all flow-control windows', async () => {
    const client = (await startEcho(serve)).client({
      initialWindowSize: 30_000,
      headerTableSize: 0,
    })
    await Promise.all(
      [5_000_000, 0, 16_378, 100_000].map(async (length) => {
        const body = Buffer.alloc(length, `${length} bytes`)
        const echoed = await buffer(client.request({ ':method': 'POST' }).end(body))
        expect(echoed.subarray(6).equals(body)).toBe(true)
      }),
    )
  })

  test('finishes its open streams after GOAWAY, and then closes', async () => {
    const { client, sessions, received } = await startEcho(serve)
    const session = client()
    const stream = session.request({ ':method': 'POST' })
    await eventually(() => expect(received).toHaveLength(1))
    sessions[0]?.goAway()
    await once(session, 'goaway')
    const [echoed] = await Promise.all([buffer(stream.end('again')), once(session, 'close')])
    expect(String(echoed)).toBe('hello again')
  })
})

test('the first frame must be SETTINGS', async () => {
  const { port } = await startEcho()
  expect(await verdictOn(port, [], frame(frameTypes.ping, 0, 0, Buffer.alloc(8)))).toBe(
    errorCodes.protocol,
  )
  expect(await verdictOn(port, [])).toBeUndefined()
})

// These cases follow those of h2spec, which CI does not have. The codes are the numbers of RFC 9113, section 7.
describe('the rules of RFC 9113', () => {
  const { data, headers, priority, reset, settings, pushPromise, ping } = frameTypes
  const { goAway, windowUpdate, continuation } = frameTypes
  const { endHeaders, endStream, acknowledge, padded } = flags
  const codes = { protocol: 1, flowControl: 3, streamClosed: 5, frameSize: 6, compression: 9 }
  type Case = [name: string, code: keyof typeof codes, ...frames: Buffer[]]

  const zeros = (length: number) => Buffer.alloc(length)
  const literal = (name: string, value: string) =>
    Buffer.from(
      `\0${String.fromCharCode(name.length)}${name}${String.fromCharCode(value.length)}${value}`,
    )
  const headersOf = (frameFlags: number, ...parts: Buffer[]) =>
    frame(headers, endHeaders | frameFlags, 1, Buffer.concat(parts))
  const postWith = (name: string, value: string) => headersOf(0, postBlock, literal(name, value))
  const setting = (id: number, value: number) =>
    frame(settings, 0, 0, uint32s(id, value).subarray(2))
  const increment = (stream: number, bytes: number) =>
    frame(windowUpdate, 0, stream, uint32s(bytes))
  const dependencyOn = (stream: number) => Buffer.concat([uint32s(stream), zeros(1)])
  const open = headersOf(0, postBlock)
  const complete = headersOf(endStream, postBlock)
  const unfinished = frame(headers, 0, 1, postBlock)
  const cancel = frame(reset, 0, 1, uint32s(8))
  const start = [preface, frame(settings, 0, 0)]

  /** The errors among the server's answers. */
  const errorsIn = (answers: readonly Frame[]) =>
    answers
      .filter(({ type }) => type === goAway || type === reset)
      .map(({ stream, payload }) => ({ stream, code: payload.readUInt32BE(stream === 0 ? 4 : 0) }))

  test.for<Case>([
    ['a frame above the size limit', 'frameSize', open, frame(data, 0, 1, zeros(16_385))],
    ['a short PRIORITY', 'frameSize', frame(priority, 0, 1, zeros(4))],
    ['a short RST_STREAM', 'frameSize', open, frame(reset, 0, 1, zeros(3))],
    ['a short PING', 'frameSize', frame(ping, 0, 0, zeros(6))],
    ['a short WINDOW_UPDATE', 'frameSize', frame(windowUpdate, 0, 0, zeros(3))],
    ['a short setting', 'frameSize', frame(settings, 0, 0, zeros(3))],
    ['an acknowledgement with settings', 'frameSize', frame(settings, acknowledge, 0, zeros(6))],
    ['DATA on stream 0', 'protocol', frame(data, 0, 0)],
    ['PRIORITY on stream 0', 'protocol', frame(priority, 0, 0, dependencyOn(1))],
    ['SETTINGS on a stream', 'protocol', frame(settings, 0, 1)],
    ['PING on a stream', 'protocol', frame(ping, 0, 1, zeros(8))],
    ['GOAWAY on a stream', 'protocol', frame(goAway, 0, 1, zeros(8))],
    ['DATA on an idle stream', 'protocol', frame(data, 0, 1)],
    ['RST_STREAM on an idle stream', 'protocol', cancel],
    ['WINDOW_UPDATE on an idle stream', 'protocol', increment(1, 1)],
    ['an even stream id', 'protocol', frame(headers, endHeaders, 2, postBlock)],
    ['a decreasing stream id', 'protocol', frame(headers, endHeaders, 3, postBlock), open],
    ['HEADERS on a closed stream', 'streamClosed', open, cancel, open],
    ['padding that exceeds its frame', 'protocol', open, frame(data, padded, 1, Buffer.of(2, 0))],
    ['PRIORITY that depends on itself', 'protocol', frame(priority, 0, 1, dependencyOn(1))],
    [
      'HEADERS that depend on themselves',
      'protocol',
      headersOf(flags.priority, dependencyOn(1), postBlock),
    ],
    ['PUSH_PROMISE', 'protocol', open, frame(pushPromise, endHeaders, 1, uint32s(2))],
    ['CONTINUATION after complete headers', 'protocol', open, frame(continuation, endHeaders, 1)],
    ['CONTINUATION on another stream', 'protocol', unfinished, frame(continuation, endHeaders, 3)],
    ['DATA within headers', 'protocol', unfinished, frame(data, 0, 1)],
    ['SETTINGS_ENABLE_PUSH of 2', 'protocol', setting(2, 2)],
    ['too small a SETTINGS_MAX_FRAME_SIZE', 'protocol', setting(5, 16_383)],
    ['too large a SETTINGS_MAX_FRAME_SIZE', 'protocol', setting(5, 2 ** 24)],
    ['too large an initial window', 'flowControl', setting(4, 2 ** 31)],
    ['a window increment of 0', 'protocol', increment(0, 0)],
    ['too large a connection window', 'flowControl', increment(0, 2 ** 31 - 65_535)],
    ['the header index 0', 'compression', headersOf(0, postBlock, Buffer.of(0x80))],
    ['a header index beyond the table', 'compression', headersOf(0, postBlock, Buffer.of(0xc6))],
    ['a table size after a header', 'compression', headersOf(0, postBlock, Buffer.of(0x21))],
    ['too large a table size', 'compression', headersOf(0, Buffer.of(0x3f, 0xe2, 0x1f), postBlock)],
    ['Huffman padding of zeros', 'compression', headersOf(0, postBlock, Buffer.of(1, 0x81, 0x18))],
    [
      'a whole byte of Huffman padding',
      'compression',
      headersOf(0, postBlock, Buffer.of(1, 0x82, 0x1f, 0xff)),
    ],
  ])('a connection error: %s', async ([, code, ...frames]) => {
    const answers = await answersTo((await startEcho()).port, [...start, ...frames])
    expect(errorsIn(answers)).toEqual([{ stream: 0, code: codes[code] }])
  })

  test.for<Case>([
    ['DATA after the request', 'streamClosed', complete, frame(data, 0, 1)],
    ['HEADERS after the request', 'streamClosed', complete, headersOf(endStream)],
    ['DATA after RST_STREAM', 'streamClosed', open, cancel, frame(data, 0, 1)],
    ['too large a stream window', 'flowControl', open, increment(1, 2 ** 31 - 65_535)],
    ['trailers that do not end the stream', 'protocol', open, headersOf(0, literal('a', 'b'))],
    ['a pseudo-header in trailers', 'protocol', open, headersOf(endStream, Buffer.of(0x83))],
    ['a header in upper case', 'protocol', postWith('A', 'b')],
    ['a line feed in a value', 'protocol', postWith('a', 'b\n')],
    ['a pseudo-header of responses', 'protocol', postWith(':status', '200')],
    ['a repeated pseudo-header', 'protocol', postWith(':path', '/')],
    ['a pseudo-header after a header', 'protocol', headersOf(0, literal('a', 'b'), postBlock)],
    ['no :method', 'protocol', headersOf(0, Buffer.of(0x86, 0x84))],
    ['no :scheme', 'protocol', headersOf(0, Buffer.of(0x83, 0x84))],
    ['an empty :path', 'protocol', headersOf(0, Buffer.of(0x83, 0x86), literal(':path', ''))],
    ['a header of HTTP/1', 'protocol', postWith('connection', 'keep-alive')],
    ['a TE other than trailers', 'protocol', postWith('te', 'gzip')],
    [
      'a wrong content-length',
      'protocol',
      postWith('content-length', '1'),
      frame(data, endStream, 1, zeros(2)),
    ],
  ])('a stream error: %s', async ([, code, ...frames]) => {
    const answers = await answersTo((await startEcho()).port, [...start, ...frames])
    expect(errorsIn(answers)).toEqual([{ stream: 1, code: codes[code] }])
  })

  test('a wrong preface is a connection error', async () => {
    const answers = await answersTo((await startEcho()).port, [zeros(preface.length)])
    expect(errorsIn(answers)).toEqual([{ stream: 0, code: codes.protocol }])
  })

  test('SETTINGS and PING are acknowledged, and unknown frames and settings are ignored', async () => {
    const answers = await answersTo((await startEcho()).port, [
      ...start,
      frame(22, 0, 0, zeros(8)),
      setting(255, 1),
      frame(ping, acknowledge, 0, Buffer.from('answered')),
      frame(ping, 0, 0, Buffer.from('question')),
    ])
    expect(errorsIn(answers)).toEqual([])
    const acknowledgements = answers.filter((answer) => answer.flags & acknowledge)
    expect(acknowledgements.map(({ type, payload }) => [type, String(payload)])).toEqual([
      [settings, ''],
      [settings, ''],
      [ping, 'question'],
    ])
  })

  test('a request with padding, a priority and trailers is answered as far as the window allows', async () => {
    const { socket } = rawClient((await startEcho()).port)
    let bytes = zeros(0)
    socket.on('data', (chunk: Buffer) => {
      bytes = Buffer.concat([bytes, chunk])
    })
    const expectBody = (expected: string) =>
      eventually(() => {
        const parts = framesIn(bytes).filter(({ type }) => type === data)
        expect(parts.map(({ payload }) => payload).join('')).toBe(expected)
      })
    const paddedHeaders = Buffer.concat([Buffer.of(2), dependencyOn(0), postBlock, zeros(2)])
    socket.write(
      Buffer.concat([
        ...start,
        setting(4, 1),
        frame(headers, padded | flags.priority, 1, paddedHeaders),
        frame(continuation, endHeaders, 1, literal('content-length', '5')),
        frame(data, padded, 1, Buffer.from('\x02world\0\0')),
        headersOf(endStream, literal('a', 'b')),
      ]),
    )
    await expectBody('h')
    socket.write(setting(4, 3))
    await expectBody('hel')
    // The smaller initial window makes the stream's window negative.
    socket.write(Buffer.concat([setting(4, 1), increment(1, 4)]))
    await expectBody('hello')
    socket.write(increment(1, 100))
    await expectBody('hello world')
  })
})

test('a pseudo-header may not contain NUL, CR or LF', () => {
  const withPath = (path: string) =>
    requestFields([
      [':method', 'POST'],
      [':scheme', 'http'],
      [':path', path],
    ])
  expect(['/a', '/a\0', '/a\r', '/a\n'].map((path) => withPath(path) !== undefined)).toEqual([
    true,
    false,
    false,
    false,
  ])
})

test('a later GOAWAY never names a higher stream', async () => {
  const { port, sessions, received } = await startEcho()
  const { socket } = rawClient(port)
  const chunks: Buffer[] = []
  socket.on('data', (chunk: Buffer) => chunks.push(chunk))
  const open = (id: number) => frame(frameTypes.headers, flags.endHeaders, id, postBlock)
  socket.write(Buffer.concat([preface, frame(frameTypes.settings, 0, 0), open(1)]))
  await eventually(() => expect(received).toHaveLength(1))
  sessions[0]?.goAway()
  const pong = frame(frameTypes.ping, flags.acknowledge, 0, Buffer.from('draining'))
  socket.write(Buffer.concat([pong, open(3), open(4)]))
  await once(socket, 'end')
  const named = framesIn(Buffer.concat(chunks))
    .filter(({ type }) => type === frameTypes.goAway)
    .map(({ payload }) => payload.readUInt32BE(0))
  expect(named).toEqual([2 ** 31 - 1, 1, 1])
})

test('decodes headers compressed by Node.js, as its dynamic table fills and empties', async () => {
  const { client, received } = await startEcho()
  const session = client()
  const character = fc.integer({ min: 33, max: 255 }).map((code) => String.fromCharCode(code))
  const values = fc.sample(fc.string({ unit: character, maxLength: 20, size: 'max' }), 100)
  for (const [index, value] of values.entries()) {
    // Common letters make the client choose Huffman coding.
    const headers = {
      fresh: value.padEnd(index === 50 ? 30_000 : 200, 'e'),
      [`name${index % 7}`]: 'again',
    }
    await buffer(session.request(headers))
    expect(Object.fromEntries(received[index] as Fields)).toMatchObject(headers)
  }
})

test('arbitrary bytes either decode as headers or are rejected', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 40 }), (block) => {
      try {
        return new RequestDecoder()
          .decode(Buffer.from(block))
          .flat()
          .every((part) => typeof part === 'string')
      } catch (error) {
        return error instanceof ConnectionError
      }
    }),
    { numRuns: 2_000 },
  )
})

test('random frames never cause an internal server error', async () => {
  const { port } = await startEcho()
  const stream = fc.constantFrom(1, 3)
  const number = fc.constantFrom(0, 1, 70_000, 2 ** 31 - 1)
  const anyFrame = fc.oneof(
    fc
      .tuple(fc.nat(10), fc.nat(63), fc.nat(5), fc.uint8Array())
      .map(([type, bits, id, payload]) => frame(type, bits, id, payload)),
    fc
      .tuple(fc.nat(1), fc.constantFrom(4, 5), stream)
      .map(([type, bits, id]) => frame(type, bits, id, postBlock)),
    fc
      .tuple(fc.constantFrom(3, 8), stream, number)
      .map(([type, id, value]) => frame(type, 0, id, uint32s(value))),
    number.map((value) => frame(frameTypes.settings, 0, 0, uint32s(4, value).subarray(2))),
  )
  const opening = [1, 3].map((id) => frame(frameTypes.headers, flags.endHeaders, id, postBlock))
  await fc.assert(
    fc.asyncProperty(
      fc.array(anyFrame),
      async (frames) => (await verdictOn(port, [...opening, ...frames])) !== errorCodes.internal,
    ),
    { numRuns: scaled(150) },
  )
})

test('unterminated headers, or headers that decompress too far, close the connection', async () => {
  const { port } = await startEcho()
  const endless = Array.from({ length: 100 }, (_, index) =>
    frame(index ? frameTypes.continuation : frameTypes.headers, 0, 1),
  )
  expect(await verdictOn(port, endless)).toBe(errorCodes.excessiveLoad)
  const repeated = Buffer.from(`\x40\x01a\x64${'x'.repeat(100)}${'\xbe'.repeat(10_000)}`, 'latin1')
  expect(await verdictOn(port, [frame(frameTypes.headers, flags.endHeaders, 1, repeated)])).toBe(
    errorCodes.excessiveLoad,
  )
})

test('the server stops reading from a client that pings and never reads', async () => {
  const { port, sockets, sessions } = await startEcho()
  const { socket } = rawClient(port)
  socket
    .pause()
    .write(
      Buffer.concat([
        preface,
        frame(frameTypes.settings, 0, 0),
        Buffer.alloc(17 * 2_000_000, frame(frameTypes.ping, 0, 0, uint32s(1, 2))),
      ]),
    )
  await eventually(() => expect(sockets[0]?.listenerCount('drain')).toBe(1))
  expect(sessions[0]?.unreadBytes).toBeLessThan(2 << 20)
})

const isInstalled = (program: string) => spawnSync(program, ['--help']).error === undefined
/** .ci/install-tools installs h2spec wherever Go is, so there a missing h2spec is a failure. */
const mustRunH2spec = Boolean(process.env.CI) && isInstalled('go')

test.runIf(mustRunH2spec || isInstalled('h2spec'))(
  'it passes the conformance suite (needs h2spec)',
  { tags: 'long' },
  async () => {
    expect(isInstalled('h2spec'), 'h2spec is installed, as by .ci/install-tools').toBe(true)
    const { port } = await startEcho()
    const options = ['--strict', '--host', '127.0.0.1', '--port', String(port), '--timeout', '20']
    const { stdout } = await promisify(execFile)('h2spec', options).catch(
      (failure: { stdout: string }) => failure,
    )
    expect(stdout.split('Failures:').at(-1)).toMatch(/14\d passed, 0 skipped, 0 failed/)
  },
)
