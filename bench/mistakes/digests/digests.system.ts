import { defineSystem } from 'quorate/system'
import { envWithRedis } from '../ports.ts'
import { digestsClient } from './client.ts'

const leaseMs = 15_000

export default defineSystem({
  roles: {
    server: {
      count: 2,
      command: () => ['./server.ts'],
      env: (host) => ({ ...envWithRedis(host), LEASE_MS: leaseMs }),
    },
    redis: { service: 'redis', config: { appendonly: 'yes', appendfsync: 'always' } },
  },
  election: { leaseMs },

  clients: 1,
  client: ({ server }) => digestsClient(server.port),

  requests: () => () => ({ type: 'overdue' }),
  readOnly: ['overdue'],
  finalRequests: [{ type: 'overdue' }],

  properties: {
    'every hour gets its digest'(operations) {
      const last = operations.findLast(({ isFinal, reply }) => isFinal && reply)
      if (last === undefined || last.reply.length === 0) return undefined
      return {
        message: `the digest of ${new Date(last.reply[0]).toISOString()} is not built`,
        operations: [last],
      }
    },
  },
})
