// What programs rely on besides the time itself: asynchronous contexts, the members of timers, and errors.

import { AsyncLocalStorage } from 'node:async_hooks'
import crypto from 'node:crypto'
import { once } from 'node:events'
import http from 'node:http'
import net from 'node:net'
import { createInterface } from 'node:readline'
import { PassThrough } from 'node:stream'
import { setTimeout as sleep, setInterval as ticks } from 'node:timers/promises'
import tls from 'node:tls'
import { errorCodeOf, event, host, listen, withServer } from '../recording.mjs'

const storage = new AsyncLocalStorage()
const context = () => storage.getStore() ?? 'none'
const pem = process.env.CORPUS_PEM

/** Makes each call in a context of its own, and gives the context of each callback. */
const contextsOfConnection = (createServer, connect) => async () => {
  const seen = {}
  const note = (name) => () => (seen[name] = context())
  const closed = []
  const watch = (side, socket) => {
    for (const name of ['data', 'end', 'close']) socket.on(name, note(`${side} ${name}`))
    closed.push(event(socket, 'close'))
  }
  const server = createServer((socket) => {
    note('accept')()
    watch('server', socket)
    storage.run('write', () => socket.write('!', note('write')))
  })
  const port = await storage.run('listen', () => listen(server))
  const client = storage.run('connect', () => connect(port))
  watch('client', client)
  await once(client, 'data')
  storage.run('end', () => client.end('!', note('end')))
  await Promise.all(closed)
  server.close()
  return seen
}

const membersOf = (timer) => [timer.constructor.name, timer._destroyed, timer.hasRef()]

export const deterministic = {
  'the contexts of a TCP connection': contextsOfConnection(net.createServer, (port) =>
    net.connect(port, host),
  ),
  ...(pem && {
    'the contexts of a TLS connection': contextsOfConnection(
      (accept) => tls.createServer({ key: pem, cert: pem }, accept),
      (port) => tls.connect(port, host, { ca: pem }),
    ),
  }),

  'a reused connection takes the context of the next request': (log) =>
    withServer(
      http.createServer((_, response) => response.end()),
      async (port) => {
        const agent = new http.Agent({ keepAlive: true })
        for (const name of ['first', 'second']) {
          const request = storage.run(name, () =>
            http.get({ host, port, agent }, (reply) => reply.resume()),
          )
          request.on('socket', (socket) => socket.once('data', () => log.client(context())))
          await once(request, 'close')
          await sleep(1)
        }
      },
    ),

  async 'a timer takes a new context only after it has fired'(log) {
    let fire
    const fired = () => new Promise((resolve) => (fire = resolve))
    const timer = storage.run('set', () => setTimeout(() => fire(log.client(context())), 1))
    for (const name of ['pending', 'fired']) {
      storage.run(name, () => timer.refresh())
      await fired()
    }
  },

  'the context of AbortSignal.timeout': () =>
    new Promise((resolve) => {
      const signal = storage.run('kept', () => AbortSignal.timeout(1))
      signal.addEventListener('abort', () => resolve([context(), signal.aborted]))
    }),

  async 'the members of timers'(log) {
    const timers = [setTimeout(() => {}, 1.5), setInterval(() => {}, '7'), setImmediate(() => {})]
    const describe = () => log.client(timers.map((one) => [...membersOf(one), one._idleTimeout]))
    // This does not clear an immediate.
    clearTimeout(timers[2])
    describe()
    log.client(await errorCodeOf(() => JSON.stringify(timers[0])))
    await sleep(10)
    await new Promise(setImmediate)
    clearInterval(Number(timers[1]))
    describe()
  },

  'an interval starts again after the timers that it sets': () =>
    new Promise((resolve) => {
      const order = []
      const interval = setInterval(() => {
        if (order.push('interval') === 1) return setTimeout(() => order.push('timeout'), 5)
        resolve(order)
        clearInterval(interval)
      }, 5)
    }),

  'further checks of arguments': () =>
    Promise.all(
      [
        () => setTimeout(() => {}, 1n),
        () => sleep('5'),
        () => ticks(1, 0, { ref: 1 }).next(),
        () => ticks(50_000, 0, { signal: AbortSignal.timeout(1) }).next(),
        () => crypto.randomBytes(1, 'callback'),
        () => crypto.randomFill(Buffer.alloc(1)),
        () => crypto.randomFillSync(Buffer.alloc(1), 2),
        () => crypto.generateKeyPairSync('rsa'),
        () => crypto.generateKeyPairSync('ed25519', { publicKeyEncoding: { type: 'other' } }),
        () => crypto.subtle.generateKey({ name: 'AES-GCM', length: 128 }, true, []),
        () => Atomics.wait(new Int32Array(1), 0, 0, 1),
        () => performance.measure('measure', 'no mark'),
        () => process.kill(process.pid, 'no signal'),
      ].map(errorCodeOf),
    ),

  async 'the clocks agree'() {
    await sleep(20)
    const isBetween = (clock, read) => {
      const [before, value, after] = [clock(), read(), clock()]
      return before - 1 <= value && value <= after + 1
    }
    const elapsedMs = () => performance.now()
    return [
      isBetween(Date.now, () => new File([], 'name').lastModified),
      isBetween(Date.now, () => globalThis.Temporal?.Now.instant().epochMilliseconds ?? Date.now()),
      isBetween(elapsedMs, () => new Event('event').timeStamp),
      isBetween(elapsedMs, () => performance.measure('measure').duration),
    ]
  },

  async 'Atomics.waitAsync times out in the order of timers'() {
    const array = new Int32Array(new SharedArrayBuffer(8))
    const [short, long] = [5, 50_000].map((ms) => Atomics.waitAsync(array, 1, 0, ms).value)
    const first = await Promise.race([short, sleep(30_000, 'timer', { ref: false })])
    return [first, Atomics.notify(array, 0), Atomics.notify(array, 1), await long]
  },

  async 'a line feed after crlfDelay ends a line of its own'() {
    const input = new PassThrough()
    const lines = []
    createInterface({ input }).on('line', (line) => lines.push(line))
    input.write('first\r')
    await sleep(150)
    await once(input.end('\nsecond\n'), 'close')
    return lines
  },
}
