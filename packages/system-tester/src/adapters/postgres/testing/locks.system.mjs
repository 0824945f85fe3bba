// Locks and elections on PostgreSQL. VARIANT chooses one, and BUG=1 leaves out what makes it safe.
import { setTimeout as sleep } from 'node:timers/promises'
import pg from 'pg'
import { acquired, defineSystem, elected } from 'quorate/system'

const hasBug = process.env.BUG === '1'
const url = 'postgres://app@127.0.0.1/app'
const write = 'UPDATE jobs SET runs = runs + 1'

function newPool() {
  const pool = new pg.Pool({ connectionString: url, keepAlive: true })
  return pool.on('error', () => {}).on('connect', (db) => db.on('error', () => {}))
}

/** Runs some work again and again, each time on a new session. */
async function repeat(work) {
  for (; ; await sleep(2_000)) {
    const session = new pg.Client({ connectionString: url, keepAlive: true }).on('error', () => {})
    await session
      .connect()
      .then(work, () => {})
      .catch(() => {})
    session.end().catch(() => {})
  }
}

const variants = {
  // Only a write on the session that has the lock is refused once the lock is lost.
  'advisory-lock': {
    lock: { leaseMs: 30_000, unfenced: process.env.UNFENCED === '1' },
    start() {
      const pool = newPool()
      void repeat(async (session) => {
        await session.query('SELECT pg_advisory_lock(1)')
        const holder = acquired('job')
        await sleep(100)
        await holder.act(() => (hasBug ? pool : session).query(write))
      })
    },
  },
  // A leader that never uses its session does not notice that the server has ended it.
  'advisory-election': {
    election: { leaseMs: 30_000 },
    start() {
      void repeat(async (session) => {
        const { rows } = await session.query('SELECT pg_try_advisory_lock(1) AS won')
        if (!rows[0].won) return
        const leader = elected()
        if (hasBug) await new Promise(() => setInterval(() => {}, 60_000))
        try {
          for (; ; await sleep(3_000))
            await session.query({ text: 'SELECT', query_timeout: 10_000 })
        } finally {
          leader.steppedDown()
        }
      })
    },
  },
  // The write runs in a transaction, so the action's first request is only a BEGIN.
  'row-lease': {
    lock: { leaseMs: 5_000 },
    start() {
      void repeat(async (session) => {
        const { rows } = await session.query(
          "UPDATE jobs SET token = token + 1, until = now() + '5 s' WHERE until < now() RETURNING token",
        )
        if (rows.length === 0) return
        const [{ token }] = rows
        const holder = acquired('job', token)
        await sleep(100)
        await holder.act(async () => {
          await session.query('BEGIN')
          const { rowCount } = await session.query(`${write} WHERE token = $1 OR $2`, [
            token,
            hasBug,
          ])
          return rowCount === 1
        })
        await session.query('COMMIT')
        await session.query('UPDATE jobs SET until = now() WHERE token = $1', [token])
      })
    },
  },
}

const { start, ...lease } = variants[process.env.VARIANT]

export default defineSystem({
  roles: {
    db: {
      service: 'postgres',
      schema: () => newPool().query('CREATE TABLE jobs AS SELECT 0 runs, 0 token, now() until'),
    },
    worker: { count: 2, start },
  },
  ...lease,
})
