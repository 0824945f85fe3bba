import { scrypt } from 'node:crypto'
import { lookup } from 'node:dns/promises'
import { once } from 'node:events'
import fsp from 'node:fs/promises'
import net from 'node:net'
import { setImmediate as immediate, setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import { host, listen } from '../recording.mjs'

const stat = () => fsp.stat('.')
const timer = () => sleep(1)
const hash = () => promisify(scrypt)('password', 'salt', 16, { N: 256 })

/** Starts two operations in the given order. Either may finish first. */
function race(operations) {
  const entries = Object.entries(operations)
  return {
    outcomes: Object.keys(operations),
    async run() {
      const finished = entries.map(([name, start]) => start().then(() => name))
      const [first] = await Promise.all([Promise.race(finished), ...finished])
      return first
    },
  }
}

/** Runs `use` with both ends of some connections. */
async function withConnections(count, use) {
  const listener = net.createServer()
  const port = await listen(listener)
  const pairs = []
  while (pairs.length < count) {
    const client = net.connect({ port, host, noDelay: true })
    const [[server]] = await Promise.all([once(listener, 'connection'), once(client, 'connect')])
    pairs.push({ client, server })
  }
  listener.close()
  const outcome = await use(pairs)
  for (const { client, server } of pairs) {
    client.destroy()
    server.destroy()
  }
  return outcome
}

/** Two requests are sent at once. The handler of each reads a counter, waits, and writes the counter. */
const increments = (wait) => ({
  outcomes: ['both count', 'one is lost'],
  run: () =>
    withConnections(2, async (pairs) => {
      let counter = 0
      const handled = pairs.map(async ({ server }) => {
        await once(server, 'data')
        const read = counter
        await wait()
        counter = read + 1
      })
      // On a network, the second request may also come a little later.
      pairs[0].client.write('+')
      if (Math.random() < 0.5) await timer()
      pairs[1].client.write('+')
      await Promise.all(handled)
      return counter === 2 ? 'both count' : 'one is lost'
    }),
})

/** The reads that deliver two bytes. */
const readsAfter = (write) => ({
  outcomes: ['ab', 'a, b'],
  run: () =>
    withConnections(1, async ([{ client, server }]) => {
      const reads = []
      server.on('data', (data) => reads.push(data))
      write(client)
      await once(server, 'end')
      return reads.join(', ')
    }),
})

export const racy = {
  'two file operations': race({ first: stat, second: stat }),
  'a timer during an fsync': {
    outcomes: ['fsync', 'timer'],
    async run() {
      const handle = await fsp.open('synced', 'w')
      const first = await race({ fsync: () => handle.sync(), timer }).run()
      await handle.close()
      return first
    },
  },
  'a timer during scrypt': race({ scrypt: hash, timer }),
  'stat overtakes scrypt': race({ scrypt: hash, stat }),
  'a timer during zlib': race({ zlib: () => promisify(gzip)('text'), timer }),
  'stat overtakes dns.lookup': race({ lookup: () => lookup('localhost'), stat }),
  'a timer during dns.lookup': race({ lookup: () => lookup('localhost'), timer }),
  'a read-modify-write across a file operation': increments(stat),
  'a read-modify-write across setImmediate': increments(immediate),
  'a timer between two immediates': {
    outcomes: ['timer', 'immediate'],
    run: () => immediate().then(race({ timer, immediate }).run),
  },
  'a timer after the immediate of an I/O callback': {
    outcomes: ['immediate'],
    run: () => stat().then(race({ timer, immediate }).run),
  },
  'a timer after the immediate that follows a read of a directory': {
    outcomes: ['immediate'],
    async run() {
      const directory = await fsp.opendir('.')
      await immediate()
      const first = await directory.read().then(race({ timer, immediate }).run)
      await directory.close()
      return first
    },
  },
  'two writes are joined in one read': readsAfter((socket) => {
    socket.write('a')
    socket.end('b')
  }),
  'a write is split over two reads': readsAfter((socket) => socket.end('ab')),
}
