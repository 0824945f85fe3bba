// Runs random transactions on eight connections to PostgreSQL, and prints their history for `quorate transactions`.
// It needs `npm install pg`, and finds the server through PGHOST, PGPORT, PGUSER and PGPASSWORD.
// It drops and recreates the table `quorate_lists`.
//
//   node record.mjs 'repeatable read' > history.jsonl
import pg from 'pg'

const level = process.argv[2]
const pool = new pg.Pool({ max: 8, lock_timeout: 20 })
await pool.query(
  'DROP TABLE IF EXISTS quorate_lists; CREATE TABLE quorate_lists (k int PRIMARY KEY, v int[])',
)
const read = 'SELECT v FROM quorate_lists WHERE k = $1'
const append =
  'INSERT INTO quorate_lists AS t VALUES ($1, $2) ON CONFLICT (k) DO UPDATE SET v = t.v || $2'
const aborted = ['40001', '40P01', '55P03'] // serialization failure, deadlock, lock timeout
const random = (n) => Math.floor(Math.random() * n)
let elements = 0

function microOperation() {
  const key = Math.floor(elements / 16) + random(8) // Old keys retire, so lists stay short.
  return random(2) ? ['r', key, null] : ['append', key, ++elements]
}

async function client(process) {
  const db = await pool.connect()
  const log = (type, value) => console.log(JSON.stringify({ process, type, value }))
  for (let i = 0; i < 200; i++) {
    const value = Array.from({ length: 2 + random(3) }, microOperation)
    log('invoke', value)
    try {
      await db.query(`BEGIN ISOLATION LEVEL ${level}`)
      for (const op of value) {
        if (op[0] === 'append') await db.query(append, [op[1], [op[2]]])
        else op[2] = (await db.query(read, [op[1]])).rows[0]?.v ?? []
      }
      await db.query('COMMIT')
      log('ok', value)
    } catch (error) {
      if (!aborted.includes(error.code)) throw error // Without a completion, the outcome is unknown.
      await db.query('ROLLBACK')
      log('fail', value)
    }
  }
  db.release()
}

await Promise.all([0, 1, 2, 3, 4, 5, 6, 7].map(client))
await pool.end()
