// A server that runs a migration before it listens. Each bug needs a crash during the first start: once a migration has
// finished, its result is durable, and later starts change nothing.

import { randomUUID } from 'node:crypto'
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { replaceFile, syncDirectory } from './files.ts'
import { connectToRedis } from './redis.ts'
import { chosen, isFixed } from './variant.ts'

/** A migration returns the function that reads the seed data, which is `ok`. */
type Migration = () => Promise<() => string | Promise<string | null>>

/** The bug takes the directory as proof that the data exists. */
const directoryThenData: Migration = async () => {
  if (!existsSync(isFixed ? 'data/seed' : 'data')) {
    mkdirSync('data', { recursive: true })
    syncDirectory('.')
    replaceFile('data/seed', 'ok')
  }
  return () => readFileSync('data/seed', 'utf8')
}

/** The bug can leave half a file, and every later start then throws before the server listens. */
const halfWrittenFile: Migration = async () => {
  if (!existsSync('seed.json')) {
    if (isFixed) replaceFile('seed.json', '{"seed":"ok"}')
    else {
      writeFileSync('seed.json', '{"seed":')
      appendFileSync('seed.json', '"ok"}', { flush: true })
      syncDirectory('.')
    }
  }
  const { seed } = JSON.parse(readFileSync('seed.json', 'utf8'))
  return () => seed
}

/** The bug records the version before the last table, so only a crash between steps 5 and 6 does harm. */
const versionBeforeLastTable: Migration = async () => {
  const lastSteps = isFixed ? ['seed', 'version'] : ['version', 'seed']
  if (!existsSync('version'))
    for (const file of ['users', 'orders', 'items', 'prices', ...lastSteps]) {
      await sleep(50)
      replaceFile(file, 'ok')
    }
  return () => readFileSync('seed', 'utf8')
}

/** The bug sets the flag before the data. */
const flagThenSeed: Migration = async () => {
  const redis = connectToRedis()
  if (isFixed) {
    await redis.setnx('seed', 'ok')
    await redis.setnx('migrated', 'yes')
  } else if (await redis.setnx('migrated', 'yes')) await redis.set('seed', 'ok')
  return () => redis.get('seed')
}

/** The bug takes a lock that never expires, so after a crash the server waits for good, and never listens. */
const lockWithoutExpiry: Migration = async () => {
  const redis = connectToRedis()
  const owner = randomUUID()
  while (!(await redis.exists('migrated'))) {
    await redis.call('SET', 'migration-lock', owner, 'NX', ...(isFixed ? ['PX', 3_000] : []))
    // The reply to SET does not name the owner, because ioredis sends the command again after a reset.
    if ((await redis.get('migration-lock')) !== owner) {
      await sleep(1_000)
      continue
    }
    await redis.set('seed', 'ok')
    await sleep(100)
    await redis.set('migrated', 'yes')
    await redis.del('migration-lock')
  }
  return () => redis.get('seed')
}

const variant = chosen({
  'directory-then-data': { migrate: directoryThenData, usesRedis: false },
  'half-written-file': { migrate: halfWrittenFile, usesRedis: false },
  'version-before-last-table': { migrate: versionBeforeLastTable, usesRedis: false },
  'flag-then-seed': { migrate: flagThenSeed, usesRedis: true },
  'lock-without-expiry': { migrate: lockWithoutExpiry, usesRedis: true },
})

export const { usesRedis } = variant

export async function serve(port: number): Promise<void> {
  const readSeed = await variant.migrate()
  createServer((_, response) => {
    Promise.resolve()
      .then(readSeed)
      .then(
        (seed) => response.writeHead(seed === null ? 500 : 200).end(seed ?? 'no seed data'),
        (error: unknown) => response.writeHead(500).end(String(error)),
      )
  }).listen(port, '127.0.0.1')
}

if (process.argv[2] === '--port') await serve(Number(process.argv[3]))
