import { defineSystem } from 'quorate/system'
import { envWithRedis } from '../ports.ts'
import { remindersClient } from './client.ts'

export default defineSystem({
  roles: {
    server: { count: 2, command: () => ['./server.ts'], env: envWithRedis },
    redis: { service: 'redis', config: { appendonly: 'yes', appendfsync: 'always' } },
  },

  client: ({ server }) => remindersClient(server.port),

  requests(random) {
    let id = 0
    return () => ({ type: 'schedule', id: ++id, delayMs: random.pick([0, 1000, 5000, 30_000]) })
  },
  readOnly: ['outbox'],
  finalRequests: [{ type: 'schedule', id: 0, delayMs: 0 }, { type: 'outbox' }],

  properties: {
    'every acknowledged reminder is enqueued once'(operations) {
      const outbox = operations.findLast(
        ({ request, isFinal, reply }) => request.type === 'outbox' && isFinal && reply,
      )
      if (outbox === undefined) return undefined
      for (const schedule of operations) {
        const { request, outcome } = schedule
        if (request.type !== 'schedule') continue
        const count = outbox.reply.filter((id: number) => id === request.id).length
        if (count > 1 || (count === 0 && outcome === 'ok'))
          return {
            message: `reminder ${request.id} is enqueued ${count} times`,
            operations: [schedule, outbox],
          }
      }
      return undefined
    },
  },
})
