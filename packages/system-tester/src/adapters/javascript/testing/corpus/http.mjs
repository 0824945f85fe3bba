import { once } from 'node:events'
import http from 'node:http'
import net from 'node:net'
import { Readable } from 'node:stream'
import { createGzip } from 'node:zlib'
import { closedPort, event, host, outcomeOf, record, textOf, withServer } from '../recording.mjs'

const requestEvents = ['socket', 'finish', 'response', 'timeout', 'error', 'close']
const messageEvents = ['aborted', 'end', 'error', 'close']

/** Sends raw text, and resolves to the status line of the answer. */
async function statusFor(port, text) {
  const socket = net.connect(port, host).on('error', () => {})
  socket.write(text)
  return (await textOf(socket)).split('\r\n')[0]
}

const echo = (request, response) => request.pipe(response)

function compressed(_, response) {
  const body = Readable.from(['small']).pipe(createGzip())
  body.pipe(response.setHeader('content-encoding', 'gzip'))
}

export const deterministic = {
  'a request with a body': (log) =>
    withServer(http.createServer(echo), async (port) => {
      const request = http.request({ host, port, method: 'POST', agent: false })
      const closed = record(log.client, request.end('body'), requestEvents)
      const [response] = await once(request, 'response')
      log.server(`${await textOf(response)} ${Object.keys(response.headers).join()}`)
      log.server(Math.abs(Date.parse(response.headers.date) - Date.now()) < 60_000)
      await closed
    }),

  "the program's own Date header": (log) =>
    withServer(
      http.createServer((_, response) => response.writeHead(200, ['Date', 'today']).end()),
      async (port) => log.client((await fetch(`http://${host}:${port}`)).headers.get('date')),
    ),

  'an agent reuses a connection until the server closes it': (log) =>
    withServer(http.createServer(echo), async (port, server) => {
      const agent = new http.Agent({ keepAlive: true })
      const get = async () => {
        const request = http.get({ host, port, agent })
        const [response] = await once(request, 'response')
        const { socket } = response
        await textOf(response)
        log.client(`reused: ${request.reusedSocket}`)
        return socket
      }
      await get()
      const socket = await get()
      server.closeIdleConnections()
      await record(log.client, socket.ref())
      await get()
    }),

  keepAliveTimeout: (log) =>
    withServer(http.createServer({ keepAliveTimeout: 20 }, echo), async (port) => {
      log.client(await statusFor(port, 'GET / HTTP/1.1\r\nHost: a\r\n\r\n'))
    }),

  'headersTimeout and requestTimeout': (log) => {
    const options = { headersTimeout: 30, requestTimeout: 60, connectionsCheckingInterval: 10 }
    return withServer(http.createServer(options), async (port) => {
      log.client(await statusFor(port, ''))
      log.client(await statusFor(port, 'GET / HTTP/1.1\r\nHo'))
      log.client(await statusFor(port, 'PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nab'))
    })
  },

  'a malformed request': (log) =>
    withServer(http.createServer(), async (port) => log.client(await statusFor(port, '?\r\n\r\n'))),

  'a client that times out and aborts': (log) =>
    withServer(http.createServer(), async (port, server) => {
      const request = http.request({ host, port, method: 'PUT', agent: false })
      const closed = record(log.client, request, requestEvents)
      request.write('half')
      const [incoming] = await once(server, 'request')
      request.setTimeout(20, () => request.destroy())
      await Promise.all([closed, record(log.server, incoming.resume(), messageEvents)])
    }),

  'a server that hangs up before and during its response': (log) =>
    withServer(http.createServer(), async (port, server) => {
      server.once('request', ({ socket }) => socket.destroy())
      await record(log.client, http.get({ host, port, agent: false }), requestEvents)
      const request = http.get({ host, port, agent: false })
      const [, outgoing] = await once(server, 'request')
      outgoing.write('half')
      const [response] = await once(request, 'response')
      outgoing.destroy()
      await record(log.client, response.resume(), messageEvents)
    }),

  'fetch with a large body in both directions': (log) =>
    withServer(http.createServer(echo), async (port) => {
      const body = 'large'.repeat(20_000)
      for (const _ of [1, 2]) {
        const response = await fetch(`http://${host}:${port}`, { method: 'POST', body })
        log.client(`${response.status} ${(await response.text()) === body}`)
      }
    }),

  'fetch decompresses a response': (log) =>
    withServer(http.createServer(compressed), async (port) => {
      log.client(await (await fetch(`http://${host}:${port}`)).text())
    }),

  'fetch times out': (log) =>
    withServer(http.createServer(), async (port) => {
      const signal = AbortSignal.timeout(20)
      log.client(await fetch(`http://${host}:${port}`, { signal }).catch((error) => error.name))
    }),

  async 'fetch from a closed port'(log) {
    log.client(await outcomeOf(fetch(`http://${host}:${await closedPort()}`)))
  },

  'fetch from a server that closes, resets or stops': (log) =>
    withServer(http.createServer(), async (port, server) => {
      const url = `http://${host}:${port}`
      for (const method of ['destroy', 'resetAndDestroy']) {
        server.once('request', ({ socket }) => socket[method]())
        log.client(await outcomeOf(fetch(url)))
      }
      const fetched = fetch(url)
      const [, outgoing] = await once(server, 'request')
      outgoing.write('half')
      const response = await fetched
      outgoing.destroy()
      log.client(await outcomeOf(response.text()))
    }),

  'an aborted fetch closes its connection': (log) =>
    withServer(http.createServer(), async (port, server) => {
      const controller = new AbortController()
      const outcome = outcomeOf(fetch(`http://${host}:${port}`, { signal: controller.signal }))
      const [, outgoing] = await once(server, 'request')
      controller.abort()
      await event(outgoing, 'close')
      log.client(await outcome)
    }),
}
