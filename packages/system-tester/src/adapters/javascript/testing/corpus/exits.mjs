import { pbkdf2 } from 'node:crypto'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import http from 'node:http'
import net from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { host, keepAlive, outcomeOf, record, recordExit, textOf } from '../recording.mjs'

/** More than the buffers of both sockets can hold. */
const largeBytes = 32 << 20

/** A case whose process has nothing left to do once `listener` has handled SIGTERM. */
const onSigterm = (listener) => ({
  program({ log }) {
    recordExit(log)
    const release = keepAlive()
    process.on('SIGTERM', release).on('SIGTERM', () => listener(log))
  },
})

/** A case whose process calls `write` with a connection at SIGTERM, and exits at once. */
const writesAndExits = (write, run) => ({
  async program({ log, serve }) {
    const server = await serve(net.createServer({ pauseOnConnect: true }))
    server.on('connection', (socket) => {
      process.on('SIGTERM', () => {
        write(socket, log)
        process.exit()
      })
      log('accepted')
    })
  },
  async run(log, peer) {
    const socket = net.connect(peer.port, host)
    const closed = record(log.client, socket)
    await peer.logged('accepted')
    const [value] = await Promise.all([run(socket, peer), closed])
    return value
  },
})

function readAll(socket, peer) {
  peer.terminate()
  return textOf(socket)
}

/** A case whose process exits in the handler of a request. */
const respondsAndExits = (respond) => ({
  program: ({ serve }) =>
    serve(
      http.createServer((_, response) => {
        respond(response)
        process.exit()
      }),
    ),
  run: (_, { port }) =>
    outcomeOf(fetch(`http://${host}:${port}`).then((response) => response.text())),
})

function scheduleWork(log) {
  setTimeout(() => log('timer'), 1)
  setImmediate(() => log('immediate'))
  process.nextTick(() => log('tick'))
}

function fail() {
  throw new Error('planted')
}

export const exiting = {
  'process.exit runs the exit listeners, and nothing else': onSigterm((log) => {
    process.on('exit', () => scheduleWork(log))
    scheduleWork(log)
    try {
      process.exit(3)
    } finally {
      log('finally')
    }
  }),

  'process.exit without a code uses exitCode, modulo 256': onSigterm(() => {
    process.exitCode = 260
    process.exit()
  }),

  'an exit listener changes exitCode': onSigterm(() => {
    process.on('exit', () => {
      process.exitCode = 6
    })
    process.exit(5)
  }),

  'an exit listener calls process.exit': onSigterm((log) => {
    process.on('exit', () => process.exit(8)).on('exit', () => log('next listener'))
  }),

  'an exit listener throws': onSigterm(() => process.on('exit', fail)),

  'wrappers of process.emit and reallyExit see the exit, as in signal-exit': onSigterm((log) => {
    for (const name of ['emit', 'reallyExit']) {
      const original = process[name]
      process[name] = (...args) => {
        log(`${name} ${args.join()}`)
        return original.apply(process, args)
      }
    }
    process.exit(2)
  }),

  'a natural exit uses exitCode, and drops the work of exit listeners': onSigterm((log) => {
    process.exitCode = 4
    process.on('exit', () => scheduleWork(log))
  }),

  'work from beforeExit delays the exit': onSigterm((log) => {
    // oxlint-disable-next-line typescript/no-misused-promises -- The case is about an async listener.
    process.once('beforeExit', async () => {
      await sleep(5)
      log('timer')
      process.once('beforeExit', () => setImmediate(() => log('immediate')))
    })
  }),

  'timers, files and the thread pool delay the exit': onSigterm(async (log) => {
    await sleep(20)
    log('timer')
    await readFile(new URL(import.meta.url))
    log('file')
    await promisify(pbkdf2)('password', 'salt', 1, 8, 'sha256')
    log('key')
  }),

  'unreferenced timers and servers, and pending promises, do not delay the exit': onSigterm(
    async (log) => {
      setTimeout(() => log('timer'), 15_000).unref()
      setInterval(() => log('interval'), 15_000).unref()
      AbortSignal.timeout(15_000).addEventListener('abort', () => log('abort'))
      await once(net.createServer().listen(0, host).unref(), 'listening')
      log('listening')
      await new Promise(() => {})
    },
  ),

  'a signal listener throws': onSigterm((log) => {
    process.on('uncaughtExceptionMonitor', ({ message }, origin) => log(`${origin} ${message}`))
    scheduleWork(log)
    fail()
  }),

  'a signal listener rejects': onSigterm(async (log) => {
    process.on('uncaughtExceptionMonitor', ({ message }, origin) => log(`${origin} ${message}`))
    process.exitCode = 4
    await sleep(5)
    fail()
  }),

  'a listener for uncaughtException keeps the process running': onSigterm((log) => {
    process.on('uncaughtException', ({ message }) => setTimeout(() => log(message), 5))
    fail()
  }),

  'a listener for unhandledRejection exits': onSigterm(async (log) => {
    process.on('unhandledRejection', ({ message }) => {
      log(message)
      process.exit(9)
    })
    fail()
  }),

  'a listener for uncaughtException throws': onSigterm(() => {
    process.on('uncaughtException', fail)
    fail()
  }),

  'the peer gets what was written just before the exit': writesAndExits((socket, log) => {
    process.on('exit', () => socket.write('three'))
    socket.write('one ', () => log('written'))
    socket.write('two ')
  }, readAll),

  'the peer does not get what was corked': writesAndExits((socket) => {
    socket.write('one ')
    socket.cork()
    socket.write('two')
  }, readAll),

  'the peer gets only the start of a large write': writesAndExits(
    (socket) => socket.end(Buffer.alloc(largeBytes)),
    async (socket, peer) => {
      peer.terminate()
      await peer.exited
      const { length } = await textOf(socket)
      return { hasSome: length > 0, hasAll: length === largeBytes }
    },
  ),

  'an exit resets a connection with unread data': writesAndExits(
    () => {},
    async (socket, peer) => {
      await new Promise((resolve) => socket.write('unread', resolve))
      // Over loopback the data has arrived by now, but under Quorate it is still on its way.
      await sleep(50)
      return readAll(socket, peer)
    },
  ),

  'a response that has ended survives the exit': respondsAndExits((response) =>
    response.end('all'),
  ),
  'a response that has not ended is lost': respondsAndExits((response) => response.write('half')),
}
