// The `start` function of the role `mailer` is its main loop.

import { createServer } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { defineSystem } from 'quorate/system'
import { chosen } from './variant.ts'

const { hasClientInside, rejectsAfterMs } = chosen({
  worker: { hasClientInside: false, rejectsAfterMs: Infinity },
  'client-inside': { hasClientInside: true, rejectsAfterMs: Infinity },
  rejects: { hasClientInside: false, rejectsAfterMs: 15_000 },
  'rejects-with-client-inside': { hasClientInside: true, rejectsAfterMs: 15_000 },
})

/** The time at which `start` began in this process, on the virtual clock. */
let startedAtMs: number | undefined

export default defineSystem({
  roles: {
    mailer: {
      async start({ port }) {
        startedAtMs = performance.now()
        createServer((_, response) => response.end('ok')).listen(port, '127.0.0.1')
        while (performance.now() - startedAtMs < rejectsAfterMs) await sleep(1_000)
        throw new Error('the main loop has failed')
      },
    },
  },
  clients: hasClientInside ? 'mailer' : 1,
  client({ server }) {
    // The margin allows for timers that round their delay.
    const hasWaited = startedAtMs !== undefined && performance.now() - startedAtMs > 9_900
    return {
      async get() {
        if (hasClientInside) return hasWaited ? 'ok' : 'client() did not wait for start()'
        return await (await fetch(`http://127.0.0.1:${server.port}/`)).text()
      },
    }
  },
  requests: () => () => ({ type: 'get' }),
  readOnly: ['get'],
  finalRequests: [{ type: 'get' }],
  model: { initial: null, step: (state) => [state, 'ok'] },
})
