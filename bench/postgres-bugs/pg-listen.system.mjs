// Chat servers that pass messages to each other with LISTEN and NOTIFY.
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { defineSystem } from 'quorate/system'
import { connection, createPool, httpClient, logError, requireVersion, serve } from './service.mjs'

async function start({ port }) {
  const pool = createPool()
  const received = new Set()
  const library = requireVersion('pg-listen')
  const subscriber = (library.default ?? library)(connection)
  subscriber.notifications.on('chat', ({ id }) => received.add(id))
  // pg-listen emits `error` when it gives up reconnecting, so only a restart can help.
  subscriber.events.on('error', (error) => {
    logError(error)
    process.exit(1)
  })
  await subscriber.connect()
  await subscriber.listenTo('chat')
  await serve(port, {
    // The sender's server subscribes like any other server, so it should receive the message too.
    async post({ text }) {
      const id = randomUUID()
      await pool.query('SELECT pg_notify($1, $2)', ['chat', JSON.stringify({ id, text })])
      for (let waits = 0; waits < 40 && !received.has(id); waits++) await sleep(50)
      return received.has(id) ? 'delivered' : 'not delivered'
    },
  })
}

export default defineSystem({
  roles: {
    chat: { count: 2, start, restart: 'always' },
    db: { service: 'postgres' },
  },
  client: ({ server }) => httpClient(server.port, ['post']),
  requests: (random) => () => ({ type: 'post', text: `message${random.nextUint32()}` }),
  finalRequests: [{ type: 'post', text: 'the final message' }],
  properties: {
    // PostgreSQL keeps no notifications for a subscriber that is away, so a fault may lose messages.
    'messages are delivered after the faults'(operations) {
      const lost = operations.find(({ isFinal, reply }) => isFinal && reply === 'not delivered')
      if (!lost) return undefined
      return { message: 'a server no longer receives messages', operations: [lost] }
    },
  },
})
