import { once } from 'node:events'
import { closeSync, openSync, writeFileSync } from 'node:fs'
import http2 from 'node:http2'
import https from 'node:https'
import net from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import {
  closedPort,
  describe,
  errorCodeOf,
  event,
  host,
  listen,
  record,
  textOf,
} from '../recording.mjs'

const { NGHTTP2_CANCEL, NGHTTP2_ENHANCE_YOUR_CALM, NGHTTP2_REFUSED_STREAM } = http2.constants
const sessionEvents = ['connect', 'timeout', 'error', 'close']
const streamEvents = ['response', 'trailers', 'timeout', 'aborted', 'error', 'close']
const post = { ':method': 'POST' }
/** Larger than the windows of HTTP/2 and of a virtual socket. */
const largeText = 'large'.repeat(80_000)

/** A private key, and a certificate for 127.0.0.1 that it has signed. They are missing without OpenSSL. */
const pem = process.env.CORPUS_PEM
const identity = { key: pem, cert: pem, ca: pem }

export const deterministic = {
  ...sessionCases('h2c', withSessions('http', http2.createServer)),
  ...(pem && sessionCases('h2', withSessions('https', http2.createSecureServer))),
  ...(pem && negotiationCases()),
  ...streamCases(withSessions('http', http2.createServer)),
  ...timeCases(withSessions('http', http2.createServer)),
  ...fileCases(withSessions('http', http2.createServer)),
  async 'a refused connection'(log) {
    const client = http2.connect(`http://${host}:${await closedPort()}`)
    await Promise.all([
      record(log.client, client, sessionEvents),
      record(log.server, client.request(), streamEvents),
    ])
  },
  async 'a timeout that is set before the session connects'(log) {
    const silent = net.createServer((socket) => socket.resume())
    const client = http2.connect(`http://${host}:${await listen(silent)}`)
    const stream = client.request()
    await Promise.all([client, stream].map((one) => promisify(one.setTimeout).call(one, 20)))
    log.client('both timed out')
    client.destroy()
    silent.close()
  },
  async 'a request and its reset arrive in one read'(log) {
    const listener = http2.createServer().on('stream', (stream) => log.server(stream.destroyed))
    const frames = [
      '000000040000000000',
      '000006010400000001828684010161',
      '00000403000000000100000008',
    ]
    const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
    const socket = net.connect(await listen(listener), host).resume()
    socket.end(Buffer.concat([preface, Buffer.from(frames.join(''), 'hex')]))
    await event(socket, 'close')
    listener.close()
  },
}

export const withPeer = {
  async 'the server is killed during a response'(log, startPeer) {
    const peer = await startPeer('unfinishedHttp2Response')
    const client = http2.connect(`http://${host}:${peer.port}`)
    const stream = client.request()
    const closed = [record(log.client, client, sessionEvents), event(stream, 'close')]
    await once(stream, 'data')
    // After this round trip, the server has no unread data, which would cause a reset.
    await promisify(client.ping).call(client)
    await Promise.all([peer.kill(), ...closed])
    return stream.rstCode
  },
}

export const seeded = {
  'the payload and the duration of a ping': withSessions(
    'http',
    http2.createServer,
  )(
    (log, { client }) =>
      new Promise((resolve) =>
        client.ping((_, durationMs, payload) => resolve(log.client([durationMs, ...payload]))),
      ),
  ),
}

/** Makes a case that `act`s on the two sessions of a connection, and logs their events meanwhile. */
function withSessions(scheme, createServer) {
  return (act) => async (log) => {
    let isActing = true
    const whileActing = (write) => (line) => isActing && write(line)
    const listener = createServer(identity)
    const accepted = once(listener, 'connection')
    const client = http2.connect(`${scheme}://${host}:${await listen(listener)}`, identity)
    const clientClosed = record(whileActing(log.client), client, sessionEvents)
    const [server] = await once(listener, 'session')
    const serverClosed = record(whileActing(log.server), server, ['timeout', 'error', 'close'])
    const closed = Promise.all([clientClosed, serverClosed])
    await Promise.all([once(client, 'localSettings'), once(server, 'localSettings')])
    const [socket] = await accepted
    await act(log, { listener, client, server, socket, closed })
    // The events of this closing depend on which frames are still under way.
    isActing = false
    client.close()
    await closed
    listener.close()
  }
}

