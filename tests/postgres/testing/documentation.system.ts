// Each case is a final request, because those are sent in order and never skipped. Its reply has the steps' results.

import pg from 'pg'
import { defineSystem } from 'quorate/system'
import { cases } from './cases.ts'
import { runCase } from './sessions.ts'

const config = { host: '127.0.0.1', port: 5432, user: 'postgres', database: 'postgres' }

export default defineSystem({
  roles: { db: { service: 'postgres', schema: ['./documentation.sql'] } },
  clients: 1,
  async client() {
    const observer = new pg.Client(config)
    await observer.connect()
    return {
      ping: async () => (await observer.query('SELECT 1')).rowCount,
      async runCase({ title }: { title: string }) {
        const chosen = cases.find((each) => each.title === title)
        return { title, results: chosen && (await runCase(chosen, config, observer)) }
      },
    }
  },
  requests: () => () => ({ type: 'ping' }),
  finalRequests: cases.map(({ title }) => ({ type: 'runCase' as const, title })),
  // A system needs a property, but the test file judges the replies.
  properties: { 'the history is recorded': () => undefined },
  faults: [],
  timeoutMs: 120_000,
  settleMs: 0,
})
