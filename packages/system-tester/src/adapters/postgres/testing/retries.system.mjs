// A client that repeats a transaction after any error. With BUG=1, the repetition is not idempotent.
import pg from 'pg'
import { defineSystem } from 'quorate/system'

const connectionString = 'postgres://app@127.0.0.1/app'
const key = process.env.BUG === '1' ? '' : 'PRIMARY KEY'

export default defineSystem({
  roles: {
    db: {
      service: 'postgres',
      schema: () =>
        new pg.Pool({ connectionString }).query(`CREATE TABLE payments (id text ${key})`),
    },
  },
  client() {
    const pool = new pg.Pool({ connectionString, keepAlive: true })
    pool.on('error', () => {}).on('connect', (db) => db.on('error', () => {}))
    const pay = (id) =>
      pool.query('INSERT INTO payments VALUES ($1) ON CONFLICT DO NOTHING', [id]).then(() => 'paid')
    return {
      pay: ({ id }) => pay(id).catch(() => pay(id)),
      list: async () => (await pool.query('SELECT id FROM payments')).rows.map(({ id }) => id),
    }
  },
  requests: (random) => () => ({ type: 'pay', id: `payment${random.nextUint32()}` }),
  readOnly: ['list'],
  finalRequests: [{ type: 'list' }],
  properties: {
    'each confirmed payment is made once'(operations) {
      const list = operations.findLast(({ isFinal, reply }) => isFinal && reply)
      const wrong = operations.find(
        ({ request, reply }) =>
          reply === 'paid' && list?.reply.filter((id) => id === request.id).length !== 1,
      )
      return list && wrong && { message: wrong.request.id, operations: [wrong, list] }
    },
  },
})
