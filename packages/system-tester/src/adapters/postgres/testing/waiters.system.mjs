// Each request makes three sessions wait for one row. Its replies have all that could differ between two runs of a seed.
import pg from 'pg'
import { defineSystem } from 'quorate/system'

const connectionString = 'postgres://app@127.0.0.1/app'
const facts =
  'clock_timestamp()::text, random(), gen_random_uuid(), pg_backend_pid(), txid_current()'
const update = `BEGIN; SET LOCAL lock_timeout = 300; LISTEN news; NOTIFY news;
  UPDATE counter SET n = n + 1 RETURNING n, ctid, ${facts}; SELECT pg_sleep(0.02); COMMIT`

export default defineSystem({
  roles: {
    db: {
      service: 'postgres',
      schema: () =>
        new pg.Pool({ connectionString }).query(`CREATE TABLE counter AS SELECT 0 n, ${facts}`),
    },
  },
  settleMs: 0,
  clients: 2,
  client() {
    const pool = new pg.Pool({
      connectionString,
      keepAlive: true,
      keepAliveInitialDelayMillis: 5_000,
      max: 4,
    })
    pool.on('error', () => {}).on('connect', (db) => db.on('error', () => {}))
    const add = () => pool.query(update).then((results) => results[4].rows[0].n)
    return {
      add: async () =>
        (await Promise.allSettled([add(), add(), add(), add()])).flatMap(
          ({ value }) => value ?? [],
        ),
      read: async () => (await pool.query('SELECT * FROM counter')).rows[0].n,
    }
  },
  requests: () => () => ({ type: 'add' }),
  readOnly: ['read'],
  finalRequests: [{ type: 'read' }],
  properties: {
    'no number is given twice'(operations) {
      const numbers = operations.flatMap(({ request, reply = [] }) =>
        request.type === 'add' ? reply : [],
      )
      return new Set(numbers).size === numbers.length
        ? undefined
        : { message: 'twice', operations: [] }
    },
  },
})