/** Resolves to both ends of a new stream. */
async function openStream({ client, server }, options) {
  const sent = client.request(post, options)
  const [received] = await once(server, 'stream')
  return [sent, received]
}

function sessionCases(protocol, withBoth) {
  const cases = {
    async 'large bodies in both directions'(log, { listener, client }) {
      listener.on('request', (request, response) => request.pipe(response))
      const texts = await Promise.all([1, 2].map(() => textOf(client.request(post).end(largeText))))
      log.client(texts.map((text) => text === largeText))
    },
    'the socket of a session'(log, { client, server }) {
      const { socket } = client
      log.client([
        client.alpnProtocol,
        client.encrypted,
        socket.constructor.name,
        socket.remoteAddress,
      ])
      log.server([server.socket.localAddress, server.socket.remotePort === socket.localPort])
      log.server(server.socket.bytesRead > 0 && server.socket.bytesWritten > 0)
    },
    async 'GOAWAY lets an open stream finish'(log, ends) {
      const [sent, received] = await openStream(ends)
      ends.server.close()
      await once(ends.client, 'goaway')
      log.client(ends.client.closed)
      received.end('late')
      log.client(await event(sent, 'data'))
      sent.end()
      received.resume()
    },
    async 'a session is destroyed with an error code'(_, { server, closed }) {
      server.destroy(NGHTTP2_ENHANCE_YOUR_CALM)
      await closed
    },
    async 'the peer closes its socket'(log, ends) {
      const [sent] = await openStream(ends)
      ends.socket.destroy()
      await Promise.all([event(sent, 'close'), ends.closed])
      log.client(sent.rstCode)
    },
    async 'the peer resets its socket'(log, ends) {
      const [sent] = await openStream(ends)
      ends.socket.resetAndDestroy()
      await Promise.all([record(log.client, sent, ['error']), ends.closed])
    },
  }
  return Object.fromEntries(
    Object.entries(cases).map(([name, act]) => [`${protocol}: ${name}`, withBoth(act)]),
  )
}

function streamCases(withBoth) {
  return {
    trailers: withBoth(async (log, ends) => {
      const [sent, received] = await openStream(ends)
      received.respond({}, { waitForTrailers: true })
      received.on('wantTrailers', () => received.sendTrailers({ result: 'ok' }))
      received.resume().end('body')
      sent.on('trailers', ({ result }) => log.client(result))
      log.client(await textOf(sent.end()))
    }),
    'a reader that pauses stops the writer': withBoth(async (log, ends) => {
      const [sent, received] = await openStream(ends)
      sent.end(largeText)
      await once(received, 'readable')
      log.client(sent.writableFinished)
      received.on('end', () => received.end('!'))
      sent.resume()
      log.server((await textOf(received)).length)
    }),
    RST_STREAM: withBoth(async (log, ends) => {
      const [sent, received] = await openStream(ends)
      const closed = [
        record(log.client, sent, streamEvents),
        record(log.server, received, streamEvents),
      ]
      received.close(NGHTTP2_REFUSED_STREAM)
      await Promise.all(closed)
    }),
    'an AbortSignal cancels a stream': withBoth(async (log, ends) => {
      const controller = new AbortController()
      const [sent, received] = await openStream(ends, { signal: controller.signal })
      const closed = [record(log.client, sent, streamEvents), event(received, 'close')]
      controller.abort()
      await Promise.all(closed)
      log.server(received.rstCode === NGHTTP2_CANCEL)
    }),
    'a pushed stream': withBoth(async (log, ends) => {
      const [sent, received] = await openStream(ends)
      received.pushStream({ ':path': '/pushed' }, (_, pushed) => pushed.end('pushed'))
      const [pushed] = await once(ends.client, 'stream')
      log.client(await textOf(pushed))
      received.resume().end('!')
      await textOf(sent.end())
    }),
    'ref and unref reach the socket': withBoth((log, { client }) => {
      for (const method of ['unref', 'ref']) {
        client[method]()
        log.client(client.socket._handle.hasRef())
      }
    }),
  }
}

