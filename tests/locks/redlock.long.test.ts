// Failures of redlock on a real Redis. They are the reference for what the simulator reports, so they do not use it.
import { describe, expect, type TestContext, test } from 'vitest'
import type { RedisHolderCommands } from './testing/redis-holder.ts'
import { lacksRedis, RedisServer } from './testing/redis-server.ts'
import { TcpProxy } from './testing/tcp-proxy.ts'
import { until } from './testing/until.ts'
import { WorkerProcess } from './testing/worker-process.ts'

const shortTtlMs = 1_000
/** Longer than the timeout of a test. */
const longTtlMs = 600_000

function startHolder(context: TestContext, name: string, port: number) {
  return WorkerProcess.start<RedisHolderCommands>(context, 'redis-holder.ts', name, port)
}

describe.skipIf(lacksRedis).concurrent('redlock (needs redis-server)', () => {
  test('a holder that was paused past its lease overwrites its successor, unless the write is fenced', async (context) => {
    const redis = await RedisServer.start(context)
    const a = await startHolder(context, 'A', redis.port)
    const b = await startHolder(context, 'B', redis.port)
    await until(context, () => a.call('acquire', shortTtlMs))
    a.pause()
    await until(context, () => b.call('acquire', longTtlMs))
    expect(await b.call('writeFenced')).toBe(true)
    a.resume()
    expect(await a.call('writeFenced')).toBe(false)
    expect(await b.call('read')).toBe('B')
    await a.call('write')
    expect(await b.call('read')).toBe('A')
  })

  test('a write that is delayed past the lease overwrites the successor, unless it is fenced', async (context) => {
    const redis = await RedisServer.start(context)
    const proxy = await TcpProxy.start(context, redis.port)
    const a = await startHolder(context, 'A', proxy.port)
    const b = await startHolder(context, 'B', redis.port)
    await until(context, () => a.call('acquire', shortTtlMs))
    const isHeld = proxy.holdFrom('requests', 'resource')
    const delayedWrites = Promise.all([a.call('writeFenced'), a.call('write')])
    await isHeld
    await until(context, () => b.call('acquire', longTtlMs))
    await b.call('write')
    expect(await b.call('read')).toBe('B')
    proxy.release('requests')
    const [isFencedWriteAccepted] = await delayedWrites
    expect([isFencedWriteAccepted, await b.call('read')]).toEqual([false, 'A'])
  })

  test('after a restart, Redis grants a lock that is still held, and repeats a fencing token', async (context) => {
    const redis = await RedisServer.start(context)
    const a = await startHolder(context, 'A', redis.port)
    const b = await startHolder(context, 'B', redis.port)
    expect(await a.call('acquire', longTtlMs)).toBe(true)
    const token = await a.call('nextToken')
    expect(await b.call('acquire', longTtlMs)).toBe(false)
    await redis.kill()
    await redis.start()
    expect(await b.call('acquire', longTtlMs)).toBe(true)
    expect(await a.call('isLeaseRunning')).toBe(true)
    expect(await b.call('nextToken')).toBe(token)
  })
})
