import { defineSystem } from 'quorate/system'
import { envWithRedis } from '../ports.ts'
import { ordersClient } from './client.ts'

export default defineSystem({
  roles: {
    api: { command: () => ['./api.ts'], env: envWithRedis },
    worker: { command: () => ['./worker.ts'], env: envWithRedis, restart: 'always' },
    redis: { service: 'redis', config: { appendonly: 'yes', appendfsync: 'always' } },
  },

  client: ({ server }) => ordersClient(server.port),

  requests() {
    let id = 0
    return () => ({ type: 'submit', id: ++id })
  },
  readOnly: ['list'],
  finalRequests: [{ type: 'submit', id: 0 }, { type: 'list' }],

  properties: {
    'every acknowledged order is shipped'(operations) {
      const list = operations.findLast(
        ({ request, isFinal, reply }) => request.type === 'list' && isFinal && reply,
      )
      if (list === undefined) return undefined
      for (const submit of operations) {
        const { request, outcome } = submit
        if (request.type !== 'submit' || outcome !== 'ok') continue
        const state = list.reply[request.id] ?? 'lost'
        if (state !== 'shipped')
          return {
            message: `order ${request.id} is ${state}, and not shipped`,
            operations: [submit, list],
          }
      }
      return undefined
    },
  },
})