function timeCases(withBoth) {
  const unreadMs = 30
  const whileUnread = async (socket, start) => {
    socket._handle.readStop()
    const answered = new Promise((resolve) => start((...results) => resolve(results)))
    await sleep(2 * unreadMs)
    socket._handle.readStart()
    return answered
  }
  return {
    'the duration of a ping': withBoth(async (log, { client, server, socket }) => {
      server.on('ping', (payload) => log.server(payload))
      const ping = (done) => client.ping(Buffer.from('8 bytes!'), done)
      const [, durationMs, payload] = await whileUnread(socket, ping)
      log.client([durationMs > unreadMs, payload])
    }),
    'the duration of new settings': withBoth(async (log, { client, socket }) => {
      const change = (done) => client.settings({ maxFrameSize: 20_000 }, done)
      const [, settings, durationMs] = await whileUnread(socket, change)
      log.client([durationMs > unreadMs, settings.maxFrameSize])
    }),
    'a session and a stream time out': withBoth(async (log, ends) => {
      const [sent, received] = await openStream(ends)
      await once(sent.setTimeout(20), 'timeout')
      await once(ends.server.setTimeout(20), 'timeout')
      log.client([sent.timeout, await errorCodeOf(() => sent.setTimeout(-1))])
      ends.server.setTimeout(0)
      received.resume().end('!')
      await textOf(sent.setTimeout(0).end())
    }),
    'the Date header': withBoth(async (log, { listener, client }) => {
      const dates = { '/own': 'my own' }
      listener.on('request', ({ url }, response) => {
        response.sendDate = url !== '/none'
        if (url in dates) response.setHeader('date', dates[url])
        response.end()
      })
      for (const path of ['/', '/own', '/none']) {
        const [{ date }] = await once(client.request({ ':path': path }).resume(), 'response')
        log.client(path === '/' ? isNow(date) : date)
      }
    }),
  }
}

function isNow(date) {
  return Math.abs(Date.now() - Date.parse(date)) < 60_000
}

function fileCases(withBoth) {
  const responses = {
    whole: (stream) => stream.respondWithFile('large.txt'),
    part: (stream) => stream.respondWithFile('large.txt', {}, { offset: 1, length: 3 }),
    unchanged(stream) {
      const statCheck = () => stream.respond({ ':status': 304 }) ?? false
      stream.respondWithFile('large.txt', {}, { statCheck })
    },
    missing: (stream) =>
      stream.respondWithFile('missing', {}, { onError: ({ code }) => stream.end(code) }),
    descriptor(stream) {
      const descriptor = openSync('large.txt')
      stream.on('close', () => closeSync(descriptor))
      stream.respondWithFD(descriptor, {}, { offset: largeText.length - 2 })
    },
  }
  return {
    'responses from files': withBoth(async (log, { client, server }) => {
      writeFileSync('large.txt', largeText)
      server.on('stream', (stream, headers) => responses[headers[':path'].slice(1)](stream))
      const get = async (name) => {
        const stream = client.request({ ':path': `/${name}` })
        const [[headers], text] = await Promise.all([once(stream, 'response'), textOf(stream)])
        return [
          headers[':status'],
          headers['content-length'],
          isNow(headers.date),
          text === largeText || text,
        ]
      }
      for (const result of await Promise.all(Object.keys(responses).map(get))) log.client(result)
    }),
  }
}

function negotiationCases() {
  const withVersionServer = (act) => async (log) => {
    const options = { ...identity, allowHTTP1: true }
    const listener = http2.createSecureServer(options, ({ httpVersion }, response) =>
      response.end(httpVersion),
    )
    const sockets = []
    listener.on('connection', (socket) => sockets.push(socket))
    await act(log, `https://${host}:${await listen(listener)}`)
    for (const socket of sockets) socket.destroy()
    listener.close()
  }
  return {
    allowHTTP1: withVersionServer(async (log, url) => {
      const [response] = await once(https.get(url, { ca: pem }), 'response')
      log.client([await textOf(response), isNow(response.headers.date)])
    }),
    'fetch negotiates the protocol': withVersionServer(async (log, url) => {
      // `fetch` has no option for a certificate, and Node.js does not export the class of its dispatcher.
      await fetch('data:,')
      const { constructor: Agent } =
        globalThis[Symbol.for('undici.globalDispatcher.2')] ??
        globalThis[Symbol.for('undici.globalDispatcher.1')]
      const dispatcher = new Agent({ allowH2: true, connect: { ca: pem } })
      log.client(await (await fetch(url, { dispatcher })).text())
      await dispatcher.close()
    }),
    'a certificate that the client does not trust': withVersionServer(async (log, url) => {
      log.client(describe(await event(http2.connect(url), 'error')))
    }),
  }
}
