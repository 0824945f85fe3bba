import { execFile, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { connect } from 'node:http2'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { flags, frameTypes } from '@quorate/core/base/http2/frame-types'
import { scaled } from '@quorate/core/testing/scaled'
import fc from 'fast-check'
import { describe, expect, onTestFinished, test } from 'vitest'
import { eventually } from '../etcd/testing/eventually.ts'
import { rawClient } from '../testing/single-node.ts'
import type { AcceptExchange, Fields, Http2Session } from './exchange.ts'
import { ConnectionError, errorCodes, frameAt, headBytes, preface, uint32s } from './frames.ts'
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

/** The code with which the server ends a connection that has sent these frames; undefined for none. */
async function verdictOn(
  port: number,
  frames: readonly Buffer[],
  first = frame(frameTypes.settings, 0, 0),
): Promise<number | undefined> {
  const { socket } = rawClient(port)
  const bytes = await buffer(socket.end(Buffer.concat([preface, first, ...frames])))
  for (let start = 0; ; ) {
    const found = frameAt(bytes, start)
    if (found === undefined || found.type === frameTypes.goAway)
      return found?.payload.readUInt32BE(4)
    start += headBytes + found.payload.length
  }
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
  const bytes = Buffer.concat(chunks)
  const named: number[] = []
  for (let start = 0, found = frameAt(bytes, 0); found; found = frameAt(bytes, start)) {
    if (found.type === frameTypes.goAway) named.push(found.payload.readUInt32BE(0))
    start += headBytes + found.payload.length
  }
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
