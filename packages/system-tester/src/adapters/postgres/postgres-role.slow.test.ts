import { spawn } from 'node:child_process'
import { chmodSync, readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { postgresFound, unlessPostgres } from '@quorate/jobs/testing/postgres-server'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { UsageError } from '@quorate/primitives/usage-error'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { test as testProgram } from '../../job/test.ts'
import type { TestOptions } from '../../job/test-options.ts'
import { preloadLibrary } from '../native/preload-library.ts'
import { neverAborted } from '../testing/scripted-node.ts'
import { projectWith, root, systemRunning } from './testing/systems.ts'

type Files = Parameters<typeof projectWith>[0]

/** What the client's code has returned in a run. */
async function resultOf(files: Files, options: Partial<TestOptions> = {}) {
  const system = projectWith(files)
  const store = join(dirname(system), 'store')
  const result = await testProgram({ system, store, runs: 1, timeLimit: 1, ...options })
  const log = readFileSync(join(result.store ?? '', 'node-logs/n1.log'), 'utf8')
  return { ...result, value: JSON.parse(/RESULT (.*)/.exec(log)?.[1] ?? JSON.stringify(log)) }
}

/** The message of the error that gives exit code 2. */
async function usageErrorOf(members: string, files: Files = {}, code = ''): Promise<string> {
  const system = projectWith({ 'system.mjs': systemRunning(code, members), ...files })
  const error = await testProgram({ system, runs: 1, timeLimit: 1 }).catch((thrown) => thrown)
  expect(error).toBeInstanceOf(UsageError)
  return error.message
}

function stubEnv(name: string, value: string): void {
  vi.stubEnv(name, value)
  onTestFinished(() => void vi.unstubAllEnvs())
}

/** The live processes whose working directory is inside a folder. */
function processesIn(folder: string): string[] {
  return readdirSync('/proc').filter((pid) => {
    try {
      return readlinkSync(`/proc/${pid}/cwd`).startsWith(join(folder, 'quorate-postgres-'))
    } catch {
      return false
    }
  })
}

test.each([
  ["schema: './none.sql'", "there is no './none.sql'"],
  ["schema: ['./docs']", "the folder './docs' has no file that ends in .sql"],
  ['schema: [1]', 'it must be a function, or a list of SQL files'],
  ["service: 'redis', schema: []", 'only the service postgres takes'],
  ["config: { synchronous_commit: 'off' }", 'sets synchronous_commit to off, but the test does'],
  ["config: { WAL_LEVEL: 'logical' }", 'replication is not supported'],
  ["config: { data_directory: '/' }", "Quorate chooses the server's ports, files"],
  ["config: { ssl: 'on', jit: 'off', port: 1 }", 'is not supported; and port to 1, but'],
  ["config: { 'a b': 1 }", 'is not the name of a parameter'],
])('a role with %s is a usage error', async (members, words) => {
  expect(await usageErrorOf(members, { 'docs/README': '' })).toContain(words)
})

describe.runIf(postgresFound)(`the service postgres${unlessPostgres}`, () => {
  test('refuses a wrapper of the server', async () => {
    const folder = temporaryFolder()
    writeFileSync(join(folder, 'postgres'), '#!/bin/sh\n', { mode: 0o755 })
    stubEnv('PATH', folder)
    expect(await usageErrorOf('')).toMatch(/postgres is a wrapper.*apt install postgresql/)
  })

  test('stops a server that has ignored the library', { tags: 'long' }, async () => {
    stubEnv('XDG_CACHE_HOME', temporaryFolder())
    // The dynamic loader skips a library that it cannot load.
    writeFileSync((await preloadLibrary('PostgreSQL', neverAborted)) as string, '')
    expect(await usageErrorOf('')).toContain('ignored LD_PRELOAD')
  })

  test('names a parameter that the server does not know', async () => {
    expect(await usageErrorOf('config: { work_men: 1 }')).toBe(
      'db could not start: unrecognized configuration parameter "work_men"',
    )
  })

  test('names the line of a mistake in the schema', async () => {
    const files = { 'schema.sql': 'CREATE TABLE one ();\n\nCREATE TABEL two ();' }
    expect(await usageErrorOf("schema: './schema.sql'", files)).toMatch(
      /^The schema of db failed at .*schema\.sql:3: syntax error at or near "TABEL"$/,
    )
  })

  test.each([
    ["async schema() { await (await connect()).query('DROP TABLE none') }", 'does not exist'],
    ['schema: () => new Promise(() => setInterval(() => {}, 60_000))', 'never returned'],
    ['schema: () => new Promise(() => {})', 'never returned'],
    [
      "schema: async () => (await import('node:fs')).readFileSync('grant.sql')",
      "add it to the role's files",
    ],
    ["schema: './grant.sql'", 'role "app" does not exist. If that is a user, create it'],
    ["schema: async () => (await import('node:child_process')).execSync('true')", 'process'],
  ])('says what has gone wrong in %s', { tags: 'long' }, async (members, words) => {
    const files = { 'grant.sql': 'GRANT ALL ON SCHEMA public TO app' }
    expect(await usageErrorOf(members, files)).toMatch(new RegExp(`^The schema of db .*${words}`))
  })

  test.each([
    ["await connect('postgres://app@n0/shop?sslmode=require')", 'remove sslmode from its URL'],
    [
      "await (await connect()).query('TABLE seats')",
      'relation "seats" does not exist in the database shop. Check',
    ],
  ])('a client that only runs %s is a usage error', { tags: 'long' }, async (code, words) => {
    expect(await usageErrorOf('', {}, code)).toContain(words)
  })

  test('the diagram of a wrong final state has the statements around its fault', {
    tags: 'long',
  }, async () => {
    const system = projectWith({
      'system.mjs': `
        import pg from 'pg'
        export default {
          roles: { db: { service: 'postgres', config: { shared_preload_libraries: 'pg_stat_statements' }, schema: './schema.sql' } },
          clients: 1,
          settleMs: 0,
          client() {
            const pool = new pg.Pool({ user: 'app' }).on('connect', (db) => db.on('error', () => {}))
            const add = (amount) => pool.query('UPDATE account SET total = total + $1', [amount])
            return {
              move: () => add(-7).then(() => add(7)).then(() => 'moved'),
              total: async () => (await pool.query('TABLE account')).rows[0].total,
            }
          },
          requests: () => () => ({ type: 'move' }),
          finalRequests: [{ type: 'total' }],
          properties: {
            conserved: (all) => all.at(-1).reply ? { message: 'wrong', operations: all.filter(({ request }) => request.type === 'total').slice(0, 1) } : undefined,
          },
        }`,
      'schema.sql': 'CREATE TABLE account AS SELECT 0 total',
    })
    const fault = ['reset:it@0s,before-db-confirms-update-account']
    const { explanation } = await testProgram({ system, fault, timeLimit: 10, shrink: false })
    expect(JSON.stringify(explanation)).toContain(
      'session 1, UPDATE account SET total = total + -7',
    )
  })

  test('loads migrations in order, and a dump as people save it, with the same data each time', async () => {
    const rows = Array.from({ length: 20_000 }, (_, i) => `${i}\tcafe\u0301 ${'x'.repeat(20)}`)
    const dump = `COPY items (id, name) FROM stdin;\r\n${rows.join('\r\n')}\r\n\\.\r\nSELECT pg_sleep(2);`
    const files = {
      'system.mjs': systemRunning(
        `return (await (await connect()).query('SELECT items.*, system_identifier FROM items, pg_control_system() ORDER BY id DESC')).rows.slice(0, 1)`,
        "schema: ['./migrations', './dump.sql']",
      ),
      'migrations/9_items/up.sql': '\ufeffCREATE TABLE items (id int, name text);',
      'migrations/9_items/down.sql': 'DROP TABLE items;',
      'migrations/10_more.up.sql': `CREATE INDEX CONCURRENTLY ON items (id);
        ALTER TABLE items ADD uuid uuid DEFAULT gen_random_uuid(), ADD at text DEFAULT clock_timestamp();`,
      'migrations/10_more.down.sql': 'DROP TABLE items;',
      'migrations/11.undo.more.sql': 'DROP TABLE items;',
      'migrations/12_both.sql': '-- migrate:up\nSELECT 1;\n-- migrate:down\nDROP TABLE items;',
      'migrations/U12__more.sql': 'DROP TABLE items;',
      'dump.sql': Buffer.from(`\ufeff${dump}`, 'utf16le'),
    }
    const { value, traceHash } = await resultOf(files)
    expect(value).toMatchObject([{ id: 19_999, name: expect.stringMatching(/^cafe\u0301 x+$/) }])
    expect(value[0].at).toMatch(/^2029-12-31 23:59:00/)
    expect((await resultOf(files)).traceHash).toBe(traceHash)
  })

  test('runs pg, postgres.js, Drizzle and pg-boss, on a schema that a function has set up', async () => {
    const code = `
      const url = 'postgres://app:secret@127.0.0.1/shop'
      const sql = (await import('postgres')).default(url)
      const notified = new Promise((resolve) => sql.listen('news', resolve, () => sql.notify('news', 'hello')))
      const pipelined = await sql.begin((tx) => [tx\`INSERT INTO items VALUES (\${1})\`, tx\`SELECT id FROM items\`])
      const copying = await sql\`COPY items FROM STDIN\`.writable()
      await new Promise((resolve) => copying.end('2\\n3\\n', resolve))
      const sleeping = sql\`SELECT pg_sleep(50)\`.execute()
      setTimeout(() => sleeping.cancel(), 2_000)
      const cancelled = await sleeping.catch(({ code }) => code)

      const { drizzle } = await import('drizzle-orm/node-postgres')
      const { integer, pgTable } = await import('drizzle-orm/pg-core')
      const items = pgTable('items', { id: integer() })
      const locked = await drizzle(url).transaction((tx) => tx.select().from(items).for('update'))

      const boss = await new (await import('pg-boss')).PgBoss(url).start()
      await boss.createQueue('mail')
      await boss.send('mail', { to: 'me' }, { startAfter: 10 })
      const job = await new Promise((resolve) => boss.work('mail', ([{ data }]) => resolve(data)))
      return [await notified, pipelined[1], cancelled, locked.length, job]`
    const schema = `files: ['items.sql'], async schema() {
      const text = await (await import('node:fs/promises')).readFile('items.sql', 'utf8')
      await (await connect()).query(text)
    }`
    const { value, verdict, coverage } = await resultOf({
      'system.mjs': systemRunning(code, schema),
      'items.sql': 'CREATE TABLE items (id int)',
    })
    expect(value).toEqual(['hello', [{ id: 1 }], '57014', 3, { to: 'me' }])
    expect(verdict).toBe('held')
    expect(coverage?.functionsNeverRun.map(({ name }) => name)).not.toContain('schema')
  })

  // The first host takes the lock at its start. The second waits for it, and reports when it has got it.
  test.each([
    ['power-loss:n1@2s', '', 'SELECT 1', 30],
    ['isolate:n1@2s+100s', "tcp_keepalives_idle: '1min'", 'SELECT 1', 70],
    ['isolate:n1@2s+100s', '', 'SELECT pg_sleep(5)', 35],
    ['kill:n1@2s', '', 'SELECT 1', 2],
  ])('after %s with { %s } and %s, frees a lock at %i s', async (fault, config, sql, seconds) => {
    const system = projectWith({
      'system.mjs': `
        import pg from 'pg'
        export default {
          roles: { db: { service: 'postgres', config: { ${config} } }, app: { count: 2, maxFaulty: 1 } },
          clients: 'app',
          settleMs: 0,
          async client({ index }) {
            const db = await new pg.Client('postgres://app@n0').on('error', () => {}).connect()
            let seconds = 0
            await db.query('SELECT pg_sleep($1)', [index / 10])
            db.query('SELECT pg_advisory_lock(1)').then(() => {
              seconds = Math.floor(Date.now() / 1000) % 3600
              return db.query('${sql}')
            }).catch(() => {})
            return { seconds: () => seconds }
          },
          requests: () => () => ({ type: 'seconds' }),
          finalRequests: [{ type: 'seconds' }],
          properties: {
            'in time'(operations) {
              const seconds = Math.max(...operations.map(({ reply = 0 }) => reply))
              return seconds === ${seconds} ? undefined : { message: String(seconds), operations: [] }
            },
          },
        }`,
    })
    const options = { fault: [fault], rate: 0.2, latency: 1, shrink: false }
    const { properties } = await testProgram({ system, ...options })
    expect(properties.find(({ name }) => name === 'in time')).toMatchObject({ verdict: 'held' })
  })

  test('has no port, and leaves nothing behind after kill -9, even in an endless statement', async () => {
    const system = projectWith({
      'system.mjs': systemRunning(
        `await (await connect()).query('DO $$ BEGIN LOOP END LOOP; END $$')`,
      ),
    })
    const folder = temporaryFolder()
    chmodSync(folder, 0o755)
    const args = [join(root, 'packages/cli/bin/quorate.js'), 'test', system]
    const env = { ...process.env, TMPDIR: folder }
    const quorate = spawn(process.execPath, args, { cwd: folder, env, detached: true })
    onTestFinished(() => void quorate.kill('SIGKILL'))
    const isSpinning = (pid: string) =>
      readlinkSync(`/proc/${pid}/cwd`).endsWith('/n0') &&
      Number(readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ')[13]) > 30
    await vi.waitFor(() => expect(processesIn(folder).some(isSpinning)).toBe(true), 120_000)
    const tables = ['/proc/net/tcp', '/proc/net/tcp6', '/proc/sysvipc/shm']
    const rows = tables.map((path) => readFileSync(path, 'utf8')).join('')
    for (const pid of processesIn(folder)) {
      const files = readdirSync(`/proc/${pid}/fd`).map((fd) =>
        readlinkSync(`/proc/${pid}/fd/${fd}`),
      )
      const inodes = files.flatMap((file) => /^socket:\[(\d+)/.exec(file)?.[1] ?? [])
      expect(inodes.filter((inode) => rows.includes(` ${inode} `))).toEqual([])
      expect(readFileSync(`/proc/${pid}/maps`, 'utf8')).not.toMatch(/SYSV|\/dev\/shm\/Postgre/)
      expect(readFileSync(`/proc/${pid}/status`, 'utf8')).not.toMatch(/^Uid:\s+0\s/m)
    }
    process.kill(-(quorate.pid as number), 'SIGKILL')
    await vi.waitFor(() => {
      expect(processesIn(folder)).toEqual([])
      expect(readdirSync(folder).filter((name) => name.includes('postgres'))).toEqual([])
    }, 120_000)
  })
})
