// With `LAUNCH=command`, the server runs as a script. Otherwise it runs in the role's `start` function.

import { defineSystem, type Role } from 'quorate/system'
import { serve, usesRedis } from './first-start-server.ts'
import { durableRedis } from './redis.ts'

const api: Role =
  process.env.LAUNCH === 'command'
    ? { command: ({ port }) => ['./first-start-server.ts', '--port', port] }
    : { start: ({ port }) => serve(port) }

export default defineSystem({
  roles: usesRedis ? { api, redis: durableRedis } : { api },
  clients: 1,
  client: ({ server }) => ({
    async get() {
      const response = await fetch(`http://127.0.0.1:${server.port}/`)
      const text = await response.text()
      if (!response.ok) throw new Error(text)
      return text
    },
  }),
  requests: () => () => ({ type: 'get' }),
  readOnly: ['get'],
  finalRequests: [{ type: 'get' }],
  model: { initial: null, step: (state) => [state, 'ok'] },
})
