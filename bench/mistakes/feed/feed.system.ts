import { defineSystem } from 'quorate/system'
import { feedClient } from './client.ts'

export default defineSystem({
  roles: {
    primary: { command: () => ['./primary.ts'], env: ({ port }) => ({ PORT: port }) },
    follower: {
      command: () => ['./follower.ts'],
      env: ({ port, servers }) => ({ PORT: port, PRIMARY_PORT: servers[0]!.port }),
    },
  },

  client: ({ servers }) => feedClient(servers[0]!.port, servers[1]!.port),

  requests(random) {
    let count = 0
    return () =>
      random.bernoulli(0.7) ? { type: 'publish', text: `message ${++count}` } : { type: 'read' }
  },
  readOnly: ['read'],
  finalRequests: [{ type: 'read' }],

  converges: true,
  properties: {
    'a text is at its acknowledged position'(operations) {
      const acknowledged = operations.filter(({ outcome }) => outcome === 'ok')
      for (const read of acknowledged) {
        if (read.request.type !== 'read') continue
        for (const publish of acknowledged) {
          if (publish.request.type !== 'publish') continue
          const text = read.reply[publish.reply]
          // The follower may lag, but it must catch up after the faults.
          if (text === publish.request.text || (text === undefined && !read.isFinal)) continue
          const message = `position ${publish.reply} has ${text ?? 'nothing'} instead of ${publish.request.text}`
          return { message, operations: [publish, read] }
        }
      }
      return undefined
    },
  },
})
