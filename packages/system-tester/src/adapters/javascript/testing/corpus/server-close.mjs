import { once } from 'node:events'
import http from 'node:http'
import http2 from 'node:http2'
import net from 'node:net'
import { describe, host, outcomeOf, record, recordExit, textOf, textUntil } from '../recording.mjs'

/** Longer than a case may take, so that this timeout closes no connection. */
const keepAliveTimeout = 600_000
const requestFor = (path) => `GET ${path} HTTP/1.1\r\nHost: a\r\n\r\n`

/** Closes the server at SIGTERM. The process then exits when it has nothing left to do. */
function closeAtSigterm(server, log, afterClose) {
  recordExit(log)
  process.on('SIGTERM', () => {
    server.close((error) => log(`closed ${describe(error)}`))
    afterClose?.(server, log)
    log('closing')
  })
}

/** The program of an HTTP server. It holds the response to `/slow` until it is asked. */
const httpProgram =
  (afterClose, create = () => http.createServer({ keepAliveTimeout })) =>
  async ({ log, serve, whenAsked }) => {
    const server = await serve(create())
    server.on('connection', () => log('accepted'))
    server.on('request', ({ url }, response) => {
      log(url)
      if (url === '/slow') whenAsked(() => response.end('done.'))
      else response.end('done.')
    })
    closeAtSigterm(server, log, afterClose)
  }

/** Opens a connection, and waits until the server has the request. */
async function connect(log, peer, path) {
  const socket = net.connect(peer.port, host)
  const closed = record(log, socket, ['end', 'error', 'close'])
  const answered = textUntil(socket, 'done.')
  socket.write(requestFor(path))
  await peer.logged(path)
  return { socket, closed, answered }
}

async function terminate(peer) {
  peer.terminate()
  await peer.logged('closing')
}

const withoutDate = (text) => text.replaceAll(/Date: .*\r\n/g, '')
const tryToConnect = (log, { port }) => record(log.client, net.connect(port, host).resume())

async function cutSlowRequest(log, peer) {
  const { closed } = await connect(log.client, peer, '/slow')
  await terminate(peer)
  await closed
}

export const exiting = {
  'close ends idle keep-alive connections, and the process exits': {
    program: httpProgram(),
    async run(log, peer) {
      const { closed, answered } = await connect(log.client, peer, '/')
      await answered
      log.client(await (await fetch(`http://${host}:${peer.port}/fetch`)).text())
      await terminate(peer)
      await closed
    },
  },

  'close refuses new connections, and waits for a request in flight': {
    program: httpProgram(),
    async run(log, peer) {
      const request = http.get({ host, port: peer.port, path: '/slow', agent: false })
      await peer.logged('/slow')
      await terminate(peer)
      await tryToConnect(log, peer)
      log.client(await outcomeOf(fetch(`http://${host}:${peer.port}`)))
      peer.ask()
      const [response] = await once(request, 'response')
      return textOf(response)
    },
  },

  'a keep-alive connection that was busy at close serves more requests': {
    program: httpProgram(),
    async run(log, peer) {
      const { socket, closed, answered } = await connect(log.client, peer, '/slow')
      await terminate(peer)
      peer.ask()
      log.client(withoutDate(await answered))
      socket.write(requestFor('/next'))
      log.client(withoutDate(await textUntil(socket, 'done.')))
      socket.end()
      await closed
    },
  },

  'keepAliveTimeout ends a connection that was busy at close': {
    program: httpProgram(undefined, () =>
      Object.assign(http.createServer({ keepAliveTimeout: 20 }), { keepAliveTimeoutBuffer: 0 }),
    ),
    async run(log, peer) {
      const { closed, answered } = await connect(log.client, peer, '/slow')
      await terminate(peer)
      peer.ask()
      await Promise.all([answered, closed])
    },
  },

  'close and a connection that has sent nothing': {
    program: httpProgram(),
    async run(_, peer) {
      const socket = net.connect(peer.port, host).on('error', () => {})
      const text = textOf(socket)
      await peer.logged('accepted')
      await terminate(peer)
      socket.write('GET /late HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n')
      return withoutDate(await text)
    },
  },

  'closeIdleConnections ends a connection once its response is complete': {
    program: httpProgram((server) => setInterval(() => server.closeIdleConnections(), 5).unref()),
    async run(log, peer) {
      const { closed, answered } = await connect(log.client, peer, '/slow')
      await terminate(peer)
      peer.ask()
      await closed
      return withoutDate(await answered)
    },
  },

  'closeAllConnections cuts a request in flight': {
    program: httpProgram((server) => server.closeAllConnections()),
    run: cutSlowRequest,
  },

  'an unreferenced timer forces the exit while a request hangs': {
    program: httpProgram(() => setTimeout(() => process.exit(1), 20).unref()),
    run: cutSlowRequest,
  },

  'a second close reports an error': {
    program: httpProgram((server, log) => {
      log(`listening ${server.listening}, address ${server.address()}`)
      server.close((error) => log(`closed again ${describe(error)}`))
    }),
  },

  'an HTTP/2 server finishes a stream after close': {
    program: httpProgram(undefined, http2.createServer),
    async run(log, peer) {
      const client = http2.connect(`http://${host}:${peer.port}`)
      const closed = record(log.client, client, ['error', 'close'])
      const text = textOf(client.request({ ':path': '/slow' }))
      await peer.logged('/slow')
      await terminate(peer)
      peer.ask()
      const value = await text
      client.close()
      await closed
      return value
    },
  },

  'a TCP server keeps its connections after close, and exits when they end': {
    async program({ log, serve }) {
      const server = await serve(net.createServer((socket) => socket.pipe(socket).write('!')))
      closeAtSigterm(server, log)
    },
    async run(log, peer) {
      const socket = net.connect(peer.port, host)
      await textUntil(socket, '!')
      await terminate(peer)
      await tryToConnect(log, peer)
      socket.write('echo')
      log.client(await textUntil(socket, 'echo'))
      await record(log.client, socket.end())
    },
  },

  'an open connection keeps a closed TCP server alive until it is killed': {
    async program({ log, serve }) {
      closeAtSigterm(await serve(net.createServer((socket) => socket.resume().write('!'))), log)
    },
    async run(log, peer) {
      const socket = net.connect(peer.port, host)
      const closed = record(log.client, socket)
      await textUntil(socket, '!')
      await terminate(peer)
      peer.endGracePeriod()
      await closed
    },
  },
}
