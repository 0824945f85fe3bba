import { execFileSync, spawn } from 'node:child_process'
import { readdirSync, readFileSync, readlinkSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { redisFound, unlessRedis } from '@quorate/jobs/testing/redis-server'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { UsageError } from '@quorate/primitives/usage-error'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { test as testProgram } from '../../job/test.ts'
import { preloadLibrary } from '../native/preload-library.ts'
import { neverAborted } from '../testing/scripted-node.ts'

const root = join(import.meta.dirname, '../../../../..')
/** It and the standard streams are socket pairs, which have no address. */
const linkDescriptor = 3
const isLinux = process.platform === 'linux'

/** Two servers, and one client whose only request is `run`. */
function systemWith(client: string, property = 'undefined', config = {}): string {
  const folder = temporaryFolder()
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'))
  const system = join(folder, 'redis.system.mts')
  writeFileSync(
    system,
    `export default {
      roles: { redis: { service: 'redis', count: 2, config: ${JSON.stringify(config)} } },
      clients: 1,
      async client() { ${client} },
      requests: () => () => ({ type: 'run' }),
      properties: { expected: (operations) => ${property} },
    }`,
  )
  return system
}

/** The message of the error that gives exit code 2. */
async function usageErrorOf(system: string): Promise<string> {
  const error = await testProgram({ system, runs: 1, timeLimit: 1 }).catch((thrown) => thrown)
  expect(error).toBeInstanceOf(UsageError)
  return error.message
}

/** Makes an empty folder the whole `PATH`. */
function emptyPath(): string {
  const folder = temporaryFolder()
  vi.stubEnv('PATH', folder)
  onTestFinished(() => void vi.unstubAllEnvs())
  return folder
}

/** The fields of a process in `/proc`, if it exists. */
function statusOf(pid: string) {
  try {
    const [, name, rest = ''] =
      /\((.*)\) (.*)/.exec(readFileSync(`/proc/${pid}/stat`, 'utf8')) ?? []
    const fields = rest.split(' ')
    return { name, state: fields[0], parent: Number(fields[1]), userTicks: Number(fields[11]) }
  } catch {
    return undefined
  }
}

/** Only an endless script makes a server compute for a fifth of a second. */
/** The command runs in a child of the process that was started. */
function busyServerOf(supervisor: number | undefined): string | undefined {
  return readdirSync('/proc').find((pid) => {
    const status = statusOf(pid)
    if (status?.name !== 'redis-server' || status.userTicks <= 20) return false
    return statusOf(String(status.parent))?.parent === supervisor
  })
}

function isAlive(pid: string): boolean {
  return (statusOf(pid)?.state ?? 'Z') !== 'Z'
}

test.runIf(isLinux)(
  'a missing Redis, and a wrapper of it, are usage errors (needs Linux)',
  async () => {
    const system = systemWith('')
    const folder = emptyPath()
    expect(await usageErrorOf(system)).toContain('apt install redis-server')
    writeFileSync(join(folder, 'valkey-server'), '#!/bin/sh\n', { mode: 0o755 })
    expect(await usageErrorOf(system)).toContain('valkey-server is a wrapper')
  },
)

describe.runIf(redisFound && isLinux)(`the service redis${unlessRedis}`, () => {
  test('needs a C compiler', async () => {
    const server = execFileSync('sh', ['-c', 'command -v redis-server'], { encoding: 'utf8' })
    symlinkSync(server.trim(), join(emptyPath(), 'redis-server'))
    vi.stubEnv('XDG_CACHE_HOME', temporaryFolder())
    expect(await usageErrorOf(systemWith(''))).toContain('there is no cc on the PATH')
  })

  test('stops a server that has ignored the library', async () => {
    onTestFinished(() => void vi.unstubAllEnvs())
    vi.stubEnv('XDG_CACHE_HOME', temporaryFolder())
    // The dynamic loader skips a library that it cannot load.
    writeFileSync((await preloadLibrary('Redis', neverAborted)) as string, '')
    expect(await usageErrorOf(systemWith(''))).toContain('ignored LD_PRELOAD')
  })

  test('runs the example of BullMQ, and repeats its trace', async () => {
    const system = join(root, 'examples/systems/bullmq/bullmq.system.ts')
    const fault = ['isolate:0@0.5s+1s', 'reset:0@2s', 'pause:0@2.5s+1s']
    const run = () => testProgram({ system, fault, timeLimit: 4, latency: 10 })
    const { verdict, traceHash } = await run()
    expect(verdict).toBe('held')
    expect((await run()).traceHash).toBe(traceHash)
  })

  test('without persistence, restarts empty and with a new run id after a kill and a power loss', async () => {
    const system = systemWith(
      `const redis = (await import('redis')).createClient({ url: 'redis://n1:6380' })
      await redis.on('error', () => {}).connect()
      return { run: async () => (await redis.incr('n')) === 1 && /run_id:(.*)/.exec(await redis.info())[1] }`,
      `new Set(operations.map(({ reply }) => reply).filter(Boolean)).size === 3 ? undefined : { message: 'no', operations }`,
      { save: '' },
    )
    const fault = ['kill:1@1s+100ms', 'power-loss:1@3s+100ms']
    const { verdict, warnings } = await testProgram({ system, fault, timeLimit: 6 })
    expect({ verdict, warnings }).toEqual({ verdict: 'held', warnings: [] })
  })

  test('saves although it is paused, full and locked, and shows no client of its own', async () => {
    const system = systemWith(
      `const redis = new (await import('ioredis')).Redis({ retryStrategy: null }).on('error', () => {})
      await redis.config('SET', 'requirepass', 'secret')
      setTimeout(() => redis.client('PAUSE', 60_000), 1_500)
      return { run: async () => (await redis.client('LIST')).trim().split('\\n').length }`,
      "operations.some(({ reply }) => reply > 1) ? { message: 'two clients', operations } : undefined",
      { maxclients: 1 },
    )
    const fault = ['snapshot:0@0.5s', 'shutdown:0@2s']
    expect(await testProgram({ system, fault, timeLimit: 3 })).toMatchObject({
      // The client never reconnects, so only the fresh requests fail.
      properties: expect.not.arrayContaining([expect.objectContaining({ detail: 'two clients' })]),
      restarts: [{ what: expect.stringContaining('its snapshot of 2.') }],
    })
  })

  test('keeps the old tail of its append-only file through a power loss, but not without a disk', async () => {
    const system = systemWith(
      `const redis = new (await import('ioredis')).Redis().on('error', () => {})
      await redis.set('key', 'value')
      return { run: () => redis.ping() }`,
      'undefined',
      { appendonly: 'yes' },
    )
    const fault = ['kill:0@0.1s+100ms', 'power-loss:0@40s+100ms', 'disk-loss:0@41s+100ms']
    const { lostWrites, restarts } = await testProgram({ system, fault, timeLimit: 42, rate: 0.2 })
    expect(lostWrites).toEqual([])
    expect(restarts.map(({ loaded }) => loaded).slice(1)).toEqual([
      'append-only file',
      'no append-only file',
    ])
  })

  test('refuses a client of Redis Cluster', async () => {
    const system = systemWith(
      `const cluster = new (await import('ioredis')).Cluster([{ host: 'n0' }])
      return { run: () => cluster.get('key') }`,
    )
    expect(await usageErrorOf(system)).toMatch(/^n0 got the command CLUSTER \w+, but Redis Cluster/)
  })

  test('has no socket to connect to, and dies with Quorate even in a busy script', async () => {
    const system = systemWith(
      `const redis = new (await import('ioredis')).Redis()
      return { run: () => redis.eval("while true do end", 0) }`,
    )
    const folder = temporaryFolder()
    const args = [join(root, 'packages/cli/bin/quorate.js'), 'test', system]
    const env = { ...process.env, TMPDIR: folder }
    const quorate = spawn(process.execPath, args, { cwd: folder, env, stdio: 'ignore' })
    onTestFinished(() => void quorate.kill('SIGKILL'))
    const pid = await vi.waitUntil(() => busyServerOf(quorate.pid), { timeout: 120_000 })
    const descriptors = readdirSync(`/proc/${pid}/fd`).filter((fd) => Number(fd) > linkDescriptor)
    expect(descriptors.map((fd) => readlinkSync(`/proc/${pid}/fd/${fd}`)).join()).not.toContain(
      'socket',
    )
    quorate.kill('SIGKILL')
    await vi.waitUntil(() => !isAlive(pid), { timeout: 120_000 })
  })
})
