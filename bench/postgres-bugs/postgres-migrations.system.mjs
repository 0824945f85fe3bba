// A service with two replicas, each of which runs the pending migrations when it starts.
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import pg from 'pg'
import { defineSystem } from 'quorate/system'
import {
  acknowledgedAreListed,
  connection,
  createPool,
  httpClient,
  logError,
  requireVersion,
  serve,
} from './service.mjs'

const migrations = fileURLToPath(new URL('./migrations', import.meta.url))

/** Returns false if the database was out of reach. Throws if a migration fails for another reason. */
async function tryToMigrate() {
  const { migrate } = requireVersion('postgres-migrations')
  const client = new pg.Client(connection)
  let isConnected = false
  client.on('error', () => {
    isConnected = false
  })
  try {
    await client.connect()
    isConnected = true
    await migrate({ client }, migrations)
    return true
  } catch (error) {
    if (isConnected) throw error
    logError(error)
    return false
  } finally {
    client.end().catch(logError)
  }
}

async function start({ port }) {
  while (!(await tryToMigrate())) await sleep(1_000)
  const pool = createPool()
  await serve(port, {
    async register({ id }) {
      await pool.query('INSERT INTO users (id, email) VALUES ($1, $2)', [id, `${id}@example.com`])
      return 'registered'
    },
    async list() {
      const { rows } = await pool.query('SELECT id FROM users')
      return rows.map(({ id }) => id)
    },
  })
}

export default defineSystem({
  roles: {
    accounts: { count: 2, start },
    db: {
      service: 'postgres',
      // Without these timeouts, the session of a replica that has lost power keeps its locks for hours.
      config: { idle_session_timeout: '30s', idle_in_transaction_session_timeout: '30s' },
    },
  },
  client: ({ server }) => httpClient(server.port, ['register', 'list']),
  requests: (random) => () => ({ type: 'register', id: `user${random.nextUint32()}` }),
  readOnly: ['list'],
  finalRequests: [{ type: 'list' }],
  properties: { 'every registered user is stored': acknowledgedAreListed('register', 'is lost') },
})
