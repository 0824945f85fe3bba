// LEVEL is the isolation level of all transactions. NO_FAULTS=1 turns the default faults off.

import pg from 'pg'
import { defineSystem } from 'quorate/system'
import { type MicroOperation, transact } from './list-append.ts'

const level = process.env.LEVEL ?? 'SERIALIZABLE'
const keys = Array.from({ length: 64 }, (_, key) => key)
const ignore = () => undefined

export default defineSystem({
  roles: {
    db: {
      service: 'postgres',
      schema: ['./lists.sql'],
      // Without the second timeout, a client that is cut off would keep its row locks for the whole partition.
      config: { deadlock_timeout: '100ms', idle_in_transaction_session_timeout: '3s' },
    },
  },
  clients: 6,
  client() {
    const pool = new pg.Pool({
      host: '127.0.0.1',
      port: 5432,
      user: 'app',
      password: 'any',
      database: 'app',
      // oxlint-disable-next-line vocabulary/no-retired-words -- the name of pg's option
      connectionTimeoutMillis: 4_000,
      query_timeout: 4_000,
    })
    // A broken connection also fails its query, and the pool replaces the connection.
    pool.on('error', ignore).on('connect', (session) => session.on('error', ignore))
    return {
      transact: ({ operations }: { operations: readonly MicroOperation[] }) =>
        transact(pool, level, operations),
    }
  },
  requests(random) {
    let elements = 0
    const microOperation = (): MicroOperation => {
      // Few keys are in use at a time, so that transactions conflict. The keys move on, so that lists stay short.
      const key = (Math.floor(elements / 24) + random.below(6)) % keys.length
      return random.below(2) === 0 ? ['r', key, null] : ['append', key, ++elements]
    }
    return () => ({
      type: 'transact',
      operations: Array.from({ length: 2 + random.below(3) }, microOperation),
    })
  },
  // Reading every list at the end exposes a commit that a crash has lost.
  finalRequests: [
    { type: 'transact', operations: keys.map((key): MicroOperation => ['r', key, null]) },
  ],
  converges: true,
  ...(process.env.NO_FAULTS ? { faults: [] } : {}),
})
