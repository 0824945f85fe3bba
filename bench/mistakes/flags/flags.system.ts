import { defineSystem } from 'quorate/system'
import { envWithRedis } from '../ports.ts'
import { flagsClient } from './client.ts'

const flagCount = 100

export default defineSystem({
  roles: {
    server: { count: 2, command: () => ['./server.ts'], env: envWithRedis },
    redis: { service: 'redis' },
  },

  client: ({ server }) => flagsClient(server.port),

  requests(random) {
    let count = 0
    return () => {
      const name = `flag-${random.below(flagCount)}`
      return random.bernoulli(0.5)
        ? { type: 'set', name, value: `${++count}` }
        : { type: 'get', name }
    }
  },
  readOnly: ['get', 'audit'],
  finalRequests: [{ type: 'audit' }],

  properties: {
    'eventually every cache agrees with Redis'(operations) {
      const audit = operations.find(
        ({ request, isFinal, reply }) => request.type === 'audit' && isFinal && reply?.length > 0,
      )
      return (
        audit && {
          message: `the cache is wrong about ${audit.reply.join(', ')}`,
          operations: [audit],
        }
      )
    },
  },
})
