// A wiki that indexes a page in the background after each edit. The queue has the policy `stately`,
// so several edits of one page share a job.
import { setTimeout as sleep } from 'node:timers/promises'
import { defineSystem } from 'quorate/system'
import {
  acknowledgedAreListed,
  connection,
  createPool,
  httpClient,
  logError,
  requireVersion,
  runSql,
  serve,
} from './service.mjs'

const queue = 'index-page'
const jobOptions = { retryLimit: 100, retryDelay: 5, expireInSeconds: 30 }

async function startBoss(options) {
  const PgBoss = requireVersion('pg-boss')
  const boss = new PgBoss({ ...connection, schedule: false, ...options })
  boss.on('error', logError)
  return await boss.start()
}

async function schema() {
  await runSql('CREATE TABLE edits (id text PRIMARY KEY, page text, indexed boolean DEFAULT false)')
  const boss = await startBoss({ supervise: false })
  await boss.createQueue(queue, { policy: 'stately' })
  await boss.stop({ graceful: false })
}

/** Stands for a call to a search engine, which takes some time and fails now and then. */
async function callSearchEngine() {
  await sleep(200 + Math.random() * 800)
  if (Math.random() < 0.1) throw new Error('the search engine is busy')
}

async function start({ port }) {
  const pool = createPool()
  const boss = await startBoss({ maintenanceIntervalSeconds: 10 })
  await boss.work(queue, async ([job]) => {
    await callSearchEngine()
    await pool.query('UPDATE edits SET indexed = true WHERE page = $1', [job.data.page])
  })
  process.once('SIGTERM', () => boss.stop().finally(() => process.exit()))
  await serve(port, {
    async edit({ id, page }) {
      await pool.query('INSERT INTO edits (id, page) VALUES ($1, $2)', [id, page])
      await boss.send(queue, { page }, { ...jobOptions, singletonKey: page })
      return 'saved'
    },
    async list() {
      const { rows } = await pool.query('SELECT id FROM edits WHERE indexed')
      return rows.map(({ id }) => id)
    },
  })
}

export default defineSystem({
  roles: {
    wiki: { count: 2, start, restart: 'always' },
    db: { service: 'postgres', schema },
  },
  client: ({ server }) => httpClient(server.port, ['edit', 'list']),
  requests: (random) => () => ({
    type: 'edit',
    id: `edit${random.nextUint32()}`,
    page: `page${random.below(3)}`,
  }),
  readOnly: ['list'],
  finalRequests: [{ type: 'list' }],
  properties: {
    'every acknowledged edit is indexed': acknowledgedAreListed('edit', 'was never indexed'),
  },
})
