// Failures of etcd3's lock on a real etcd. They are the reference for what the simulator reports, so they do not use it.
import { describe, expect, type TestContext, test } from 'vitest'
import type { EtcdHolderCommands } from './testing/etcd-holder.ts'
import { EtcdServer, lacksEtcd } from './testing/etcd-server.ts'
import { TcpProxy } from './testing/tcp-proxy.ts'
import { until } from './testing/until.ts'
import { WorkerProcess } from './testing/worker-process.ts'

type Holder = WorkerProcess<EtcdHolderCommands>

const shortTtlSeconds = 3
/** Longer than the timeout of a test. */
const longTtlSeconds = 600

function startHolder(context: TestContext, name: string, port: number): Promise<Holder> {
  return WorkerProcess.start(context, 'etcd-holder.ts', name, port)
}

/** Waits for the lock, and returns the fencing token. */
async function acquire(context: TestContext, holder: Holder, ttlSeconds: number): Promise<number> {
  let token = 0
  await until(context, async () => {
    token = await holder.call('acquire', ttlSeconds)
    return token > 0
  })
  return token
}

describe.skipIf(lacksEtcd).concurrent("etcd3's lock (needs etcd 3.6)", () => {
  test('a holder that was paused past its lease overwrites its successor, unless the write is fenced', async (context) => {
    const etcd = await EtcdServer.start(context)
    const a = await startHolder(context, 'A', etcd.port)
    const b = await startHolder(context, 'B', etcd.port)
    const staleToken = await acquire(context, a, shortTtlSeconds)
    a.pause()
    await until(context, async () => (await etcd.values('lock')).length === 0)
    expect(await b.call('writeFenced', await acquire(context, b, longTtlSeconds))).toBe(true)
    a.resume()
    expect(await a.call('writeFenced', staleToken)).toBe(false)
    expect(await etcd.values('resource')).toEqual(['B'])
    await a.call('write')
    expect(await etcd.values('resource')).toEqual(['A'])
  })

  test('a write that is delayed past the lease overwrites the successor, unless it is fenced', async (context) => {
    const etcd = await EtcdServer.start(context)
    const proxy = await TcpProxy.start(context, etcd.port)
    const a = await startHolder(context, 'A', proxy.port)
    const b = await startHolder(context, 'B', etcd.port)
    const staleToken = await acquire(context, a, shortTtlSeconds)
    // The keep-alives share the connection, so they wait behind the writes.
    const isHeld = proxy.holdFrom('requests', 'resource')
    const delayedWrites = Promise.all([a.call('writeFenced', staleToken), a.call('write')])
    await isHeld
    await until(context, async () => (await etcd.values('lock')).length === 0)
    await acquire(context, b, longTtlSeconds)
    await b.call('write')
    expect(await etcd.values('resource')).toEqual(['B'])
    proxy.release('requests')
    const [isFencedWriteAccepted] = await delayedWrites
    expect([isFencedWriteAccepted, await etcd.values('resource')]).toEqual([false, ['A']])
  })

  test('after a restart of etcd, the lock is still held, and the next fencing token is higher', async (context) => {
    const etcd = await EtcdServer.start(context)
    const a = await startHolder(context, 'A', etcd.port)
    const b = await startHolder(context, 'B', etcd.port)
    const token = await acquire(context, a, longTtlSeconds)
    await etcd.kill()
    await etcd.start()
    expect(await b.call('acquire', longTtlSeconds)).toBe(0)
    // Calls fail until A's client has reconnected.
    await until(context, () => a.call('writeFenced', token).catch(() => false))
    await until(context, () =>
      a.call('release').then(
        () => true,
        () => false,
      ),
    )
    expect(await acquire(context, b, longTtlSeconds)).toBeGreaterThan(token)
  })
})
