// A counter of tokens that starts from the clock if it is missing. That is right for a Redis that restarts empty, and for
// one that keeps everything. With MISTAKE=snapshots, Redis has its default configuration.

import { Redis } from 'ioredis'
import { defineSystem } from 'quorate/system'

const next = `local time = redis.call('time')
redis.call('set', 'token', time[1] .. string.format('%06d', time[2]), 'NX')
return redis.call('incr', 'token')`
const config = process.env.MISTAKE ? {} : { appendonly: 'yes', appendfsync: 'always' }

export default defineSystem({
  roles: { redis: { service: 'redis', config } },
  clients: 1,
  client() {
    const redis = new Redis().on('error', () => {})
    return { next: () => redis.eval(next, 0) }
  },
  requests: () => () => ({ type: 'next' }),
  finalRequests: [{ type: 'next' }],
  properties: {
    'no token is given twice'(operations) {
      const given = operations.filter(({ outcome }) => outcome === 'ok')
      for (const later of given) {
        const first = given.find(({ reply }) => reply === later.reply)
        if (first && first !== later)
          return { message: `${later.reply} was given twice`, operations: [first, later] }
      }
      return undefined
    },
  },
})
