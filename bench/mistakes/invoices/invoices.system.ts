import { defineSystem } from 'quorate/system'
import { envWithRedis } from '../ports.ts'
import { invoicesClient } from './client.ts'

export default defineSystem({
  roles: {
    server: { count: 2, command: () => ['./server.ts'], env: envWithRedis },
    redis: { service: 'redis', crashes: 'never' },
  },
  // The lock has no fencing token, so it tolerates no fault that delays its holder beyond the lease.
  faults: ['shutdown', 'kill'],

  client: ({ server }) => invoicesClient(server.port),

  requests: () => () => ({ type: 'issue' }),
  finalRequests: [{ type: 'issue' }],

  properties: {
    'no number is issued twice'(operations) {
      const issued = new Map<number, (typeof operations)[number]>()
      for (const operation of operations) {
        if (operation.outcome !== 'ok') continue
        const earlier = issued.get(operation.reply)
        if (earlier)
          return {
            message: `two invoices have the number ${operation.reply}`,
            operations: [earlier, operation],
          }
        issued.set(operation.reply, operation)
      }
      return undefined
    },
  },
})
