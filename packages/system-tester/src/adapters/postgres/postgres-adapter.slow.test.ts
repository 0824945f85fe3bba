import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { postgresFound, unlessPostgres } from '@quorate/jobs/testing/postgres-server'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { postgresMessage } from '../../messages/postgres-messages.ts'
import { preparedWith, ScriptedServer } from './testing/scripted-server.ts'

const schema = `
  CREATE EXTENSION "uuid-ossp";
  CREATE EXTENSION dblink;
  CREATE TABLE log (entries text);
  INSERT INTO log VALUES ('');
  CREATE UNLOGGED TABLE cache AS SELECT 1 AS value;
  CREATE FUNCTION take_lock() RETURNS void AS 'SELECT pg_advisory_lock(1)' LANGUAGE sql;
  CREATE ROLE reader LOGIN;
  DO $$ BEGIN
    EXECUTE format('ALTER DATABASE %I SET work_mem = 1234', current_database());
    EXECUTE format('GRANT CREATE ON DATABASE %I TO reader', current_database());
  END $$;`
const seeds = [1, 2, 3, 4, 5, 6]

describe.runIf(postgresFound)(`PostgreSQL in virtual time${unlessPostgres}`, () => {
  let prepared: Awaited<ReturnType<typeof preparedWith>>
  beforeAll(async () => {
    prepared = await preparedWith(schema)
  }, 120_000)
  afterAll(() => prepared.close())
  const start = (seed?: number, keepsData?: boolean) =>
    ScriptedServer.start(prepared.program, seed, keepsData)

  /** In which order the sessions 2, 3 and 4 go on after a lock's release, a timeout and a notification. */
  async function ordersOf(seed: number): Promise<string[]> {
    using server = await start(seed)
    const toAll = async (...texts: string[]) => {
      for (const session of [2, 3, 4])
        await server.query(session, ...texts.map((sql) => sql.replace('SESSION', `${session}`)))
      server.answered.length = 0
    }
    const order = () => server.answered.filter((session) => session !== 1).join('')
    await server.query(1, 'BEGIN', "UPDATE log SET entries = '1'")
    await toAll('BEGIN', 'UPDATE log SET entries = entries || SESSION', 'COMMIT')
    await server.query(1, 'COMMIT')
    const [afterRelease = ''] = await server.query(1, 'SELECT entries FROM log')
    await toAll('SELECT pg_sleep(1)')
    await server.pause(2_000)
    const afterTimeout = order()
    await toAll('LISTEN jobs')
    await server.query(1, 'NOTIFY jobs')
    return [afterRelease, afterTimeout, order()]
  }

  test('the seed alone decides the order of three sessions that wake together', async () => {
    const orders: string[][] = []
    for (const seed of seeds) orders.push(await ordersOf(seed))
    for (const seed of seeds.slice(0, 2)) expect(await ordersOf(seed)).toEqual(orders[seed - 1])
    for (const order of orders.flat()) expect([...order].sort().join('')).toMatch(/^1?234$/)
    for (const cause of [0, 1, 2])
      expect(new Set(orders.map((one) => one[cause])).size).toBeGreaterThan(1)
  })

  test('a waiter may run between the statements of a pipeline', async () => {
    const seen = new Set<string>()
    for (const seed of seeds) {
      using server = await start(seed)
      await server.query(1, 'BEGIN', 'LOCK log')
      await server.query(2, "UPDATE log SET entries = 'waiter'")
      expect(server.calls.at(-1)).toMatchObject({ socket: -2, blockers: [-1] })
      seen.add((await server.query(1, 'COMMIT', 'SELECT entries FROM log')).join())
    }
    expect([...seen].sort()).toEqual(['', 'waiter'])
  })

  test('Flush returns a result before the Sync that commits it, even byte by byte', async () => {
    using server = await start()
    await server.connect(1)
    const sql = "UPDATE log SET entries = 'new' RETURNING entries"
    const bodies = { P: `\0${sql}\0\0\0`, B: '\0'.repeat(8), E: '\0'.repeat(5), H: '' }
    const bytes = Object.entries(bodies).map(([type, body]) => postgresMessage(type, body))
    const replies: string[] = []
    for (const byte of bytes.join('')) replies.push(...(await server.write(1, byte)))
    expect(replies).toEqual(['new'])
    expect(await server.query(2, 'SELECT entries FROM log')).toEqual([''])
    await server.write(1, postgresMessage('S', ''))
    expect(await server.query(2, 'SELECT entries FROM log')).toEqual(['new'])
  })

  test('random values and process ids follow the seed, and differ between sessions', async () => {
    const functions = 'random gen_random_uuid uuid_generate_v4 uuid_generate_v1 pg_backend_pid'
    const queries = functions.split(' ').map((name) => `SELECT ${name}()`)
    const valuesOf = async (seed: number) => {
      using server = await start(seed)
      return [...(await server.query(1, ...queries)), ...(await server.query(2, ...queries))]
    }
    const values = await valuesOf(1)
    expect(await valuesOf(1)).toEqual(values)
    expect(new Set([...values, ...(await valuesOf(2))]).size).toBe(20)
    expect(values[2]).toMatch(/^.{14}4.{4}[89ab]/)
    // The first three fields of this UUID are midnight on 1 January 2030.
    expect(values[3]).toMatch(/^de48....-62b3-11f5-[89ab]/)
  })

  test('the clock is virtual, and no two transactions have the same time', async () => {
    using server = await start()
    await server.advance(5_000)
    const [first = '', second = ''] = await server.query(1, 'SELECT now()', 'SELECT now()')
    expect(first).toMatch(/^2030-01-01 00:00:05\.000/)
    expect(second > first).toBe(true)
    await server.query(1, "SET statement_timeout = '1h'", 'SELECT pg_sleep(7200)')
    await server.advance(3_599_999)
    expect(server.take(1)).toEqual([])
    await server.advance(2)
    expect(server.take(1)).toEqual(['error 57014'])
  })

  test('an idle server soon takes no more steps', async () => {
    using server = await start()
    await server.query(1, "UPDATE log SET entries = 'one'")
    await server.advance(60_000)
    expect(server.output.wakeMicros).toBeUndefined()
  })

  test('a crash keeps what was committed, and a new run begins with the schema', async () => {
    const state = ['SELECT entries FROM log', 'SELECT count(*) FROM cache']
    {
      using server = await start()
      await server.query(1, "UPDATE log SET entries = 'committed'")
      await server.query(1, 'BEGIN', "UPDATE log SET entries = 'open'")
    }
    for (const seed of seeds) {
      using server = await start(seed, true)
      // In some seeds, the recovery sleeps until the checkpointer has started.
      await server.advance(200)
      expect(await server.connect(1)).toEqual([])
      expect(await server.query(1, ...state)).toEqual(['committed', '0'])
    }
    using server = await start()
    expect(await server.query(1, ...state)).toEqual(['', '1'])
  })

  test('a shutdown ends each session with its error, and keeps unlogged tables', async () => {
    {
      using server = await start()
      await server.connect(1)
      await server.deliver({ order: 'terminate' })
      expect(server.take(1)).toEqual(['error 57P01'])
      expect(server.output.cause).toEqual({ kind: 'exit', exitCode: 0 })
    }
    using server = await start(2, true)
    expect(await server.query(1, 'SELECT count(*) FROM cache')).toEqual(['1'])
  })

  test('each name is a database of its own, with the schema', async () => {
    using server = await start()
    await server.query(1, "UPDATE log SET entries = 'shop'")
    await server.connect(2, 'user\0o"dd; user')
    await server.connect(3, 'user\0postgres')
    const sql = "SELECT current_user || ' in ' || current_database() || entries FROM log"
    expect(await server.query(2, sql)).toEqual(['o"dd; user in o"dd; user'])
    expect(await server.query(3, sql)).toEqual(['postgres in postgres'])
  })

  test('each database has the settings and the privileges that the schema gave', async () => {
    using server = await start()
    for (const [session, name] of ['shop', "o'dd\\"].entries()) {
      await server.connect(session + 1, `user\0reader\0database\0${name}`)
      const queries = ['SHOW work_mem', 'CREATE SCHEMA own', 'CREATE TEMP TABLE own ()']
      expect(await server.query(session + 1, ...queries)).toEqual(['1234kB'])
    }
  })

  test('a database that could not be created is created at the next attempt', async () => {
    using server = await start()
    await server.connect(1)
    await server.connect(2, 'user\0app\0database\0template1')
    await server.connect(3, 'user\0app\0database\0other')
    await server.advance(6_000)
    expect(server.take(3)).toEqual(['error 3D000'])
    await server.deliver({ type: 'end', socket: -2 })
    expect(await server.connect(4, 'user\0app\0database\0other')).toEqual([])
  })

  test('another session may run between the statements of one text', async () => {
    using server = await start()
    await server.connect(2)
    const replies: string[][] = []
    for (let round = 0; round < 8; round += 1) {
      const early = await server.query(1, 'SELECT entries FROM log; SELECT entries FROM log')
      await server.query(2, `UPDATE log SET entries = '${round}'`)
      await server.advance(20)
      replies.push([...early, ...server.take(1)])
    }
    expect(new Set(replies.map(([first, second]) => first === second)).size).toBe(2)
  })

  test('tells whether a session has an advisory lock, however it was taken', async () => {
    using server = await start()
    await server.query(1, 'SELECT take_lock()')
    expect(server.calls.at(-1)).toMatchObject({ socket: -1, hasAdvisoryLock: true })
    await server.query(2, 'BEGIN', 'LOCK log')
    expect(server.calls.at(-1)).toMatchObject({ socket: -2, hasAdvisoryLock: false })
    await server.query(1, 'SELECT pg_advisory_unlock(1)')
    expect(server.calls.at(-1)).toMatchObject({ socket: -1, hasAdvisoryLock: false })
  })

  test('many readings of the clock do not delay a timeout', async () => {
    using server = await start()
    await server.query(1, 'SELECT max(clock_timestamp()) FROM generate_series(1, 300000)')
    await server.query(2, 'SET statement_timeout = 100', 'SELECT pg_sleep(1)')
    await server.advance(120)
    expect(server.take(2)).toEqual(['error 57014'])
  })

  test('the times of sessions that wake together rise, also in UUIDs of version 7', async () => {
    using server = await start()
    const [version] = await server.query(1, 'SHOW server_version_num')
    const uuid = Number(version) >= 180_000 ? 'uuidv7()' : 'clock_timestamp()'
    await server.query(1, 'BEGIN', 'LOCK log')
    for (const session of [2, 3, 4]) await server.query(session, `SELECT ${uuid} FROM log`)
    server.answered.length = 0
    await server.query(1, 'COMMIT')
    const values = server.answered.flatMap((session) => server.take(session))
    expect(values).toHaveLength(3)
    expect(values).toEqual(values.toSorted())
  })

  test('a session that waits for a lock ends once it notices that its client has gone', async () => {
    using server = await start()
    await server.query(1, 'SELECT pg_advisory_lock(1)')
    await server.query(2, 'SELECT pg_advisory_lock(2)', 'SELECT pg_advisory_lock(1)')
    await server.deliver({ type: 'error', socket: -2, code: 'ECONNRESET' })
    expect(await server.query(3, 'SELECT pg_try_advisory_lock(2)')).toEqual(['f'])
    await server.deliver({ type: 'end', socket: -1 })
    expect(await server.query(3, 'SELECT pg_try_advisory_lock(2)')).toEqual(['t'])
  })

  test('bytes of another protocol only end their connection', async () => {
    using server = await start()
    await server.deliver({ type: 'accept', socket: -9, port: 5432, host: 'n1', peerPort: 1 })
    await server.write(9, 'GET / HTTP/1.1\r\n\r\n')
    expect(server.calls).toContainEqual({ type: 'close', socket: -9 })
    expect(await server.query(1, 'SELECT 1')).toEqual(['1'])
  })

  test.each([
    ['SET synchronous_commit = off; SELECT 1', 'synchronous_commit = off'],
    [
      "BEGIN; SELECT set_config('synchronous' || '_commit', 'false', true); DELETE FROM log; COMMIT",
      'synchronous_commit = off',
    ],
    ["COPY log TO PROGRAM 'true'", 'COPY with PROGRAM'],
    ["COPY log TO 'FOLDER/copy'", 'COPY TO a file'],
    ["SELECT lo_create(7); SELECT lo_export(7, 'FOLDER/copy')", 'a file other than its data'],
    ["CREATE TABLESPACE other LOCATION 'FOLDER'", 'a tablespace'],
    ["SELECT dblink_connect('host=FOLDER')", 'dblink'],
  ])('refuses %s', async (sql, words) => {
    const folder = temporaryFolder()
    using server = await start()
    await server.query(1, ...sql.replace('FOLDER', folder).split('; '))
    expect(server.output.escape).toContain(words)
    expect(existsSync(join(folder, 'copy'))).toBe(false)
  })

  test('refuses a connection for replication', async () => {
    using server = await start()
    await server.connect(1, 'user\0app\0replication\0database')
    expect(server.output.escape).toContain('replication')
  })
})
