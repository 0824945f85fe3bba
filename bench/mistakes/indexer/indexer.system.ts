import { defineSystem } from 'quorate/system'
import { envWithRedis } from '../ports.ts'
import { indexerClient } from './client.ts'

const tenants = ['acme', 'globex', 'initech']

export default defineSystem({
  roles: {
    server: { count: 2, command: () => ['./server.ts'], env: envWithRedis },
    redis: { service: 'redis', config: { appendonly: 'yes', appendfsync: 'always' } },
  },

  client: ({ server }) => indexerClient(server.port),

  // Half of the requests edit one of a few documents, and the others create a document.
  requests(random) {
    let version = 2
    return () => {
      version++
      const number = random.pick([true, false]) ? random.pick([1, 2]) : version
      return { type: 'save', document: `${random.pick(tenants)}/${number}`, version }
    }
  },
  readOnly: ['index'],
  finalRequests: [{ type: 'save', document: 'acme/0', version: 1 }, { type: 'index' }],

  properties: {
    'every acknowledged version is indexed'(operations) {
      const index = operations.findLast(
        ({ request, isFinal, reply }) => request.type === 'index' && isFinal && reply,
      )
      if (index === undefined) return undefined
      for (const save of operations) {
        const { request, outcome } = save
        if (request.type !== 'save' || outcome !== 'ok') continue
        if (Number(index.reply[request.document] ?? 0) < request.version)
          return {
            message: `version ${request.version} of ${request.document} is not indexed`,
            operations: [save, index],
          }
      }
      return undefined
    },
  },
})
