import { defineSystem } from 'quorate/system'
import { envWithRedis } from '../ports.ts'

const leaseMs = 10_000

export default defineSystem({
  roles: {
    worker: {
      count: 2,
      command: () => ['./worker.ts'],
      env: (host) => ({ ...envWithRedis(host), LEASE_MS: leaseMs }),
    },
    redis: { service: 'redis', config: { appendonly: 'yes', appendfsync: 'always' } },
  },
  lock: { leaseMs, eventuallyAcquired: true },
})
